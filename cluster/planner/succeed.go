package planner

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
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
		safe, ok := t.safe(last)
		if !ok {
			t.surveyLoss(false)
			t.probes = slices.ContainsFunc(t.contenders(), func(m model.Member) bool { return !t.answered(m) })
			t.fence(last)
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
		if t.waits = t.whyClaimed(last); t.waits != "" || t.comesLater(last) {
			return
		}
		t.activate(member, last, why+", and "+member.Name+" came back within failover_delay")
		return
	}
	next, found := t.successor()
	switch {
	case found && t.whyClaimed(last) != "":
		t.waits = t.whyClaimed(last)
	case found && t.passesOverUnheard(next):
		t.waits = "its successor has yet to answer the new leader"
	case found:
		if !t.comesLater(last) && !t.settling(next) {
			t.activate(next, last, why+t.command(next))
		}
	case last != nil && t.state(last.Member) == model.Left && !t.anyUp():
		t.stop(last, "the last member that could be active has left")
	case t.awaitsCommand() != "":
		t.waits = t.awaitsCommand()
		t.wakeForBackoff(t.isCandidate)
	default:
		spare := o.Active != nil && t.rules.spareOf != nil                             // what it had to hand over is of no use to others
		if last != nil && t.sentAway(last.Member) != "" && (spare || !t.ended(last)) { // it will not come back, and has left nothing to hand over
			t.stop(last, t.sentAway(last.Member)+", and nobody can take over")
		} else if last != nil && t.ended(last) && t.roomAwaited(last.Member) {
			t.stop(last, "its room at "+last.Member.String()+" is for another unit")
		}
		t.makeRoom(last)
		t.wakeForBackoff(t.isCandidate)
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

func (t *turn) anyUp() bool {
	for name := range t.candidates() {
		if t.up(name) != (model.Member{}) {
			return true
		}
	}
	return false
}

func (t *turn) isCandidate(name string) bool {
	seat, known := t.seatOf[name]
	return known && t.rules.active.of[seat] > 0
}

// safe says why nothing of an activation can act any more. If something may, it asks to be woken when that is over.
func (t *turn) safe(a *model.Activation) (why string, ok bool) {
	m, listed := t.members[a.Member]
	switch {
	case t.stopFailedAt(a.Member), t.lacksFence(a):
		t.waits = "the stop at " + t.call(a.Member) + " has yet to be confirmed"
		return "", false
	case t.ended(a):
		return t.call(a.Member) + " has stopped", true
	case listed && m.State == model.Up:
		t.waits = t.call(a.Member) + " has yet to say that it has stopped, " + told(t.deadline(ends(a)))
		return "", false
	case listed && m.State == model.Left:
		return t.describe(a.Member), true
	case listed && m.State == model.Dead && t.fast(a):
		return t.describe(a.Member) + ", and the group is fast", true
	case listed && m.Ended:
		return t.describe(a.Member) + ", and its guard has shown that nothing of it runs", true
	case listed && slices.Contains(m.Fenced, t.name.Group):
		return t.describe(a.Member) + ", and the fence command has succeeded", true
	}
	at := t.unknownSafeAt
	if listed {
		at = m.SafeAt
	}
	if at.IsZero() || t.clock.Before(at) { // by the monotonic clock: somebody may have set the other one forward
		if !at.IsZero() {
			at = t.now.Add(at.Sub(t.clock))
		}
		t.wakeAt(at)
		t.waits = t.describe(a.Member) + ": its lease may run on, " + told(at)
		return "", false
	}
	return t.describe(a.Member) + ", and its lease has run out", true
}

// fence asks for the fence of a member if the unit could go on elsewhere with it, and its lease is all that is waited for. Where a later
// process of the member is up there is no fence, since that would hit it. A new leader has yet to hear from members that are well, so silence
// counts from the election time on.
func (t *turn) fence(last *model.Activation) {
	if len(t.rules.Fence) == 0 || t.confirmed(last) || t.halted != nil || !t.gone(last.Member) || t.up(last.Member.Name) != (model.Member{}) || t.members[last.Member].SafeAt.IsZero() {
		return
	}
	if _, waits := t.awaitReturn(last); waits {
		return
	}
	if at := t.since(ends(last)).Add(t.spec.Timing.Election.Std()); t.state(last.Member) != model.Dead && t.now.Before(at) {
		t.wakeAt(at)
		return
	}
	if _, found := t.successor(); found {
		t.fenced = last.Member
	}
}

// awaitReturn holds a unit for the member that lost it, for failover_delay. It returns that member if it is
// back in time, and whether there is still time to wait for it. A successor that was already chosen is not held up, and who is
// blocked is not waited for.
func (t *turn) awaitReturn(last *model.Activation) (back model.Member, waits bool) {
	o := &t.order
	delay := t.rules.FailoverDelay.Std()
	if last == nil || delay == 0 || o.LostAt.IsZero() || (o.Quiesce && t.fit(o.Target)) || t.sentAway(last.Member) != "" {
		return model.Member{}, false
	}
	until := o.LostAt.Add(delay)
	if !t.now.Before(until) || o.LostAt.After(t.now.Add(delay)) { // the clock of the former leader may have been ahead
		return model.Member{}, false
	}
	if _, undone := t.failedTakeover(); undone || t.diesInEveryStart(last) {
		return model.Member{}, false
	}
	if member := t.up(last.Member.Name); t.fit(member) {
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
	f, failed := t.failure(last.Member.Name)
	return failed && f.Count > 1 && t.rules.FailoverDelay < spec.Never && t.neverRan(last)
}

// failedTakeover returns the former active if it can go on, and the member that was taking over from it is lost before it ran.
func (t *turn) failedTakeover() (former model.Member, failed bool) {
	a := t.order.Active
	if a == nil || a.Kind != app.Takeover || !t.gone(a.Member) || !t.neverRan(a) {
		return former, false
	}
	former = t.up(a.From)
	return former, t.fit(former)
}

// neverRan says whether an application of an activation has not come past its first start.
func (t *turn) neverRan(a *model.Activation) bool {
	return slices.ContainsFunc(t.works(t.runOf(a)), func(name string) bool {
		r, answered := t.report(a.Member, name, a.Epoch)
		return !answered || r.Phase == model.Starting && r.Err == ""
	})
}

// settling says whether a first start waits for a better candidate. Members start at about the same time, and whoever is
// quickest is not to win over who was meant to, nor to get everything.
func (t *turn) settling(choice model.Member) bool {
	o := &t.order
	if o.Epoch > 0 || o.Last != "" {
		return false
	}
	var missing []string
	for seat := range t.preferred(choice.Name) {
		if t.seats[seat].up == (model.Member{}) {
			missing = append(missing, t.seats[seat].name)
		}
	}
	if seat := t.seatOf[choice.Name]; len(missing) == 0 && t.seats[seat].load.actives > 0 { // an equal without anything to do would be better
		for _, equal := range t.rules.active.seats[t.rules.active.of[seat]-1] {
			if t.seats[equal].up == (model.Member{}) {
				missing = append(missing, t.seats[equal].name)
			}
		}
	}
	if t.rules.Placement != "" || len(t.probed()) > 0 { // the function may prefer any of them, and any may have data
		missing = slices.DeleteFunc(slices.Collect(t.candidates()), func(name string) bool { return t.up(name) != (model.Member{}) })
	}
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
