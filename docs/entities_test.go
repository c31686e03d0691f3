package docs

import (
	"strings"
	"testing"
)

const entityPreamble = `package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

func sendMail(to, text, idempotencyKey string) error { return nil }
`

// TestTheCodeOfTheGuidesOnEntitiesCompiles: the blocks of these pages are one program.
func TestTheCodeOfTheGuidesOnEntitiesCompiles(t *testing.T) {
	text := "```go\n" + entityPreamble + "```\n"
	for _, page := range []string{"entities.md", "entity-state.md", "durable-messages.md", "programs.md"} {
		text += strings.ReplaceAll(readFile(t, page), "\n## ", "\n")
	}
	compileSections(t, text, 1)
}
