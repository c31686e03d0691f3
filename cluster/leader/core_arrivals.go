package leader

import (
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/planner"
	"github.com/gendac/gendac/cluster/store"
)

// largeCluster is the smallest number of members for which the first plan waits for arrivals. Larger clusters also get smaller writes.
const largeCluster = 8

// arrivals tracks the members of a new, large cluster. Its first plan waits while they keep coming: each arrival would have every
// unit planned again, and the units would store that they wait, which every member reads.
type arrivals struct {
	count  int       // the most members that were up at once
	latest time.Time // when that last rose
}

// wait returns for how long the first plan is put off. It is zero once all members are up, or none has arrived for half of timing.settle.
func (a *arrivals) wait(s *store.Specification, members []planner.MemberFacts, now time.Time) time.Duration {
	listed := len(s.Spec.Members)
	if s.Number != 1 || listed < largeCluster {
		return 0
	}
	up := 0
	for _, m := range members {
		if m.State == model.Up {
			up++
		}
	}
	if up > a.count || a.latest.IsZero() {
		a.count, a.latest = up, now
	}
	if a.count >= listed {
		return 0
	}
	return max(0, a.latest.Add(s.Spec.Timing.Settle.Std()/2).Sub(now))
}

// nextPlan plans what the facts and the time have touched, unless the first plan waits for arrivals.
func (l *leader) nextPlan(now time.Time) planner.Plan {
	if len(l.orders) == 0 {
		if wait := l.arrivals.wait(l.spec, l.facts.Members, now); wait > 0 {
			return planner.Plan{Wake: wait}
		}
	}
	l.plan.Use(l.places)
	return l.plan.Plan(now)
}
