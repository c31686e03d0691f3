package entity

import (
	"cmp"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// GroupStats describe the entities of one group on one member.
type GroupStats struct {
	Group   string
	Live    int // actors
	Queued  int // messages that wait for an actor
	Overdue int // durable messages that have no delay or are over a second late, as of the latest scan; those of one key and time count once
	Failing int // durable messages that have failed five times or more
	Parked  int // durable messages that are not tried any more; they do not count as Failing
	Stuck   int // actors that were abandoned in a callback, and have not ended

	// Each of these is zero if there is no such trouble.
	OldestFailing, OldestParked, OldestStuck Trouble
	StoreFailing                             Trouble // requests to the store keep failing, or the group may not use it
	LostWrites                               Trouble // the store lacks writes that were acknowledged
	Stranded                                 Trouble // durable messages to the group are due, and none of its units serves entities
	CallsFailing                             Trouble // calls and messages to several keys keep failing: see Outcome
	KeyFailing                               Trouble // many of them fail, because of one key
	StateDrifts                              Trouble // a state would behave differently once it is loaded
	StateTooNew                              Trouble // a key has failed with ErrTooNew
	TypeChanged                              Trouble // an actor of OfProps would misread its state or a durable message

	// Recent counts the outcomes of the last ten seconds, or of up to a minute if there are few. RecentFailed counts the failures among them.
	Recent, RecentFailed int
	// RecentFailedKeys is the least number of keys that have had those failures.
	RecentFailedKeys int

	// Outcomes is for the gates of a release; programs have no use for it.
	Outcomes outcome.Report `json:"-"`
}

// A Trouble is something that an operator should know of.
type Trouble struct {
	Key    string // of the entity, if it is about one
	Since  time.Time
	Why    string // the latest error; for a message also its sender
	Record string // the key of the dictionary that an operator erases to end the trouble, if there is one
}

func (t *Trouble) keepOldest(other Trouble) {
	if t.Since.IsZero() || cmp.Or(other.Since.Compare(t.Since), cmp.Compare(other.Key, t.Key)) < 0 {
		*t = other
	}
}

// Stats returns the groups that have an active unit or a stuck actor in an actor system, and those whose messages it has found stranded,
// sorted by name.
func Stats(system *actor.ActorSystem) []GroupStats {
	groups := map[string]*GroupStats{}
	of := func(group string) *GroupStats {
		if groups[group] == nil {
			groups[group] = &GroupStats{Group: group}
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
			of(at.Group).OldestStuck.keepOldest(Trouble{Key: at.Key, Since: actors[0].since})
		}
	})
	for _, local := range locals {
		of(local.group).Overdue = local.scanner.Overdue()
		for _, u := range local.allUnits() {
			u.addStats(of(local.group))
		}
		local.addTroubles(of)
		of(local.group).addOutcomes(local.tally.Report())
		of(local.group).StateDrifts = local.drifts.trouble()
		of(local.group).StateTooNew = local.tooNew.trouble()
		of(local.group).TypeChanged = local.types.changed.trouble()
	}
	all := make([]GroupStats, 0, len(groups))
	for _, g := range groups {
		all = append(all, *g)
	}
	slices.SortFunc(all, func(a, b GroupStats) int { return cmp.Compare(a.Group, b.Group) })
	return all
}

func (u *unit) addStats(g *GroupStats) {
	for _, f := range u.attempts.Failures(func(string) bool { return true }) {
		t := Trouble{Key: f.Key, Since: f.Since, Why: f.What + ": " + f.Why}
		switch {
		case f.IsParked:
			t.Record = u.keys.Notes() + string(f.ID)
			g.Parked++
			g.OldestParked.keepOldest(t)
		case f.Attempts >= delivery.AlarmAttempts:
			g.Failing++
			g.OldestFailing.keepOldest(t)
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
func (local *localGroup) addTroubles(of func(group string) *GroupStats) {
	units := local.allUnits()
	if len(units) == 0 {
		return
	}
	view := units[0].dict.View()
	g, report := of(local.group), local.monitor.Report(view, moving.Read(view).Moves(local.group))
	g.StoreFailing = Trouble(cmp.Or(report.StoreFailing, moving.Stalled(view, local.group)))
	g.LostWrites = Trouble(report.LostWrites)
	for group, t := range report.Stranded {
		of(group).Stranded = Trouble(t)
	}
}
