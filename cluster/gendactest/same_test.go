package gendactest

import (
	"testing"
	"time"

	"github.com/gendac/gendac/bench/long"
)

// TestASeedRepeatsItsRun: to the millisecond. The Go scheduler may still order otherwise what happens at one instant, and on a busy machine
// one run in a hundred has gone another way for it. So it is most of the runs that have to agree.
func TestASeedRepeatsItsRun(t *testing.T) {
	long.Test(t)
	s, apps := parse(t, pair), tills(newTill)
	different := map[string]bool{}
	for seed := range uint64(2) {
		c := defaults([]Option{Seeds(1), First(seed), Within(12 * time.Second), sales()})
		scripts, err := c.scripts(s, apps)
		if err != nil {
			t.Fatal(err)
		}
		runs, most := map[string]int{}, ""
		for range 5 {
			line := play(t, c, s, apps, scripts[0]).timeline()
			if runs[line]++; runs[line] > runs[most] {
				most = line
			}
		}
		if runs[most] < 3 || different[most] {
			t.Errorf("seed %d has gone %d ways in 5 runs, or another seed's", seed, len(runs))
		}
		different[most] = true
	}
}
