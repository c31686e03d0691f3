package planner

import (
	"fmt"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/spec"
)

// This file gathers the facts for package vacancy, and acts on its verdicts about leases and fences.

// formerHolder gathers the evidence of the end of an activation.
func (t *turn) formerHolder(a *record.Activation) vacancy.Holder {
	return vacancy.Holder{
		Process:       t.process(a.Member, t.name.Group),
		Epoch:         a.Epoch,
		Stopped:       t.ended(a),
		StopFailed:    t.stopFailedAt(t.unit, &t.order, a.Member),
		Confirmed:     t.confirmed(a),
		Fast:          t.fast(a),
		FenceRequired: t.rules.FenceRequired || (t.removed && a.FenceRequired),
		SeenStopped:   t.seenStopped(t.unit, a),
		Release:       t.releaseOf(t.unit, &t.order, a),
	}
}

// vacated returns why nothing of an activation can act any more, or else the wait for that.
func (t *turn) vacated(a *record.Activation) (why string, w wait) {
	v := vacancy.Judge(t.formerHolder(a), t.clock)
	until := t.wall(v.Until)
	if v.Code == vacancy.Stopping {
		until = t.deadline(ends(a))
	}
	why = t.sayVacancy(v.Code, a.Member, until)
	if v.Gone() {
		return why, wait{}
	}
	return "", wait{kind: forActive, what: why, until: t.wall(v.Until)}
}

// fenceLost asks for the fence of a lost member if the unit could go on elsewhere with it.
func (t *turn) fenceLost(last *record.Activation) wait {
	after, may := vacancy.FenceLost(t.formerHolder(last), t.spec.Timing.Election.Std())
	if !may || len(t.rules.Fence) == 0 || t.asked.Halted != nil {
		return wait{}
	}
	if _, w := t.awaitReturn(last); w.blocks() {
		return w
	}
	if at := t.since(ends(last)).Add(after); t.now.Before(at) {
		return wait{check: at}
	}
	if _, found := t.successor(); found {
		t.out.fenced = last.Member
	}
	return wait{}
}

// fenceUnstopped asks for the fence of a member whose stop keeps failing, if another could take over.
func (t *turn) fenceUnstopped() wait {
	last := t.last()
	if len(t.rules.Fence) == 0 || last == nil || t.asked.Halted != nil {
		return wait{}
	}
	h := t.formerHolder(last)
	if !h.StopFailed {
		return wait{}
	}
	stage := Stage{What: ToEnd, Epoch: last.Epoch, Member: last.Member}
	t.remember(stage)
	switch at := t.since(stage).Add(vacancy.StopRetries); {
	case t.now.Before(at):
		return wait{check: at}
	case vacancy.FenceUnstopped(h) && t.another(last.Member): // the unit goes on when the fence has silenced the member
		t.out.fenced = last.Member
	}
	return wait{}
}

// withdraw names the holder of an activation that was told to end and does not say that it has, once its time is over, if
// somebody else could act. Silence proves nothing, and the end of its lease does. It stays named until it is succeeded.
func (t *turn) withdraw() {
	o, a := &t.order, t.last()
	var stage Stage
	switch {
	case t.phase() == ending:
		stage = ends(a)
	case a != nil && o.Quiesce: // also of a lost active
		stage = t.quiesces()
	default:
		return
	}
	if !t.over(stage) {
		return
	}
	if h := t.formerHolder(a); !h.IgnoresStop() || !t.another(a.Member) {
		return
	}
	why := fmt.Sprintf("%s has not said within %v that it has stopped", t.call(a.Member), spec.Duration(t.stopWithin()))
	if f, failed := t.choice.Failure(a.Member.Name); t.up(a.Member.Name) == a.Member && (!failed || f.Epoch != a.Epoch) {
		t.avoid(record.Failure{Member: a.Member, Epoch: a.Epoch, Err: why, Active: true}, "it has not answered")
	}
	if next, found := t.instead(a.Member); found && o.Quiesce && o.Target == a.Member { // it was to start anew, and does not get the unit back
		t.quiesce(next, why)
	}
	t.out.overdue = a.Member
	t.raise(Overdue, why+": its lease is not renewed, and a successor starts when it has expired")
}
