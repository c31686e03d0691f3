package planner

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// reviewStandby keeps the standbys that are of use and drops the others.
func (t *turn) reviewStandby() {
	o := &t.order
	for _, member := range slices.Clone(o.Standby) {
		if _, failed := t.failedStandby(member); failed && t.choice.FitStandby(member) {
			t.recordFailures(member, o.Epoch, false)
		}
		t.reviewProgress(member)
		if t.choice.FitStandby(member) || t.mayAnswer(member) || t.choice.AboutToTakeOver(member) || t.mayBridge(member) {
			continue
		}
		t.dropStandby(member, t.say.unfit(selection.Standby, member))
		t.keepPlace(member, t.now)
	}
	if slices.ContainsFunc(o.Standby, t.choice.Outgoing) {
		for _, member := range t.choice.Replaced(t.assess()) {
			t.dropStandby(member, t.say.unfit(selection.Standby, member))
		}
	}
	t.dropSurplus()
	if member, found := predecessor(o); found && !t.choice.FitStandby(member) && !t.mayAnswer(member) {
		t.step("drop previous "+member.String(), t.say.unfit(selection.Standby, member))
		dropPredecessor(o)
	}
}

func (t *turn) dropStandby(member model.Member, why string) {
	t.order.Standby = slices.DeleteFunc(t.order.Standby, func(s model.Member) bool { return s == member })
	t.step("drop standby "+member.String(), why)
}

// dropSurplus drops the standbys beyond the unit's places.
func (t *turn) dropSurplus() {
	if len(t.order.Standby) <= t.rules.Standbys {
		return
	}
	if t.choice.LacksActive() && len(t.probed()) > 0 { // any of them may be the furthest
		return
	}
	for _, member := range t.choice.Surplus(t.assess()) {
		t.dropStandby(member, "there is another, and the group does not prefer it to its active")
	}
}

// assess returns the standbys with all that decides which of them the unit can do without.
func (t *turn) assess() []selection.Reserve {
	reserves := t.reserves()
	for i := range reserves {
		r := &reserves[i]
		r.Usable, r.Emptied = t.usable(r.Member), t.sentAway(r.Member)
	}
	return reserves
}

// mayBridge reports whether an outgoing standby is in a state to stay until it is replaced.
func (t *turn) mayBridge(member model.Member) bool {
	ends := t.asked.Halted != nil || t.roster.Leavers[member] || completed(&t.order, t.rules)
	if ends || !t.choice.Outgoing(member) || !t.ready(member) {
		return false
	}
	if m := t.members[member]; m.State == model.Suspect && t.clock.Before(m.Expected) { // it has yet to answer a new leader
		return true
	}
	return t.up(member.Name) == member
}

// chooseStandby fills the standby places of a unit whose active is running: with who has just quiesced for it, then with the
// next by rank.
func (t *turn) chooseStandby() wait {
	o := &t.order
	if t.choice.Vacancies() <= 0 || !t.settled() {
		return wait{}
	}
	if member, found := predecessor(o); found && !t.choice.Holds(member.Name) {
		dropPredecessor(o)
		o.Standby = append(o.Standby, member)
		t.step("standby "+member.String(), "it has quiesced for the active")
	}
	if t.keepsStandbyInMaintenance() {
		return wait{}
	}
	for t.choice.Vacancies() > 0 {
		if t.returnsToPlace() {
			continue
		}
		if until, all := t.placesAreKept(); all {
			return wait{check: until}
		}
		member, found := t.choice.NextStandby(t.failedMembers())
		if !found {
			return wait{}
		}
		// A member that comes last at the first start of a cluster would otherwise stand by for nobody, and get nothing after a loss.
		until := t.since(t.runs()).Add(t.spec.Timing.Settle.Std())
		if o.Epoch == t.epochsAbove+1 && t.now.Before(until) && t.choice.EqualStandbyMayCome(member) {
			return wait{check: until}
		}
		if w := t.awaitRivals(selection.Standby, member); w.blocks() {
			return wait{check: w.until}
		}
		t.fillPlace(member, "the next candidate by rank")
	}
	return wait{}
}

// reviewProgress gives up a standby of a settled group that does not stand by in time.
func (t *turn) reviewProgress(member model.Member) {
	o := &t.order
	switch {
	case !t.settled() || !t.choice.FitStandby(member):
	case t.ready(member), t.stoppedInMaintenance(member):
	case t.over(comesToStandBy(member)):
		why := fmt.Sprintf("it does not stand by within %v", spec.Duration(t.rules.start))
		t.avoid(record.Failure{Member: member, Epoch: o.Epoch, Err: why}, why)
	}
}

// prefer moves a running unit that returns to better members to the best of them. A unit with standbys moves to one that
// stands by, if that may, beside the standbys that there are. Where the unit failed it is not moved again for a while, which is longer
// with each failure. The active quiesces first.
func (t *turn) prefer() (w wait) {
	o := &t.order
	returns := t.choice.Returns()
	if !returns && !t.choice.BlocksReserve() {
		return w
	}
	if t.asked.Forbids(pacing.Return) != pacing.Go || !t.settled() || t.choice.Tier(o.Active.Member.Name) == 1 {
		return w
	}
	for member := range t.choice.Ranking(selection.Active) {
		if !t.choice.Better(member.Name, o.Active.Member.Name) {
			break // the ranking goes from tier to tier
		}
		if !returns && (!t.choice.Underused(member) || !t.qualifies(member, false)) {
			continue // the reserve is there to carry what the others cannot
		}
		if at := t.members[member].Since.Add(t.rules.ReturnAfter.Std()); t.clock.Before(at) {
			w.check = earlier(w.check, t.wall(at))
			continue
		}
		if t.choice.RisksMore(member) {
			continue
		}
		if f, shunned := t.choice.Shunned(member); shunned {
			w.check = earlier(w.check, selection.PreferAgain(f))
			continue
		}
		if _, failed := t.failedStandby(member); failed {
			continue // it has yet to say that it is absent
		}
		if unready := t.prepareMove(pacing.Return, member, "the group prefers "+member.Name+", which has to stand by first"); unready.blocks() {
			return w.then(unready)
		}
		why := "the group prefers " + member.Name
		if !returns {
			why = o.Active.Member.Name + " is needed as a standby"
		}
		return t.quiesce(member, why)
	}
	return w
}

// warm makes a member stand by that a running unit is to move to, and blocks until it does and is not too far behind. One that may not
// stand by for the unit, as the rules have it, gets the unit as it is.
func (t *turn) warm(member model.Member, why string) wait {
	stands := slices.Contains(t.order.Standby, member)
	if t.rules.Standbys == 0 || !stands && !t.choice.FitStandby(member) {
		return t.awaitPosition(member)
	}
	if !stands {
		t.order.Standby = append(t.order.Standby, member)
		t.step("standby "+member.String(), why)
	}
	if !t.ready(member) {
		return wait{kind: forStandby}
	}
	if w := t.awaitPosition(member); w.blocks() || !t.behind(member) {
		return w
	}
	return wait{kind: forStandby, what: t.say.behind(member)}
}

// prepareMove blocks until a member is warm, and other units let the unit move there. why is the reason for a new standby.
func (t *turn) prepareMove(reason pacing.Reason, to model.Member, why string) wait {
	if w := t.warm(to, why); w.blocks() {
		return w
	}
	return t.awaitPacing(reason)
}
