// Package stagetest runs an example as a reader would, for the examples' process tests.
package stagetest

import (
	"context"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// Tells builds and runs the program in the test's directory with args. It fails the test unless the program succeeds and tells
// its story in lines that match these patterns, after the time that begins each line.
func Tells(t *testing.T, args []string, lines ...string) {
	t.Helper()
	binary := rig.Program(t, ".")
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, binary, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("\n%s", out)
	said := strings.Split(strings.TrimSpace(string(out)), "\n")
	for i, want := range append(lines, `\d+ acts were heard, and never did two members act for one unit`) {
		if i >= len(said) || !regexp.MustCompile(`^ *\d+\.\d\d s  `+want+`$`).MatchString(said[i]) {
			t.Fatalf("line %d is not %q:\n%s", i+1, want, out)
		}
	}
	if len(said) > len(lines)+1 {
		t.Errorf("said more than %d lines:\n%s", len(lines)+1, out)
	}
}
