package assembly

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// A callWatch judges each second how the calls to this member's app actors, and its own calls to leader behaviours, have ended. Entities do
// that themselves, with the same tally.
type callWatch struct {
	latest atomic.Pointer[[]fitness.Tallied]
	onsets sync.Map // the rollout.Onset of each leader behaviour that this member has called
}

// run ends when ended is closed. The outcomes of an instance count only while it is active on this member.
func (w *callWatch) run(ended <-chan struct{}, board *outcome.Board, isActive func(model.Unit) bool, current func() *store.Specification, log *slog.Logger) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	replies := map[string]rollout.Replies{} // by leader behaviour
	for {
		select {
		case <-tick.C:
		case <-ended:
			return
		}
		var all []fitness.Tallied
		recent := map[string]outcome.Counts{}
		for leader := range replies { // the board forgets a behaviour without recent calls
			recent[leader] = outcome.Counts{}
		}
		now := time.Now()
		board.Close(now, func(s outcome.Subject, r outcome.Report, hasChanged bool) {
			var instance model.Instance
			if s.Leader == "" && (instance.UnmarshalText([]byte(s.Instance)) != nil || !isActive(instance.Unit)) {
				return
			}
			found := fitness.Tallied{Subject: s, Group: cmp.Or(s.Leader, instance.Unit.Group), Report: r}
			all = append(all, found)
			verdict := r.All
			if s.Leader != "" {
				verdict, hasChanged = r.Callers, r.Callers.Since.Equal(now) // calls that wait at an idle queue are no error
				w.onsets.Store(s.Leader, w.onset(s.Leader).After(r.Callers, current().Spec.Members))
				recent[s.Leader] = r.All.Counts
			}
			if hasChanged {
				verdict.Log(log, found.Group)
			}
		})
		for leader, counts := range recent {
			replies[leader] = replies[leader].After(now, counts, current().Spec)
			board.ExpectReplies(leader, replies[leader].AreDue(now))
		}
		slices.SortFunc(all, func(a, b fitness.Tallied) int {
			return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Instance, b.Instance))
		})
		w.latest.Store(&all)
	}
}

func (w *callWatch) onset(group string) rollout.Onset {
	stored, _ := w.onsets.Load(group)
	onset, _ := stored.(rollout.Onset)
	return onset
}

func (w *callWatch) tallied() []fitness.Tallied {
	if all := w.latest.Load(); all != nil {
		return *all
	}
	return nil
}

// byGroup sums up the calls of each group of units, and of each leader behaviour.
func (w *callWatch) byGroup(entities []entityhost.GroupStats) (units, leaders map[string]rollout.Calls) {
	units, leaders = map[string]rollout.Calls{}, map[string]rollout.Calls{}
	now := time.Now()
	for _, t := range w.tallied() {
		if t.Leader != "" {
			leaders[t.Group] = rollout.Calls{Onset: w.onset(t.Group)}.With(t.Report, now)
		} else {
			units[t.Group] = units[t.Group].With(t.Report, now)
		}
	}
	for _, g := range entities {
		calls := rollout.Calls{StoreFailingFor: now.Sub(g.StoreFailing.Since), StoreWhy: g.StoreFailing.Why}.With(g.Outcomes, now)
		if g.TypeChanged.Why != "" {
			calls.Why, calls.FailingFor = g.TypeChanged.Why, now.Sub(g.TypeChanged.Since)
			calls.Counts = outcome.Counts{}
		}
		units[g.Group] = calls
	}
	return units, leaders
}
