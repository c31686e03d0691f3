//go:build process

package program

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/bench/rig"
)

func TestOnlyANewClusterGetsTheLenientTiming(t *testing.T) {
	t.Parallel()
	asOf07 := rig.Write(t, t.TempDir(), "own.yaml", string(Program{Entities: []*entity.Kind{counters("sums")}}.derived("tally")), 0o600)
	for lease, first := range map[string][]string{"lease: 10s": nil, "lease: 1s": {"-f", asOf07}} {
		t.Run(strings.Fields(lease)[1], func(t *testing.T) {
			t.Parallel()
			home := t.TempDir()
			for i, args := range [][]string{first, nil} {
				p := start(t, home, "sums", args...)
				p.adds("sums", "a", strings.Repeat("x", i+1), 1, i+1)
				p.says(lease, "spec", "show")
				p.stop()
				if strings.Contains(p.Log.String(), "another specification") {
					t.Error("the member takes its own specification for another")
				}
			}
			p := start(t, home, "sums more")
			p.adds("more", "a", "1", 2, 2)
			p.says(lease, "spec", "show")
		})
	}
}
