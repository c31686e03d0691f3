package fitness

import (
	"testing"
	"time"
)

func TestWhichRestartsAreALoop(t *testing.T) {
	for name, c := range map[string]struct {
		epochs     []uint64
		apart, ago time.Duration
		want       int
	}{
		"one crash":          {[]uint64{3}, 0, 0, 0},
		"a slow loop":        {[]uint64{3, 3}, time.Minute, time.Minute, 1},
		"rare crashes":       {[]uint64{3, 3, 3}, time.Hour, 0, 0},
		"a loop that ended":  {[]uint64{3, 3, 3}, time.Second, time.Hour, 0},
		"ordered restarts":   {[]uint64{1, 2, 3}, time.Second, 0, 0},
		"repaired meanwhile": {[]uint64{2, 2, 2}, time.Second, 0, 0},
	} {
		var r Restarts
		now := time.Unix(1000, 0)
		for _, epoch := range c.epochs {
			now = now.Add(c.apart)
			r.Note("g/x", epoch, now)
		}
		if got := r.Loops(func(string) uint64 { return 3 }, now.Add(c.ago)); len(got) != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
