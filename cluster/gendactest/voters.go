package gendactest

import (
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// An electorate is a set of voters and its leader. Its period reaches from the look before it was first seen to the look after it was
// last seen.
type electorate struct {
	voters   []string
	leader   string // empty: none
	from, to time.Duration
}

// electorates is the record of who has voted when. It is for any goroutine.
type electorates struct {
	mu       sync.Mutex
	all      []electorate
	lastLook time.Duration
}

// see records the views that count at a moment. While the voters change, the former ones count too.
func (h *electorates) see(now time.Duration, views []genleader.View) {
	h.mu.Lock()
	defer h.mu.Unlock()
	seen, keepsFormer := map[int]bool{}, len(views) == 0
	for _, view := range views {
		next := electorate{leader: view.Leader.Name, from: h.lastLook, to: forever}
		for _, v := range view.Voters {
			next.voters = append(next.voters, v.Name)
		}
		i := slices.IndexFunc(h.all, func(e electorate) bool {
			return e.to == forever && e.leader == next.leader && slices.Equal(e.voters, next.voters)
		})
		if i < 0 {
			i = len(h.all)
			h.all = append(h.all, next)
		}
		seen[i] = true
		keepsFormer = keepsFormer || view.Changing
	}
	for i := range h.all {
		if !seen[i] && !keepsFormer {
			h.all[i].to = min(h.all[i].to, now)
		}
	}
	h.lastLook = now
}

// in returns the electorates of a period.
func (h *electorates) in(from, to time.Duration) []electorate {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(h.all), func(e electorate) bool { return e.from > to || e.to < from })
}

// countVoters records who votes now: according to those who lead, or else to every member that has the log.
func (r *run) countVoters() {
	var all, leading []genleader.View
	for _, m := range (&Cluster{run: r}).Members() {
		view := m.view()
		if isThin := m.links != nil; isThin || len(view.Voters) == 0 {
			continue
		}
		all = append(all, view)
		if view.Phase == genleader.Leading {
			leading = append(leading, view)
		}
	}
	if len(leading) > 0 {
		all = leading
	}
	r.electorates.see(r.now(), all)
}

// majorityAtRisk says whether faults may have cost the cluster its majority in a period: half of the voters have had one.
func (r *run) majorityAtRisk(from, to time.Duration) bool {
	faults := r.causes.like(cause{kind: troubled, from: from, to: to})
	return slices.ContainsFunc(r.electorates.in(from, to), func(e electorate) bool {
		return e.losesMajority(faults, r.startAfter())
	})
}

// losesMajority says whether faults concern half of the voters. Two things are the cluster's own mistake, and do not count: that a zone
// has so many votes, and that it shrinks below three voters although one of them has been down for longer than noticedAfter.
func (e electorate) losesMajority(faults []cause, noticedAfter time.Duration) bool {
	lost, onlyAZone := map[string]bool{}, true
	for _, c := range faults {
		wasKnown := len(e.voters) < 3 && c.kind == down && c.from+noticedAfter < e.from && e.leader != ""
		for _, name := range e.voters {
			if c.concerns(name) && c.from <= e.to && !wasKnown {
				lost[name] = true
				onlyAZone = onlyAZone && c.kind&zoned != 0
			}
		}
	}
	return !onlyAZone && 2*len(lost) >= len(e.voters)
}

// leaderTroubled says whether a member has had a fault while it led, in a period.
func (r *run) leaderTroubled(from, to time.Duration) bool {
	return slices.ContainsFunc(r.electorates.in(from, to), func(e electorate) bool {
		return e.leader != "" && r.causes.has(cause{troubled, e.leader, "", max(from, e.from), min(to, e.to)})
	})
}
