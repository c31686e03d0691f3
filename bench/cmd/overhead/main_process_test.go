//go:build process

package main

import (
	"strings"
	"testing"
)

func TestEveryRowIsMeasured(t *testing.T) {
	var table strings.Builder
	if err := run(options{rounds: 1, scale: 0.01}, &table); err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if !strings.Contains(table.String(), "| "+r.name+" | ") {
			t.Errorf("%q is missing in\n%s", r.name, &table)
		}
	}
}
