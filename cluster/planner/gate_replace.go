package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// keepPlace keeps a standby place for a member that was lost, so that it is not given to another for a while. The order says so, and a new
// leader goes by that.
func (t *turn) keepPlace(member model.Member, since time.Time) {
	o := &t.order
	if t.rules.ReplaceAfter == 0 || !t.gone(member) || t.state(member) == model.Left || t.sentAway(member) {
		return
	}
	if since.IsZero() {
		since = t.now
	}
	o.Absent = slices.DeleteFunc(o.Absent, func(a model.Absence) bool { return a.Member == member.Name })
	o.Absent = append(o.Absent, model.Absence{Member: member.Name, Since: since})
}

func (t *turn) isAbsent(name string) bool {
	return slices.ContainsFunc(t.order.Absent, func(a model.Absence) bool { return a.Member == name })
}

// mayReturn says until when a place is kept for who was lost, and whether that is yet to come. A loss in the future is of a clock that has
// been set back, and is not waited for.
func (t *turn) mayReturn(a model.Absence) (until time.Time, waits bool) {
	until = a.Since.Add(t.rules.ReplaceAfter.Std())
	return until, t.now.Before(until) && !a.Since.After(t.now)
}

// returnsToPlace gives a member that was lost and is back its place, and says whether there was one.
func (t *turn) returnsToPlace() bool {
	for _, a := range t.order.Absent {
		member := t.up(a.Member)
		if member == (model.Member{}) || !t.choice.FitStandby(member) || t.choice.Holds(member.Name) {
			continue
		}
		if _, failed := t.failedStandby(member); !failed {
			t.fillPlace(member, "its place was kept for it")
			return true
		}
	}
	return false
}

// placesAreKept says whether all places that are empty are kept for members that may come back. With fewer than the floor filled, none is.
func (t *turn) placesAreKept() bool {
	o := &t.order
	if len(o.Absent) == 0 || first(!t.choice.Misplaced() && !t.sentAway(o.Active.Member))+len(t.choice.Staying()) < t.rules.Floor {
		return false
	}
	kept, first := 0, time.Time{}
	for _, a := range o.Absent {
		if until, waits := t.mayReturn(a); waits {
			if kept++; first.IsZero() || until.Before(first) {
				first = until
			}
		}
	}
	if kept < t.choice.Vacancies() {
		return false
	}
	t.wakeAt(first)
	return true
}

// fillPlace makes a member stand by. Places are kept only as long as there are any: who has been away for longest loses its first.
func (t *turn) fillPlace(member model.Member, why string) {
	o := &t.order
	o.Standby = append(o.Standby, member)
	o.Absent = slices.DeleteFunc(o.Absent, func(a model.Absence) bool { return a.Member == member.Name })
	slices.SortStableFunc(o.Absent, func(a, b model.Absence) int { return a.Since.Compare(b.Since) })
	o.Absent = slices.Delete(o.Absent, 0, max(0, len(o.Absent)-(t.choice.Vacancies())))
	t.step("standby "+member.String(), why)
}
