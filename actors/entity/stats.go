package entity

import (
	"cmp"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
)

// keepOldest replaces a trouble by another that is older, or if there is none.
func keepOldest(t *entityhost.Trouble, other entityhost.Trouble) {
	if t.Since.IsZero() || cmp.Or(other.Since.Compare(t.Since), cmp.Compare(other.Key, t.Key)) < 0 {
		*t = other
	}
}

// statsOf is entityhost.Stats.
func statsOf(system *actor.ActorSystem) []entityhost.GroupStats {
	groups := map[string]*entityhost.GroupStats{}
	of := func(group string) *entityhost.GroupStats {
		if groups[group] == nil {
			groups[group] = &entityhost.GroupStats{Group: group}
		}
		return groups[group]
	}
	var locals []*localGroup
	withMember(system, func(m *member) {
		for _, local := range m.groups {
			locals = append(locals, local)
		}
		for at, actors := range m.stuck {
			of(at.Group).Stuck += len(actors)
			keepOldest(&of(at.Group).OldestStuck, entityhost.Trouble{Key: at.Key, Since: actors[0].since})
		}
	})
	for _, local := range locals {
		of(local.group).Overdue = local.scanner.Overdue()
		for _, u := range local.allUnits() {
			u.addStats(of(local.group))
		}
		local.addTroubles(of)
		addOutcomes(of(local.group), local.tally.Report())
		of(local.group).StateDrifts = local.drifts.trouble()
		of(local.group).StateTooNew = local.tooNew.trouble()
		of(local.group).Evicted, of(local.group).Refused = local.evicted.trouble(), local.refused.trouble()
		of(local.group).TypeChanged = local.types.changed.trouble()
	}
	all := make([]entityhost.GroupStats, 0, len(groups))
	for _, g := range groups {
		all = append(all, *g)
	}
	slices.SortFunc(all, func(a, b entityhost.GroupStats) int { return cmp.Compare(a.Group, b.Group) })
	return all
}

func (u *unit) addStats(g *entityhost.GroupStats) {
	for _, f := range u.attempts.Failures(func(string) bool { return true }) {
		t := entityhost.Trouble{Key: f.Key, Since: f.Since, Why: f.What + ": " + f.Why}
		switch {
		case f.IsParked:
			t.Record = u.keys.Notes() + string(f.ID)
			g.Parked++
			keepOldest(&g.OldestParked, t)
		case f.Attempts >= delivery.AlarmAttempts:
			g.Failing++
			keepOldest(&g.OldestFailing, t)
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	g.Live += int(u.live.Load())
	for _, s := range u.watched {
		g.Queued += len(s.queue)
	}
}

// addTroubles adds what is known of the group's store to the figures of the group, and of others.
func (local *localGroup) addTroubles(of func(group string) *entityhost.GroupStats) {
	units := local.allUnits()
	if len(units) == 0 {
		return
	}
	view := units[0].dict.View()
	g, report := of(local.group), local.monitor.Report(view, moving.Read(view).Moves(local.group))
	g.StoreFailing = entityhost.Trouble(cmp.Or(report.StoreFailing, moving.Stalled(view, local.group)))
	lasts, cut := units[0].conn.IDsLast(view)
	g.IDsLast, g.IDsCutShort = lasts, entityhost.Trouble{Since: cut}
	g.LostWrites = entityhost.Trouble(report.LostWrites)
	for group, t := range report.Stranded {
		of(group).Stranded = entityhost.Trouble(t)
	}
}
