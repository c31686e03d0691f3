package leases

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// After a stop of all members, a few voters elect a leader while the others still start and open their links. In a large group that load would
// end the first leases. So a restarted leader that has had no lease yet grants none while further replicas keep answering, unless it finds
// that some member holds one. The wait applies to all alike, so no member looks lost beside another. Safety depends on none of this.

// The wait ends after so many election times without a further replica, or in all.
const gatherPause, gatherLimit = 2, 10

// A gathering is a leader's wait for the replicas that have restarted with it.
type gathering struct {
	heard         int       // replicas that have answered
	first, latest time.Time // when they were counted first, and when their number last rose
	isOver        bool
}

// Gather precedes BeginRound in a large group with so many replicas.
func (g *Grantor) Gather(m room.Moment, own *Holder, replicas int) {
	w := &g.gathering
	if w.isOver {
		return
	}
	heard, anyLeased := 0, !own.until.IsZero()
	for _, h := range g.members {
		anyLeased = anyLeased || h.Leased
		if !h.thin {
			heard++
		}
	}
	if heard > w.heard || w.first.IsZero() {
		w.heard, w.first, w.latest = heard, cmp.Or(w.first, m.Now), m.Now
	}
	isDue := m.Now.Sub(w.latest) >= gatherPause*m.Election || m.Now.Sub(w.first) >= gatherLimit*m.Election
	w.isOver = !g.enabled || !own.resumed || anyLeased || heard >= replicas || isDue
	if !w.isOver {
		for _, h := range g.members {
			h.stamps = h.stamps[:0] // they would be old at the end of the wait
		}
	}
}

// IsGathering reports whether the leader puts off all grants.
func (g *Grantor) IsGathering() bool { return !g.gathering.first.IsZero() && !g.gathering.isOver }
