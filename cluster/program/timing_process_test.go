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
	derived := string(Program{Entities: []*entity.Kind{counters("sums")}}.derived("tally"))
	asOf07 := rig.Write(t, t.TempDir(), "own.yaml", derived, 0o600)
	mended := rig.Write(t, t.TempDir(), "own.yaml", derived+"timing: {election: 10s, lease: 20s, start_after: 24.6s, clock_margin: 4s}\n", 0o600)
	for lease, first := range map[string][]string{"lease: 10s": nil, "lease: 1s": {"-f", asOf07}, "lease: 20s": {"-f", mended}} {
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

func TestARolloutKeepsTheTimingOfAnOperator(t *testing.T) {
	t.Parallel()
	derived := string(Program{Entities: []*entity.Kind{counters("sums")}}.derived("tally"))
	for name, c := range map[string]struct{ timing, want string }{
		"a shorter one":     {"election: 400ms, lease: 900ms", "lease: 900ms"},
		"a longer lease":    {"lease: 2s, start_after: 3s", "lease: 2s"},
		"a longer election": {"election: 600ms, start_after: 2s", "election: 600ms"},
		"a wide margin":     {"election: 5s, lease: 15s, start_after: 40s", "start_after: 40s"},
		"a heartbeat":       {"heartbeat: 50ms", "heartbeat: 50ms"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			home := t.TempDir()
			p := start(t, home, "sums", "-f", rig.Write(t, home, "own.yaml", derived+"timing: {"+c.timing+"}\n", 0o600))
			p.adds("sums", "a", "1", 1, 1)
			p.stop()
			p = start(t, home, "sums more", "--apply-file")
			p.adds("more", "a", "1", 2, 2)
			p.says(c.want, "spec", "show")
			p.stop()
			p = start(t, home, "sums more most")
			p.adds("most", "a", "1", 3, 3)
			p.says(c.want, "spec", "show")
		})
	}
}
