package leader

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// Explain says why a unit is where it is, on any member: a new planner is told what the member knows. False means that there is no such
// unit. The changes must have every record. It costs time in the number of units and reports, so it is for people and not for loops.
func Explain(s *store.Specification, view genleader.View, records store.Changes, unit model.Unit, now time.Time) (model.Explanation, bool) {
	return ExplainWith(s, view, records, nil, unit, now)
}

// ExplainWith is Explain for a program that has placement functions.
func ExplainWith(s *store.Specification, view genleader.View, records store.Changes, places map[string]placement.Func, unit model.Unit, now time.Time) (model.Explanation, bool) {
	l, leads := informed(s, view, records, now), view.Phase == genleader.Leading
	l.plan.Use(places)
	if m := records.Membership; !leads && m != nil && !m.Seen.IsZero() {
		l.assumeExpired(m.Seen.Add(s.Spec.Timing.StartAfter.Std()), now)
	}
	told, known := l.plan.Explain(unit, now)
	told.Leads = leads
	return told, known
}

// assumeExpired treats the leases of silent members as expired from a given time on. A follower does not know when they really end.
func (l *leader) assumeExpired(by, now time.Time) {
	if now.Before(by) {
		return
	}
	for i := range l.facts.Members {
		l.facts.Members[i].SafeAt = by
	}
	l.plan.Members(l.facts)
}

// A Supposition is what may happen.
type Supposition struct {
	Specification *store.Specification // comes after that of the cluster; nil: none does
	Lost          []string             // members whose machines are lost
	Killed        []string             // members whose processes are killed
	Wishes        []model.Wish         // that somebody asks for; their IDs do not matter. A Block that is Done cannot be refused
	Within        time.Duration        // how far to look ahead; zero: what happens at once
	// Afterwards has the members lost only when the specification has been carried out. The outlook is then of the loss alone.
	Afterwards bool
}

// Foresee says what becomes of the cluster if something happens now and everybody does what the leader says. If no majority of the
// voters is left, nothing moves, and the first alarm is model.AlarmNoLeader. Like Explain it is for any member, needs every record, and
// changes nothing. It costs time in the number of all units.
func Foresee(s *store.Specification, view genleader.View, records store.Changes, places map[string]placement.Func, now time.Time, what Supposition) planner.Outlook {
	l := informed(s, view, records, now)
	l.plan.Use(places)
	next := cmp.Or(what.Specification, s)
	gone := slices.Concat(what.Lost, what.Killed)
	if m := MajorityOf(s, view, records, what.Specification).Without(gone); len(gone) > 0 && m.Lost() {
		return m.outlook(next.Units)
	}
	if what.Specification != nil {
		l.facts.Version++
		l.plan.Members(l.facts)
		l.plan.Follow(next.Spec, next.Units)
		if what.Afterwards {
			l.plan.Foresee(now, what.Within)
			now = now.Add(what.Within)
		}
	}
	l.suppose(what, now)
	var unnoticed time.Duration // the leader takes a member for lost at its first heartbeat after half a lease of silence
	if len(what.Lost) > 0 && len(what.Killed)+len(what.Wishes) == 0 && what.Within > 0 {
		unnoticed = l.spec.Spec.Timing.Lease.Std()/2 + l.spec.Spec.Timing.Heartbeat.Std()
	}
	seen := l.plan.Foresee(now.Add(unnoticed), what.Within)
	for i, m := range seen.Moved {
		if slices.Contains(what.Lost, m.From.Name) {
			seen.Moved[i].Lasted += unnoticed
		}
	}
	return seen
}

// SupposedID is the number that Foresee gives to one of the wishes.
func (s Supposition) SupposedID(i int) uint64 { return math.MaxUint64 - uint64(len(s.Wishes)-i) }

// suppose tells the planner of the losses and the wishes.
func (l *leader) suppose(what Supposition, now time.Time) {
	for i := range l.facts.Members {
		m := &l.facts.Members[i]
		switch {
		case m.State != model.Up:
			continue
		case slices.Contains(what.Lost, m.Member.Name):
			m.State = model.Suspect
		case slices.Contains(what.Killed, m.Member.Name):
			m.State = model.Dead
			m.Ended = m.Program == nil || !m.Program.Unguarded // its guard outlives it, and tells the others
		default:
			continue
		}
		m.SafeAt = now.Add(l.spec.Spec.Timing.StartAfter.Std())
	}
	l.plan.Members(l.facts)
	for i, w := range what.Wishes {
		w.ID, w.At = what.SupposedID(i), now
		if w.What != model.Block || w.State != model.Done {
			w.State = model.Open
		}
		l.plan.Wish(w)
	}
}

// informed is a leader that knows what a member knows, and has yet to plan.
func informed(s *store.Specification, view genleader.View, records store.Changes, now time.Time) *leader {
	l := newLeader(s)
	ev := lookAt(now, view, records)
	if view.Phase != genleader.Leading {
		ev.facts = published(records.Membership, ev.facts)
	}
	l.learn(&ev.changes)
	l.meet(ev.facts, now)
	return l
}

// published is what the leader has written of the members. Until when their leases can run is not in it.
func published(m *store.Published, facts planner.Facts) planner.Facts {
	facts.Members, facts.UnknownSafeAt = nil, time.Time{}
	if m == nil {
		return facts
	}
	for _, s := range m.Members {
		facts.Members = append(facts.Members, planner.MemberFacts{Member: s.Member, State: s.State})
	}
	return facts
}
