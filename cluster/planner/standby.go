package planner

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"

	"github.com/gendac/gendac/cluster/spec"
)

// reviewStandby keeps the standby while it is of use and drops it otherwise.
func (t *turn) reviewStandby() {
	o := &t.order
	o.Standby = slices.DeleteFunc(o.Standby, func(member model.Member) bool {
		if _, failed := t.failedStandby(member); failed && t.fitStandby(member) {
			t.recordFailures(member, o.Epoch, false)
		}
		t.reviewProgress(member)
		why := t.obstacle(standby, member).Why
		if why != "" && (t.mayAnswer(member) || t.aboutToTakeOver(member) || t.mayBridge(member)) {
			return false
		}
		if why != "" {
			t.step("drop standby "+member.String(), why)
			t.keepPlace(member, t.now)
		}
		return why != ""
	})
	t.dropReplaced()
	t.dropSurplus()
	if o.Active != nil && o.Previous != nil && !t.fitStandby(o.Previous.Member) && !t.mayAnswer(o.Previous.Member) {
		t.step("drop previous "+o.Previous.Member.String(), t.obstacle(standby, o.Previous.Member).Why)
		o.Previous = nil
	}
}

// chooseStandby fills the standby places of a unit whose active is running: with who has just quiesced for it, then with the
// next by rank.
func (t *turn) chooseStandby() {
	o := &t.order
	if len(t.staying()) >= t.rules.Standbys || !t.settled() {
		return
	}
	if o.Previous != nil && !t.holdsPlace(o.Previous.Member) {
		member := o.Previous.Member
		o.Standby, o.Previous = append(o.Standby, member), nil
		t.step("standby "+member.String(), "it has quiesced for the active")
	}
	if t.keepsStandbyInMaintenance() {
		return
	}
	for len(t.staying()) < t.rules.Standbys {
		if t.returnsToPlace() {
			continue
		}
		if t.placesAreKept() {
			t.wakeForBackoff(t.isAbsent) // it may be back, and have failed
			return
		}
		member, found := t.nextStandby()
		if !found {
			t.wakeForBackoff(func(name string) bool { return t.rules.standby.of[t.seatOf[name]] > 0 })
			return
		}
		if until := t.equalsMayCome(member); t.now.Before(until) {
			t.wakeAt(until)
			return
		}
		t.fillPlace(member, "the next candidate by rank")
	}
}

// equalsMayCome is until when the first standby of a unit waits for members that are as good as the choice and have yet to come.
// Otherwise who comes last at the first start of a cluster would stand by for nobody who came before, and get nothing of what they
// lose.
func (t *turn) equalsMayCome(choice model.Member) (until time.Time) {
	if t.order.Epoch != t.epochsAbove+1 {
		return until
	}
	tier := t.rules.standby.of[t.seatOf[choice.Name]]
	for _, seat := range t.rules.standby.seats[tier-1] {
		if !t.seats[seat].listed {
			return t.since(t.runs()).Add(t.spec.Timing.Settle.Std())
		}
	}
	return until
}

func (t *turn) nextStandby() (model.Member, bool) {
	for member := range t.ranking(standby) {
		if _, failed := t.failedStandby(member); !failed && !t.holdsPlace(member) {
			return member, true
		}
	}
	return model.Member{}, false
}

// settled says whether an active in contact runs, with nothing under way.
func (t *turn) settled() bool {
	o := &t.order
	return o.Active != nil && !o.Quiesce && !t.gone(o.Active.Member) && t.running(o.Active)
}

// reviewProgress gives up a standby of a settled group that does not stand by in time.
func (t *turn) reviewProgress(member model.Member) {
	o := &t.order
	switch {
	case !t.settled() || !t.fitStandby(member):
	case t.ready(member):
	case t.over(comesToStandBy(member)):
		why := fmt.Sprintf("it does not stand by within %v", spec.Duration(t.rules.start))
		t.avoid(model.Failure{Member: member, Epoch: o.Epoch, Err: why}, why)
	}
}

// prefer moves a running unit that returns to better members to the best of them. A unit with standbys moves to one that
// stands by, if that may, beside the standbys that there are. Where the unit failed it is not moved again for a while, which is longer
// with each failure. The active quiesces first.
func (t *turn) prefer() {
	o := &t.order
	if !t.returns() || t.paused != nil || t.locked != nil || t.tierOf(o.Active) <= 1 || !t.settled() {
		return
	}
	better := func(name string) bool { return t.better(name, o.Active.Member.Name) }
	for member := range t.ranking(active) {
		if !better(member.Name) {
			break // the ranking goes from tier to tier
		}
		if at := t.wellFrom(member); t.clock.Before(at) {
			t.wakeAt(t.now.Add(at.Sub(t.clock)))
			continue
		}
		if f, shunned := t.shunned(member); shunned {
			t.wakeAt(preferAgain(f))
			continue
		}
		if _, failed := t.failedStandby(member); failed {
			continue // it has yet to say that it is absent
		}
		if !t.warm(member, "the group prefers "+member.Name+", which has to stand by first") {
			return
		}
		if !t.mayMove() {
			return
		}
		t.quiesce(member, "the group prefers "+member.Name)
		return
	}
	t.wakeForBackoff(better)
}

// wellFrom is from when on a member has been well for long enough to get a unit back from an active that is well.
func (t *turn) wellFrom(member model.Member) time.Time {
	since := t.members[member].Since
	if since.IsZero() {
		return since
	}
	return since.Add(t.rules.ReturnAfter.Std())
}

// returns says whether the active moves to a better member as soon as it can: by the rules unless a Move has overruled them, or because it is where the specification does
// not want it any more.
func (t *turn) returns() bool { return t.rules.Returns && t.order.Chosen == "" || t.misplaced() }

// misplaced says whether the active is no candidate. It was one by an earlier specification, and goes on until another can take over.
func (t *turn) misplaced() bool {
	return t.order.Active != nil && !t.removed && t.lead == nil && t.tierOf(t.order.Active) == math.MaxInt16
}

// warm makes a member stand by that a running unit is to move to, and says whether it does, and is not too far behind. One that may not stand by for the
// unit, as the rules have it, gets the unit as it is.
func (t *turn) warm(member model.Member, why string) bool {
	stands := slices.Contains(t.order.Standby, member)
	if t.rules.Standbys == 0 || !stands && !t.fitStandby(member) {
		return t.keepsUp(member)
	}
	if !stands {
		t.order.Standby = append(t.order.Standby, member)
		t.step("standby "+member.String(), why)
	}
	return t.ready(member) && t.keepsUp(member) && t.behind(member) == ""
}

// tierOf is the tier of who holds an activation: 1 for the best, 0 for nobody.
func (t *turn) tierOf(a *model.Activation) int16 {
	if a == nil {
		return 0
	}
	seat, known := t.seatOf[a.Member.Name]
	if !known || t.rules.active.of[seat] == 0 {
		return math.MaxInt16
	}
	return t.rules.active.of[seat]
}
