package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/pacing"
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
			t.probes = slices.ContainsFunc(t.contenders(), t.hasYetToTell)
			t.fenceLost(last)
			return
		}
		why = safe
		t.recordLoss(last)
	} else if o.Epoch > 0 {
		why = "start after a full stop"
	}
	t.choice.Retried = t.dueRetry()
	if t.choice.Pinned != "" {
		t.awaitPinned(last, why)
		return
	}
	if t.asked.Halted != nil {
		t.stop(last, t.say.halted())
		return
	}
	if t.awaitsProbes() {
		return
	}
	if member, waits := t.awaitReturn(last); waits {
		return
	} else if member != (model.Member{}) && t.qualifies(member, true) {
		if t.blockedByClaim(last) || t.comesLater(last) {
			return
		}
		t.activate(member, last, why+", and "+member.Name+" came back within failover_delay")
		return
	}
	next, found := t.successor()
	commandable, manual := t.awaitsCommand()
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
	case manual:
		t.waits = t.say.command(commandable)
	default:
		spare := o.Active != nil && t.rules.SpareOf != nil                       // what it had to hand over is of no use to others
		if last != nil && t.sentAway(last.Member) && (spare || !t.ended(last)) { // it will not come back, and has left nothing to hand over
			t.stop(last, t.whySentAway(last.Member)+", and nobody can take over")
		} else if last != nil && t.ended(last) && t.roomAwaited(last.Member) {
			t.stop(last, "its room at "+last.Member.String()+" is for another unit")
		}
		t.makeRoom(last)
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

// awaitReturn holds a unit for the member that lost it, for failover_delay. It returns that member if it is back in time, and whether
// there is still time to wait for it.
func (t *turn) awaitReturn(last *model.Activation) (back model.Member, waits bool) {
	o := &t.order
	if last == nil || t.rules.FailoverDelay == 0 {
		return model.Member{}, false
	}
	back, unstarted := t.up(last.Member.Name), t.neverRan(last)
	failure, _ := t.choice.Failure(last.Member.Name)
	_, undone := t.choice.Predecessor()
	called, commanded := t.choice.Called()
	delay, until := pacing.FailoverDelay(pacing.Loss{
		At: o.LostAt, Delay: t.rules.FailoverDelay, Chosen: o.Quiesce && t.choice.Fit(o.Target), SentAway: t.sentAway(last.Member),
		Commanded: commanded && called.Name != last.Member.Name && t.qualifies(called, true),
		Undone:    undone && unstarted, Repeated: failure.Count > 1 && unstarted, Fit: t.choice.Fit(back), InContact: !t.gone(last.Member),
	}, t.now)
	switch delay {
	case pacing.Resume:
		return back, false
	case pacing.Await:
		t.wakeAt(until)
		t.waits = t.say.delay(last.Member, until)
	case pacing.FailOver:
	}
	return model.Member{}, delay == pacing.Await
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
	calm, atMost := pacing.ArrivalsFor(t.rules.Rules, t.rules.Units, t.roster.LoadOf(choice).Actives > 0, t.spec.Timing.Settle.Std())
	limit := t.spec.Timing.Settle
	if quiet := t.wall(t.lastArrival).Add(calm); calm > 0 && t.now.Before(quiet) {
		missing = append(missing, "more members")
		t.wakeAt(quiet)
		limit = spec.Duration(atMost)
	}
	if len(missing) == 0 {
		return false
	}
	if o.LostAt.IsZero() {
		o.LostAt = t.now
		t.step("wait", "first start, and "+strings.Join(missing, ", ")+" may still come")
	}
	until, waits := pacing.Within(o.LostAt, limit, t.now)
	t.wakeAt(until)
	t.waits = "first start, and " + strings.Join(missing, ", ") + " may still come, " + told(until)
	t.settlers.put(t.index, waits)
	return waits
}
