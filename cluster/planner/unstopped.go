package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// The end of a lease does not unmount a disk. So after a failed stop, and after a loss in a group that requires its fence, a unit waits until
// the fence or an operator confirms the stop. Order.Stopped keeps that for the member's agent and for later leaders.

// The alarms of such units.
const (
	StopFailed    = model.AlarmStopFailed    // an instance has failed to stop, and may still hold its resources
	FenceRequired = model.AlarmFenceRequired // the active is lost, and the fence that its group requires has not succeeded
)

// retriesFirst is how long a member may retry a failed stop before it is fenced.
const retriesFirst = 10 * time.Second

// A doubt is an activation that may still hold resources, whatever becomes of its lease.
type doubt struct {
	member     model.Member
	epoch      uint64
	alarm, why string
}

// unstopped says whether a report is of a failed stop that nobody has confirmed. A member that has left has stopped everything.
func (t *turn) unstopped(r *model.Report) bool {
	return r.StopFailed && t.order.Epoch > 0 && r.Epoch > t.order.Stopped[r.Member.Name].Epoch && t.state(r.Member) != model.Left
}

// stopFailedAt says whether a process has such a stop, of whatever epoch: a later activation there waits behind it.
func (t *turn) stopFailedAt(member model.Member) bool {
	for i := range t.reports {
		if r := &t.reports[i]; t.unstopped(r) && r.Member == member {
			return true
		}
	}
	return false
}

func (t *turn) confirmed(a *model.Activation) bool {
	return a.Epoch <= t.order.Stopped[a.Member.Name].Epoch
}

// lacksFence says whether a lost activation whose lease is over still needs its fence. A later process of the member shows that the machine
// is not frozen, and the fence would hit that process.
func (t *turn) lacksFence(a *model.Activation) bool {
	if required := t.rules.FenceRequired || t.removed && a.FenceRequired; !required || t.confirmed(a) || t.ended(a) {
		return false
	}
	m, listed := t.members[a.Member]
	if !listed {
		m.SafeAt = t.unknownSafeAt
	}
	return t.gone(a.Member) && m.State != model.Left && !m.Ended && t.up(a.Member.Name) == (model.Member{}) && !m.SafeAt.IsZero() && !t.clock.Before(m.SafeAt)
}

// doubts returns one for each process at most.
func (t *turn) doubts() (all []doubt) {
	for i := range t.reports {
		if r := &t.reports[i]; t.unstopped(r) {
			all = append(all, doubt{r.Member, r.Epoch, StopFailed, fmt.Sprintf("%v has failed to stop at %s (%s)", r.Instance, r.Member.Name, model.OneLine(r.Err))})
		}
	}
	if a := cmp.Or(t.order.Active, t.order.Previous); a != nil && t.lacksFence(a) {
		all = append(all, doubt{a.Member, a.Epoch, FenceRequired, t.describe(a.Member) + ", and the group requires its fence"})
	}
	if d, is := t.doubtUnguarded(); is {
		all = append(all, d)
	}
	slices.SortFunc(all, func(a, b doubt) int {
		return cmp.Or(a.member.Compare(b.member), cmp.Compare(b.epoch, a.epoch), cmp.Compare(b.alarm, a.alarm), cmp.Compare(a.why, b.why))
	})
	return slices.CompactFunc(all, func(a, b doubt) bool { return a.member == b.member })
}

// confirmStops settles the doubts for which a fence has succeeded or an operator has vouched. A wish counts once.
func (t *turn) confirmStops() {
	before := t.order.Stopped
	for _, d := range t.doubts() {
		name := d.member.Name
		c, why := model.Confirmation{Epoch: max(d.epoch, t.order.Stopped[name].Epoch), Wish: t.order.Stopped[name].Wish}, ""
		if slices.Contains(t.members[d.member].Fenced, t.name.Group) {
			why = "the fence command has succeeded"
		} else if d.alarm == StopFailed && t.unguarded() == "" && t.members[d.member].Ended && t.onlyProcessesLeft(d.member) {
			why = "its guard has shown that nothing of it runs"
		}
		for _, w := range t.wishes.all {
			if w.What == model.ConfirmStopped && w.Member == name && w.Covers(t.name) && w.ID > before[name].Wish {
				c.Wish, why = w.ID, "an operator has confirmed it"+asker(&w)
			}
		}
		if why != "" {
			stopped := map[string]model.Confirmation{}
			maps.Copy(stopped, t.order.Stopped)
			stopped[name], t.order.Stopped = c, stopped
			t.step("count "+d.member.String()+" as stopped", why)
		}
	}
}

// onlyProcessesLeft says whether the failed stops at a member were all of commands without a hook, a probe or an address, which hold nothing once
// their processes have ended.
func (t *turn) onlyProcessesLeft(member model.Member) bool {
	return !slices.ContainsFunc(t.reports, func(r model.Report) bool {
		a := t.spec.Applications[r.Instance.App] // one with a driver has no command here
		bare := len(a.Command) > 0 && a.VIP == nil && !a.HasRoles() && a.Probe == nil && len(a.OnStart)+len(a.OnStop)+len(a.OnLost) == 0
		return r.Member == member && t.unstopped(&r) && (!bare || t.removed || t.differs(r.Definition))
	})
}

// alarmDoubts raises their alarms, and says whether one of them holds the unit. A stop that fails on a member which is cut off becomes known
// too late for that.
func (t *turn) alarmDoubts() (holds bool) {
	last := cmp.Or(t.order.Active, t.order.Previous)
	for _, d := range t.doubts() {
		t.raise(d.alarm, fmt.Sprintf("%s. Once it holds nothing there: gendac confirm-stopped %v %s", d.why, t.name, d.member.Name))
		if last != nil && last.Member == d.member {
			holds, t.held = true, d.why
		}
	}
	return holds
}

// fenceUnstopped asks for the fence of a member that is up and whose retries fail, if another could take over. For a lost one see fence.
func (t *turn) fenceUnstopped() {
	last := cmp.Or(t.order.Active, t.order.Previous)
	if len(t.rules.Fence) == 0 || last == nil || t.halted != nil || !t.stopFailedAt(last.Member) {
		return
	}
	stage := Stage{What: ToEnd, Epoch: last.Epoch, Member: last.Member}
	t.remember(stage)
	_, listed := t.members[last.Member]
	up := t.up(last.Member.Name)
	if at := t.since(stage).Add(retriesFirst); t.now.Before(at) {
		t.wakeAt(at)
	} else if listed && (up == last.Member || up == model.Member{}) && t.another(last.Member) { // it goes on when the fence has silenced the member
		t.fenced = last.Member
	} else {
		t.wakeForBackoff(t.isCandidate)
	}
}

// unstoppedFences are the fences that are wanted because of a failed stop.
func (p *Planner) unstoppedFences() (fences []Fence) {
	for i := p.fencing.from(0); i >= 0; i = p.fencing.from(i + 1) {
		u := p.units[i]
		t, f := turn{Planner: p, unit: u, order: u.order}, Fence{u.name.Group, u.fenced}
		if t.stopFailedAt(u.fenced) && !slices.Contains(fences, f) {
			fences = append(fences, f)
		}
	}
	return fences
}

// confirming says whether a ConfirmStopped is open, which reads its result from the order.
func (t *turn) confirming() bool {
	return slices.ContainsFunc(t.wishes.all, func(w model.Wish) bool { return w.What == model.ConfirmStopped && w.Covers(t.name) })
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
