package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// forgetFailures drops the failures that no longer count.
func (t *turn) forgetFailures() {
	o := &t.order
	o.Failures = slices.DeleteFunc(o.Failures, func(f record.Failure) bool {
		lapse := t.choice.Lapse(f, t.madeUp(f))
		if lapse != selection.Counts {
			t.step("forget the failure of "+f.Member.String(), t.sayLapse(lapse, f))
		}
		return lapse != selection.Counts
	})
}

// madeUp is when the group will have run where it failed for selection.MaxBackoff, in a role that shows something: who failed as
// active does not make up for it by standing by. It is zero while the group does not run there.
func (t *turn) madeUp(f record.Failure) time.Time {
	o := &t.order
	if !t.settled() {
		return time.Time{}
	}
	if o.Active.Member.Name == f.Member.Name {
		return t.since(t.runs()).Add(selection.MaxBackoff)
	}
	for _, member := range o.Standby {
		if member.Name == f.Member.Name && !f.Active && t.ready(member) {
			return t.since(standsBy(member)).Add(selection.MaxBackoff)
		}
	}
	return time.Time{}
}

// recordFailures keeps member from being chosen for a while if an application of the group failed there at epoch, as active
// or as standby.
func (t *turn) recordFailures(member model.Member, epoch uint64, active bool) {
	if report, failed := t.failed(member, epoch); failed && !t.differs(report.Definition) { // else it starts by another one now
		t.avoid(record.Failure{
			Member: member, Epoch: epoch, Instance: report.Instance, Err: report.Err, Active: active, Definition: t.rules.Definition,
		}, report.Instance.String()+" failed there")
	}
}

// avoid keeps the member of a failure from being chosen for a while. A process of the past is not chosen anyway.
func (t *turn) avoid(f record.Failure, why string) {
	if t.up(f.Member.Name) != f.Member {
		return
	}
	t.order.Failures, f = selection.Count(t.order.Failures, f, t.now)
	t.step("avoid "+f.Member.String()+" for "+spec.Duration(f.Until.Sub(t.now).Round(time.Second)).String(), why)
}

// dueRetry returns the process whose back-off gives way now, because a unit of Go code could otherwise run nowhere; zero if there is none.
func (t *turn) dueRetry() (model.Member, wait) {
	o := &t.order
	if !t.rules.retries || len(o.Failures) == 0 || selection.AwaitsRoom(&t.unit.order) {
		return model.Member{}, wait{}
	}
	if _, found := t.successor(); found {
		return model.Member{}, wait{}
	}
	member, found := t.choice.NextRetry()
	if !found || (failedAt(o, o.Epoch) && t.stayIn(Stage{What: toBeRetried, Epoch: o.Epoch})) {
		return model.Member{}, wait{}
	}
	if t.clock.Sub(t.out.retryTurn) >= pacing.RetryPause {
		t.out.retryTurn = t.out.retries.Reserve(t.clock)
	}
	if t.clock.Before(t.out.retryTurn) {
		return model.Member{}, wait{check: t.wall(t.out.retryTurn)}
	}
	return member, wait{}
}

// failedAt reports whether an application of the unit has failed in an epoch.
func failedAt(o *record.Order, epoch uint64) bool {
	return slices.ContainsFunc(o.Failures, func(f record.Failure) bool { return f.Epoch == epoch && !f.Lost })
}

// recordLoss counts the loss of a process that was active and was not about to end. A process that dies each time that
// it becomes active would otherwise disturb a healthy active for ever, since each start of it is a new incarnation.
func (t *turn) recordLoss(a *record.Activation) {
	o := &t.order
	if f, failed := t.choice.Failure(a.Member.Name); failed && f.Epoch == a.Epoch {
		return // counted already
	}
	orderly := o.Active != a || o.Quiesce || t.state(a.Member) == model.Left
	if orderly || !t.gone(a.Member) || t.ended(a) {
		return
	}
	f := record.Failure{Member: a.Member, Epoch: a.Epoch, Err: "its process was lost while it was active", Active: true, Lost: true}
	o.Failures, f = selection.Count(o.Failures, f, t.now)
	what := "remember the loss of " + a.Member.String()
	if wait := selection.Backoff(f); wait > 0 {
		what = "put " + a.Member.Name + " last for " + spec.Duration(wait).String()
	}
	t.step(what, t.describe(a.Member))
}
