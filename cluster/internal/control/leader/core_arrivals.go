package leader

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// largeCluster is the smallest number of members for which the first plan waits for arrivals. Larger clusters also get smaller writes.
	largeCluster = 8
	// manyUnits is the smallest number of units for which the first plan waits for the members of open types.
	manyUnits = 200
	// openSettles bounds the wait for members of open types, in multiples of timing.settle: they may keep arriving for ever.
	openSettles = 5
)

// arrivals tracks the members of a large cluster that starts. Its first plan waits while they keep coming: each arrival would have every
// unit planned again, and the units would store that they wait, which every member reads.
type arrivals struct {
	up, listed    int       // the most members that were up, and that the specification had, at once
	first, latest time.Time // when they were counted first, and when either number last rose
}

// wait returns for how long the first plan is put off. It is zero once all members are up, or none has arrived for half of timing.settle.
// Nobody knows how many members of an open type will come, so only a pause ends that wait: a shorter one while the members are few.
func (a *arrivals) wait(s *store.Specification, members []planner.MemberFacts, now time.Time) time.Duration {
	listed, settle := len(s.Spec.Members), s.Spec.Timing.Settle.Std()
	open := len(s.Units.All) >= manyUnits && len(s.Spec.OpenTypes()) > 0
	if s.Number != 1 || (listed < largeCluster && !open) {
		return 0
	}
	a.count(len(upMembers(s, members)), listed, now)
	until := a.latest.Add(settle / 2)
	switch {
	case open && listed < largeCluster:
		until = a.latest.Add(min(pacing.Arrivals, settle/2))
	case !open && a.up >= listed:
		return 0
	}
	if open {
		until = earlier(until, a.first.Add(openSettles*settle))
	}
	return max(0, until.Sub(now))
}

// upMembers returns the processes that can have units: they are up, and those of an open type are admitted.
func upMembers(s *store.Specification, members []planner.MemberFacts) map[model.Member]bool {
	up := map[model.Member]bool{}
	for _, m := range members {
		admission, isOpen := s.Admissions.ByName[m.Member.Name]
		if m.State == model.Up && (!isOpen || admission.Member == m.Member) {
			up[m.Member] = true
		}
	}
	return up
}

func (a *arrivals) count(up, listed int, now time.Time) {
	if up > a.up || listed > a.listed || a.latest.IsZero() {
		a.up, a.listed = max(a.up, up), max(a.listed, listed)
		a.first, a.latest = cmp.Or(a.first, now), now
	}
}

// nextPlan plans what the facts and the time have touched, unless the first plan waits for arrivals.
func (l *leader) nextPlan(now time.Time) planner.Plan {
	if len(l.orders) == 0 && l.erased == 0 {
		if wait := l.arrivals.wait(l.spec, l.facts.Members, now); wait > 0 {
			return planner.Plan{Wake: wait}
		}
	}
	l.plan.Use(l.places)
	l.plan.Recheck(l.rechecks)
	return l.plan.Plan(now)
}
