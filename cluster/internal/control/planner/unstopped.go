package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// The alarms of units whose former holder is in doubt.
const (
	StopFailed    = model.AlarmStopFailed    // an instance has failed to stop, and may still hold its resources
	FenceRequired = model.AlarmFenceRequired // the active is lost, and the fence that its group requires has not succeeded
)

// stopFailedAt says whether a process has an unconfirmed failed stop, of whatever epoch: a later activation there waits behind it.
func (c *census) stopFailedAt(u *unit, o *record.Order, member model.Member) bool {
	for i := range u.reports {
		if r := &u.reports[i]; r.StopFailed && r.Member == member && vacancy.Unstopped(r, o, c.state(member)) {
			return true
		}
	}
	return false
}

// doubts gathers the activations that may hold resources whatever becomes of their leases, one for each process at most.
func (t *turn) doubts() (all []vacancy.Doubt) {
	for i := range t.reports {
		r := &t.reports[i]
		if !r.StopFailed || !vacancy.Unstopped(r, &t.order, t.state(r.Member)) {
			continue
		}
		current := !t.removed && !t.differs(r.Definition) // else the specification does not say what the instance holds
		all = append(all, vacancy.Doubt{
			Kind: vacancy.FailedStop, Epoch: r.Epoch, Process: t.process(r.Member, t.name.Group), Instance: r.Instance, Err: r.Err,
			OnlyProcesses: vacancy.EndsWithProcesses(r.Instance.App, t.spec.Applications[r.Instance.App], current, t.members[r.Member].Program),
		})
	}
	if last := t.last(); last != nil && t.choice.LacksActive() {
		h := t.formerHolder(last)
		if h.LacksFence(t.clock) {
			all = append(all, vacancy.Doubt{Kind: vacancy.FenceMissing, Epoch: h.Epoch, Process: h.Process})
		}
		if h.MayBeReleasing(t.clock) {
			all = append(all, vacancy.Doubt{Kind: vacancy.Unreleased, Epoch: h.Epoch, Process: h.Process, Until: h.SafeAt.Add(h.Release)})
		}
		abandoned := vacancy.Abandoned(t.order.Maintenance, h) && !t.mayAdopt(t.up(t.unguarded()))
		if abandoned || t.leftBehind(last) {
			d := vacancy.Doubt{Kind: vacancy.LeftActive, Epoch: h.Epoch, Process: h.Process}
			if t.adoption() == vacancy.OutOfItsView {
				d.GuardDir = t.maintenance().GuardDir.Path
			}
			all = append(all, d)
		}
	}
	return vacancy.Merge(all)
}

// confirmStops stores the confirmations of the doubts that are settled.
func (t *turn) confirmStops() {
	for _, d := range t.doubts() {
		s := vacancy.Settle(d, &t.unit.order, t.wishes.All())
		if s.Proof == vacancy.NoProof {
			continue
		}
		stopped := map[string]record.Confirmation{}
		maps.Copy(stopped, t.order.Stopped)
		s.Confirmation.Epoch = max(s.Confirmation.Epoch, stopped[d.Member.Name].Epoch) // of another process of the member
		stopped[d.Member.Name] = s.Confirmation
		t.order.Stopped = stopped
		t.step("count "+d.Member.String()+" as stopped", saySettlement(s))
	}
}

// alarmDoubts raises their alarms, and returns a wait that blocks if one of them holds the unit. A stop that fails on a member which is
// cut off becomes known too late for that.
func (t *turn) alarmDoubts() (w wait) {
	last := t.last()
	for _, d := range t.doubts() {
		until := t.wall(d.Until)
		w.check = firstAfter(t.now, w.check, until)
		alarm, why := t.sayDoubt(d, t.name, until)
		remedy := fmt.Sprintf("Once it has released its resources there: gendac confirm-stopped %v %s", t.name, d.Member.Name)
		if strings.Contains(d.Err, journal.WriteInFlight) {
			remedy = "The unit goes on when that write returns, or when " + d.Member.Name + " is restarted. Do not confirm the stop: the write could replace a successor's"
		}
		t.raise(alarm, why+". "+remedy)
		if last != nil && last.Member == d.Member {
			w = w.then(moveAwaits(why))
		}
	}
	return w
}

// unstoppedFences are the fences that are wanted because of a failed stop.
func (p *Planner) unstoppedFences() (fences []Fence) {
	for i := p.fencing.from(0); i >= 0; i = p.fencing.from(i + 1) {
		u := p.units[i]
		if f := (Fence{u.name.Group, u.fenced}); p.stopFailedAt(u, &u.order, u.fenced) && !slices.Contains(fences, f) {
			fences = append(fences, f)
		}
	}
	return fences
}

// confirmation says how far a ConfirmStopped has come. It may name a unit or a member that the specification no longer has.
func (p *Planner) confirmation(w *model.Wish) (model.WishState, model.Refusal, string) {
	done := false
	for _, u := range p.units {
		if !w.Covers(u.name) {
			continue
		}
		if u.storing {
			return model.Open, "", ""
		}
		done = done || u.order.Stopped[w.Member].Wish >= w.ID
	}
	if !done {
		return model.Refused, model.Unfit, fmt.Sprintf("%v has no failed stop at %s, and does not wait for its fence", w.Unit, w.Member)
	}
	return model.Done, "", ""
}
