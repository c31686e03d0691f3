package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// succeed gives a unit that nobody holds to the next member, as soon as that is safe and the specification wants it.
func (t *turn) succeed() {
	o := &t.order
	last := o.Active
	if last == nil {
		last = o.Previous
	}
	t.inheritMember()
	why := "first start"
	if last != nil {
		safe, gone := t.vacated(last)
		if !gone {
			t.waits = safe
			t.surveyLoss(false)
			t.probes = slices.ContainsFunc(t.contenders(), func(m model.Member) bool { return !t.answered(m) })
			t.fenceLost(last)
			return
		}
		why = safe
		t.recordLoss(last)
	} else if o.Epoch > 0 {
		why = "start after a full stop"
	}
	if t.pinned != "" {
		t.awaitPinned(last, why)
		return
	}
	if t.halted != nil {
		t.stop(last, t.whyHalted())
		return
	}
	if t.awaitsProbes() {
		return
	}
	if member, waits := t.awaitReturn(last); waits {
		return
	} else if member != (model.Member{}) && t.unpromotable(member, true) == "" {
		if t.blockedByClaim(last) || t.comesLater(last) {
			return
		}
		t.activate(member, last, why+", and "+member.Name+" came back within failover_delay")
		return
	}
	next, found := t.successor()
	switch {
	case found && t.blockedByClaim(last):
	case found && t.passesOverUnheard(next):
		t.waits = "its successor has yet to answer the new leader"
	case found:
		if !t.comesLater(last) && !t.settling(next) {
			t.activate(next, last, why+t.command(next))
		}
	case last != nil && t.state(last.Member) == model.Left && !t.choice.AnyUp():
		t.stop(last, "the last member that could be active has left")
	case t.awaitsCommand() != "":
		t.waits = t.awaitsCommand()
		t.wakeAt(t.choice.RetryAt(t.choice.IsCandidate))
	default:
		spare := o.Active != nil && t.rules.SpareOf != nil                       // what it had to hand over is of no use to others
		if last != nil && t.sentAway(last.Member) && (spare || !t.ended(last)) { // it will not come back, and has left nothing to hand over
			t.stop(last, t.whySentAway(last.Member)+", and nobody can take over")
		} else if last != nil && t.ended(last) && t.roomAwaited(last.Member) {
			t.stop(last, "its room at "+last.Member.String()+" is for another unit")
		}
		t.makeRoom(last)
		t.wakeAt(t.choice.RetryAt(t.choice.IsCandidate))
	}
}

// stop ends a unit of which nothing acts any more.
func (t *turn) stop(last *model.Activation, why string) {
	if last == nil {
		return // it has not started
	}
	o := &t.order
	o.Active, o.Previous, o.Quiesce, o.Target, o.LostAt, o.Cause = nil, nil, false, model.Member{}, time.Time{}, ""
	o.Last = last.Member.Name
	t.step("stop", why)
}

// awaitReturn holds a unit for the member that lost it, for failover_delay. It returns that member if it is
// back in time, and whether there is still time to wait for it. A successor that was already chosen is not held up, and who is
// blocked is not waited for.
func (t *turn) awaitReturn(last *model.Activation) (back model.Member, waits bool) {
	o := &t.order
	delay := t.rules.FailoverDelay.Std()
	if last == nil || delay == 0 || o.LostAt.IsZero() || (o.Quiesce && t.choice.Fit(o.Target)) || t.sentAway(last.Member) {
		return model.Member{}, false
	}
	until := o.LostAt.Add(delay)
	if !t.now.Before(until) || o.LostAt.After(t.now.Add(delay)) { // the clock of the former leader may have been ahead
		return model.Member{}, false
	}
	if _, undone := t.choice.Predecessor(); (undone && t.neverRan(last)) || t.diesInEveryStart(last) {
		return model.Member{}, false
	}
	if member := t.up(last.Member.Name); t.choice.Fit(member) {
		return member, false
	}
	if t.gone(last.Member) {
		t.wakeAt(until)
		t.waits = "failover_delay is for " + last.Member.Name + " to come back, " + told(until)
		if t.rules.FailoverDelay >= spec.Never {
			t.waits = last.Member.Name + " has to come back (failover_delay: never)"
		}
		return model.Member{}, true
	}
	return model.Member{}, false
}

// diesInEveryStart says whether a member was lost again before the unit came to run there. If it restarts within a finite
// failover_delay each time, waiting for it would keep the unit down for ever.
func (t *turn) diesInEveryStart(last *model.Activation) bool {
	f, failed := t.choice.Failure(last.Member.Name)
	return failed && f.Count > 1 && t.rules.FailoverDelay < spec.Never && t.neverRan(last)
}

// settling says whether a first start waits for a better candidate. Members start at about the same time, and whoever is
// quickest is not to win over who was meant to, nor to get everything.
func (t *turn) settling(choice model.Member) bool {
	o := &t.order
	if o.Epoch > 0 || o.Last != "" {
		return false
	}
	missing := t.choice.Awaited(choice, len(t.probed()) > 0) // any candidate may have data
	if t.lead != nil && len(t.lead.order.Standby) < t.lead.rules.Standbys {
		missing = append(missing, "a standby of "+t.lead.name.String())
	}
	if len(missing) == 0 {
		return false
	}
	if o.LostAt.IsZero() {
		o.LostAt = t.now
		t.step("wait", "first start, and "+strings.Join(missing, ", ")+" may still come")
	}
	until := o.LostAt.Add(t.spec.Timing.Settle.Std())
	t.wakeAt(until)
	t.waits = "first start, and " + strings.Join(missing, ", ") + " may still come, " + told(until)
	waits := t.now.Before(until) && !o.LostAt.After(t.now)
	t.settlers.put(t.index, waits)
	return waits
}
