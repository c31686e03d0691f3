package leader

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A Turn is what the leader has learned and decided at one look. Nothing in it changes later, so an observer can keep it and read it in
// another goroutine. It costs the leader the same for any number of units.
type Turn struct {
	Began, Ended time.Time
	Term         uint64
	Members      []planner.MemberFacts
	Stored       []store.Order           // that the dictionary has got since the turn before
	Reports      []*record.Report        // likewise
	Planned      []planner.Change        // they wait to be written
	Writing      iter.Seq[*record.Order] // the orders of the write that begins now; nil if none does
	Moved        []model.Moved
}

// observed returns the step function that also tells observe of each turn that concerns a unit.
func observed(observe func(Turn)) func(*leader, event) (*leader, []effect) {
	if observe == nil {
		return step
	}
	return func(l *leader, ev event) (*leader, []effect) {
		flying := l.flying
		l, effects := step(l, ev)
		if ev.term == 0 {
			return l, effects
		}
		t := Turn{
			Began: ev.now, Ended: time.Now(), Term: ev.term, Members: ev.facts.Members,
			Stored: ev.changes.Orders, Reports: ev.changes.Reports, Planned: l.decided.Changes, Moved: l.decided.Moved,
		}
		if l.flying != nil && l.flying != flying {
			t.Writing = l.flying.orders
		}
		if t.Writing != nil || len(t.Stored)+len(t.Reports)+len(t.Planned)+len(t.Moved) > 0 {
			observe(t)
		}
		return l, effects
	}
}

func (b *batch) orders(yield func(*record.Order) bool) {
	for _, c := range b.changes {
		if !yield(&c.Order) {
			return
		}
	}
}

type countAlarms struct{}

// CountAlarms asks the actor how many alarms of each kind there are, also those beyond store.MaxAlarms. There are none if its member
// does not lead. The errors are those of process.Call.
func CountAlarms(ctx context.Context, system *actor.ActorSystem, pid *actor.PID) (map[planner.AlarmKind]int, error) {
	return process.Call[map[planner.AlarmKind]int](ctx, system, pid, countAlarms{})
}

func (l *leader) countAlarms() map[planner.AlarmKind]int {
	if l.term == 0 {
		return nil
	}
	counts := l.plan.CountAlarms()
	for _, a := range slices.Concat(l.published.Crashes.Alarms(), l.fenceAlarms(), l.unableAlarms()) {
		counts[planner.AlarmKind{Group: a.Unit.Group, Name: a.Name}]++
	}
	return counts
}
