package departure

import (
	"slices"
	"testing"
)

func TestWhatNobodyHasClaimedGoesBackInOrder(t *testing.T) {
	for name, c := range map[string]struct{ before, claimed, after int }{
		"none is claimed":              {3, 0, 0},
		"more come behind a claim":     {3, 1, 2},
		"a claim passes over others":   {5, 4, 1},
		"all of a burst is claimed":    {3 * keptCapacity, 3 * keptCapacity, 2},
		"a part of a burst is claimed": {3 * keptCapacity, keptCapacity, 2},
	} {
		var d Departure
		var stamps []Stamp
		var got, want []any
		d.SetWayBack(func(envelope any, _ Stamp) { got = append(got, envelope) })
		for i := range c.before + c.after {
			d.Accept(i, Stamp{Number: uint64(i + 1)}, func(s Stamp) { stamps = append(stamps, s) })
			if i >= c.claimed {
				want = append(want, i)
			}
			if i+1 == c.before && c.claimed > 0 && !d.Claim(c.claimed-1, stamps[c.claimed-1], nil) {
				t.Errorf("%s: an open door has refused a claim", name)
			}
		}
		d.Close()
		if d.Claim(len(stamps)-1, stamps[len(stamps)-1], nil) {
			t.Errorf("%s: a closed door has granted a claim", name)
		}
		if !slices.Equal(got, want) || d.SentBack() != len(want) {
			t.Errorf("%s: %d messages have gone back and %d are counted, want %d in order", name, len(got), d.SentBack(), len(want))
		}
	}
}
