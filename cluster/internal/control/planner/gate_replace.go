package planner

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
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
	o.Absent = pacing.Absences(o.Absent).With(member.Name, since)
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
func (t *turn) placesAreKept() (until time.Time, all bool) {
	o := &t.order
	if len(o.Absent) == 0 || first(!t.choice.Misplaced() && !t.sentAway(o.Active.Member))+len(t.choice.Staying()) < t.rules.Floor {
		return until, false
	}
	return pacing.Absences(o.Absent).KeepAll(t.choice.Vacancies(), t.rules.ReplaceAfter, t.now)
}

// fillPlace makes a member stand by.
func (t *turn) fillPlace(member model.Member, why string) {
	o := &t.order
	o.Standby = append(o.Standby, member)
	o.Absent = pacing.Absences(o.Absent).Filled(member.Name, t.choice.Vacancies())
	t.step("standby "+member.String(), why)
}
