package planner

import (
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The reasons of an activation that has no predecessor.
const (
	firstStart     = "first start"
	startAfterStop = "start after a full stop"
)

// succeed gives a unit that nobody holds to the next member, as soon as that is safe and the specification wants it.
func (t *turn) succeed() wait {
	t.inheritMember()
	last, why := t.last(), firstStart
	if last != nil {
		safe, w := t.vacated(last)
		if w.blocks() {
			t.surveyLoss(false)
			w = w.then(t.fenceLost(last))
			if slices.ContainsFunc(t.contenders(), t.hasYetToTell) {
				w.kind = forProbe
			}
			return w
		}
		why = safe
		t.recordLoss(last)
	} else if t.order.Epoch > 0 {
		why = startAfterStop
	}
	retried, w := t.dueRetry()
	t.choice.Retried = retried
	w = w.then(t.chooseActive(last, why))
	t.choice.Retried = model.Member{}
	return w
}

// chooseActive activates the next member after last, of which nothing acts any more. why says how that is known.
func (t *turn) chooseActive(last *record.Activation, why string) wait {
	if t.choice.Pinned != "" {
		return t.awaitPinned(last, why)
	}
	if t.asked.Halted != nil {
		return t.stop(last, t.say.halted())
	}
	if w := t.awaitProbes(); w.blocks() {
		return w
	}
	next, delay := t.awaitReturn(last)
	if delay.blocks() {
		return delay
	}
	isBack := next != (model.Member{}) && t.qualifies(next, true)
	if !isBack {
		var found bool
		if next, found = t.successor(); !found {
			return t.withoutSuccessor(last)
		}
	}
	if w := t.awaitClaim(last); w.blocks() {
		return w
	}
	if !isBack && t.passesOverUnheard(next) {
		return activeAwaits("its successor has yet to answer the new leader")
	}
	if w := t.awaitNeeds(last); w.blocks() {
		return w
	}
	if isBack {
		return t.activate(next, last, why+", and "+next.Name+" came back within failover_delay")
	}
	if w := t.awaitBetter(next); w.blocks() {
		return w
	}
	if w := t.awaitRivals(selection.Active, next); w.blocks() {
		return w
	}
	return t.activate(next, last, why+t.command(next))
}

// withoutSuccessor stops a unit that no member can take, if its last activation is of no more use, and has room made for it.
func (t *turn) withoutSuccessor(last *record.Activation) wait {
	isSpare := t.phase() == lost && t.rules.SpareOf != nil // what it had to hand over is of no use to others
	switch to, manual := t.awaitsCommand(); {
	case last != nil && t.state(last.Member) == model.Left && !t.choice.AnyUp():
		return t.stop(last, "the last member that could be active has left")
	case manual:
		return activeAwaits(t.say.command(to))
	case last == nil:
	case t.sentAway(last.Member) && (isSpare || !t.ended(last)): // it will not come back, and has left nothing to hand over
		t.stop(last, t.whySentAway(last.Member)+", and nobody can take over")
	case t.ended(last) && t.roomAwaited(last.Member):
		t.stop(last, "its room at "+last.Member.String()+" is for another unit")
	}
	return t.makeRoom(last)
}

// stop ends a unit of which nothing acts any more, and keeps its handover for the next start.
func (t *turn) stop(last *record.Activation, why string) wait {
	if last == nil {
		return wait{} // it has not started
	}
	kept := record.Kept{Handover: t.handover(last)}
	if t.hasLost(last) {
		kept.Loss = handoverLoss(t.copies.progress, last, t.spec.Applications, t.wishes.All())
	}
	becomeVacant(&t.order, last.Member.Name)
	if hasContent := kept.Handover != nil || kept.Loss.Wish != 0; hasContent && !t.removed {
		t.order.Kept = &kept
	}
	t.step("stop", why)
	return acted
}

// awaitReturn holds a unit for the member that lost it, for failover_delay. It returns that member if it is back in time.
func (t *turn) awaitReturn(last *record.Activation) (back model.Member, w wait) {
	o := &t.order
	if last == nil || t.rules.FailoverDelay == 0 {
		return model.Member{}, w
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
		return back, w
	case pacing.Await:
		w = wait{kind: forActive, what: t.say.delay(last.Member, until), until: until}
	case pacing.FailOver:
	}
	return model.Member{}, w
}

// awaitBetter has a first start wait for a better candidate. Members start at about the same time, and whoever is
// quickest is not to win over who was meant to, nor to get everything.
func (t *turn) awaitBetter(choice model.Member) (w wait) {
	o := &t.order
	if o.Epoch > 0 || o.Last != "" {
		return w
	}
	missing := t.choice.Awaited(choice, len(t.probed()) > 0) // any candidate may have data
	if t.lead != nil && len(t.lead.order.Standby) < t.lead.rules.Standbys {
		missing = append(missing, "a standby of "+t.lead.name.String())
	}
	calm, atMost := pacing.ArrivalsFor(t.rules.Rules, t.rules.Units, t.roster.LoadOf(choice).Actives > 0, t.spec.Timing.Settle.Std())
	limit := t.spec.Timing.Settle
	if quiet := t.wall(t.lastArrival).Add(calm); calm > 0 && t.now.Before(quiet) {
		missing = append(missing, "more members")
		w.check = quiet
		limit = spec.Duration(atMost)
	}
	if len(missing) == 0 {
		return w
	}
	why := "first start, and " + strings.Join(missing, ", ") + " may still come"
	since, isNew := delayFirstStart(o, t.now)
	if isNew {
		t.step("wait", why)
	}
	until, waits := pacing.Within(since, limit, t.now)
	if !waits {
		return wait{}
	}
	t.out.settler = true
	return w.then(wait{kind: forActive, what: why + ", " + told(until), until: until})
}
