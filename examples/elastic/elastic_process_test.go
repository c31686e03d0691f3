//go:build process

package main

import (
	"context"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
)

var wholeStory = regexp.MustCompile(`^.* three servers start: no worker runs, and 3 vote
.* three workers start: w1 has 1[0-2], w2 has 1[0-2], w3 has 1[0-2], and 3 vote
.* five more start: (w\d has 4, ){8}and 3 vote
.* the five oldest stop at once: (w[678] has 1[0-2], ){3}and 3 vote
.* w6 is replaced: .*
.* w7 is replaced: .*
.* w8 is replaced: (w(9|10|11) has 1[0-2], ){3}and 3 vote
.* all workers stop: no worker runs, and 3 vote
.* one starts for the audit: w12 has 32, and 3 vote
.* [1-9]\d+ deposits, none failed and none is lost; .*
$`)

func TestTheBankGrowsShrinksAndIsReplaced(t *testing.T) {
	binary := rig.Program(t, ".")
	run := func(t *testing.T, args ...string) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		out, err := exec.CommandContext(ctx, binary, args...).CombinedOutput()
		if t.Logf("\n%s", out); err != nil || !wholeStory.Match(out) {
			t.Errorf("that is not the story: %v", err)
		}
	}
	t.Run("join", func(t *testing.T) { run(t) })
	t.Run("consul", func(t *testing.T) { run(t, "-consul", consultest.Start(t).Addr()) })
}
