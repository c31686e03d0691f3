package tests

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/long"
)

const entityPreamble = `package main

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

func sendMail(to, text, idempotencyKey string) error { return nil }
`

// TestTheCodeOfTheGuidesOnEntitiesCompiles: the blocks of these pages are one program.
func TestTheCodeOfTheGuidesOnEntitiesCompiles(t *testing.T) {
	long.Test(t)
	text := "```go\n" + entityPreamble + "```\n"
	for _, page := range []string{"entities/entities.md", "entities/entity-state.md", "entities/durable-messages.md", "start/programs.md"} {
		text += strings.ReplaceAll(readFile(t, page), "\n## ", "\n")
	}
	compileSections(t, text, 1)
}
