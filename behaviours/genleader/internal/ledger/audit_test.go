package ledger

import (
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

func TestDigestsAreComparedOnlyAtTheSameBroadcast(t *testing.T) {
	of := func(digest uint64) func() uint64 { return func() uint64 { return digest } }
	leaders := new(Audit).Take(5, of(1))
	for name, c := range map[string]struct {
		atMark, latest, now uint64 // the digest at a mark after broadcast 5, if any; the latest broadcast, and the digest there
		differs             bool
	}{
		"equal at rest":        {0, 5, 1, false},
		"other at rest":        {0, 5, 2, true},
		"equal at the mark":    {1, 9, 2, false},
		"other at the mark":    {2, 9, 1, true},
		"a snapshot came over": {0, 9, 2, false},
	} {
		var a Audit
		if c.atMark != 0 {
			a.Differs(&wire.Note{Mark: true}, 5, of(c.atMark))
		}
		if got := a.Differs(leaders, c.latest, of(c.now)); got != c.differs {
			t.Errorf("%s: differs is %v", name, got)
		}
	}
}

func TestDigestsTakeABoundedShareOfTheTime(t *testing.T) {
	for took, want := range map[time.Duration]int{0: 630, 20 * time.Millisecond: 63} {
		var p Pace
		count := 0
		for now := time.Unix(0, 0); now.Unix() < 60; now = now.Add(p.Wait(now)) {
			p.Charge(now, took)
			count++
		}
		if count != want {
			t.Errorf("%d digests of %v in a minute, want %d", count, took, want)
		}
	}
}
