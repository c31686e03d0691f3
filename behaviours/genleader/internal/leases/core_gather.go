package leases

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// After a stop of all members, a few voters elect a leader while the others still start and open their links. In a large group that load would
// end the first leases. So a restarted leader that has had no lease yet grants none while further replicas keep answering, unless it finds
// that some member holds one, or that a thin member has had one. The wait applies to all alike, so no member looks lost beside another.
// Safety depends on none of this.

// The wait ends when no further replica has answered for gatherPause election times, and after gatherLimit election times at the latest.
const gatherPause, gatherLimit = 2, 10

// A gathering is a leader's wait for the replicas that have restarted with it.
type gathering struct {
	heard         int       // replicas that have answered
	first, latest time.Time // when they were counted first, and when their number last rose
	isOver        bool
}

// Gather begins, continues or ends the wait. It precedes every BeginRound, so that the wait also ends in a group that has become small.
func (g *Grantor) Gather(m room.Moment, own *Holder, replicas int, isLarge bool) {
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
		w.heard, w.latest = heard, m.Now
	}
	w.first = cmp.Or(w.first, m.Now)
	allRestarted := g.enabled && own.resumed && !anyLeased
	isDue := m.Now.Sub(w.latest) >= gatherPause*m.Election || m.Now.Sub(w.first) >= gatherLimit*m.Election
	expectsMore := isLarge && heard < replicas && !isDue
	w.isOver = !allRestarted || !expectsMore
	if w.isOver {
		return
	}
	for _, h := range g.members {
		h.stamps = h.stamps[:0] // a stamp that outlasted the wait would give a short lease
	}
}

// IsGathering reports whether the leader puts off all grants.
func (g *Grantor) IsGathering() bool { return !g.gathering.first.IsZero() && !g.gathering.isOver }
