//go:build process && linux

package compat

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheFormerCommandLinesOfExamplesWork runs today's examples as the comments of release 0.4 say, with the files of that release.
func TestTheFormerCommandLinesOfExamplesWork(t *testing.T) {
	t.Parallel()
	wait := rig.Patience{Within: patience, Every: 50 * time.Millisecond}
	for _, c := range []struct{ example, flags, deposit, answer string }{
		{"accounts", "", "ann %d\n", "ann has %d"},
		{"shop", "-data state -expire 1m", "deposit ann %d\n", "%d"},
	} {
		t.Run(c.example, func(t *testing.T) {
			program, dir := build(t, root, "./examples/"+c.example), t.TempDir()
			file := rig.Read(t, source(t, fourth), "examples", c.example, "cluster.yaml")
			rig.Write(t, dir, "cluster.yaml", regexp.MustCompile(`127.0.0.1:\d+`).ReplaceAllStringFunc(file, func(string) string { return rig.Addr(t) }), 0o600)
			var last *rig.Process
			for _, name := range []string{"m1", "m2", "m3"} {
				last = rig.Talk(t, command(t, dir, program, append(strings.Fields(c.flags), "cluster.yaml", name)...))
			}
			deposit := func(cents int) (any, bool) {
				fmt.Fprintf(last.In, c.deposit, cents)
				got := last.Line(patience)
				return got, got == fmt.Sprintf(c.answer, cents)
			}
			wait.Await(t, "an empty account", func() (any, bool) { return deposit(0) })
			if got, ok := deposit(50); !ok {
				t.Errorf("a deposit of 50: %q", got)
			}
		})
	}
	t.Run("elastic", func(t *testing.T) {
		program, seed := build(t, root, "./examples/elastic"), rig.Addr(t)
		rig.Start(t, command(t, t.TempDir(), program, "-cluster", "bank", "-worker", "w1", "-bind", seed, "-found"))
		joiner := rig.Start(t, command(t, t.TempDir(), program, "-cluster", "bank", "-worker", "w2", "-join", seed))
		wait.Matches(t, `instance=accounts/\d+/account`, func() (string, error) { return joiner.Log.String(), nil })
	})
}
