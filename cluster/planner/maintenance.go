package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// In maintenance a service may stay active without its member, and so without a lease. The order says that before any member acts on it, and
// goes on saying it until the member has reported the opposite: taking the wish back does not end a service.

// Unguarded is the alarm that a service may still be active on a member that went away in a maintenance which is over.
const Unguarded = model.AlarmUnguarded

func (t *turn) maintenance() model.Maintenance {
	if t.order.Maintenance == nil {
		return model.Maintenance{}
	}
	return *t.order.Maintenance
}

func (t *turn) unguarded() string { return t.maintenance().Unguarded }

// holder is the name of the member that is active, or was so last.
func (t *turn) holder() string {
	if last := t.last(); last != nil {
		return last.Member.Name
	}
	return t.order.Last
}

// maintained returns the wish by which the unit is in maintenance at a member; nil if there is none. A halt comes first, and a switchover
// that has begun is finished.
func (t *turn) maintained(name string) *model.Wish {
	o := &t.order
	if len(t.maintains) == 0 || t.halted != nil || !t.isMember(name) || o.Quiesce && o.Target.Name != name && o.Active.Member.Name == name {
		return nil
	}
	for _, w := range t.maintains {
		if w.Member == "" || w.Member == name {
			return w
		}
	}
	return nil
}

// pin notes the only member that may be active, if there is such a one.
func (t *turn) pin() {
	t.pinned = t.unguarded()
	if w := t.maintained(t.holder()); w != nil {
		t.pinned, t.locked = t.holder(), cmp.Or(t.locked, w)
	}
}

func (t *turn) whyPinned() string {
	if w := t.maintained(t.pinned); w != nil {
		return t.name.String() + " is in maintenance on " + t.pinned + asker(w)
	}
	return t.name.String() + " may still be active on " + t.pinned + " since its maintenance"
}

// outlivesMembers says whether the unit has an application that can go on without its member.
func (t *turn) outlivesMembers() bool {
	return len(t.probed()) > 0 || slices.ContainsFunc(t.rules.Run, func(name string) bool { return t.spec.Applications[name].Guarded() })
}

// reviewMaintenance has the order say where the unit is in maintenance. A member stays so while it is away.
func (t *turn) reviewMaintenance() {
	o, was := &t.order, t.maintenance()
	if o.Maintenance == nil && len(t.maintains) == 0 {
		return
	}
	m, last := was, t.last()
	names := append(slices.Clone(was.Members), t.holder())
	for _, member := range o.Standby {
		names = append(names, member.Name)
	}
	m.Members = orNil(slices.Compact(slices.Sorted(slices.Values(slices.DeleteFunc(names, func(name string) bool { return t.maintained(name) == nil })))))
	if !slices.Equal(m.Members, was.Members) {
		m.Number = max(was.Number+1, uint64(max(t.now.UnixMilli(), 0))) // it differs from those of earlier maintenances, which are not kept
		t.step(fmt.Sprintf("maintain it on %v", m.Members), "so the wishes say")
	}
	switch {
	case last != nil && m.Covers(last.Member.Name) && t.outlivesMembers():
		if m.Unguarded = last.Member.Name; was.Unguarded == "" {
			t.step("keep it for "+m.Unguarded, "its services may stay active without a lease")
		}
	case m.Unguarded == "" || m.Covers(m.Unguarded):
	case last == nil || t.confirmed(last):
		m.Unguarded = ""
		t.step("keep it for "+was.Unguarded+" no more", "it has stopped")
	case o.Active != nil && t.running(last) && t.hasHeard(last.Member, m.Number):
		m.Unguarded = ""
		t.step("keep it for "+was.Unguarded+" no more", "its lease guards it again")
	}
	if o.Maintenance = &m; m.Members == nil && m.Unguarded == "" {
		o.Maintenance = nil
	}
	t.pin()
}

// hasHeard says whether all that runs at a member has carried out the maintenance of that number.
func (t *turn) hasHeard(member model.Member, number uint64) bool {
	return t.trials.assumed && !t.gone(member) || !slices.ContainsFunc(t.reports, func(r model.Report) bool {
		return r.Member == member && !r.Phase.Over() && r.Maintenance != number
	})
}

// mayAdopt says whether a process can be made active where a service may be so already. Whatever keeps the unit from there has to wait for
// that.
func (t *turn) mayAdopt(member model.Member) bool {
	_, avoided := t.avoided(member)
	return member != (model.Member{}) && !t.removed && !t.leavers[member] && !avoided && t.unable(member, t.rules.Run) == ""
}

// awaitPinned gives a unit back to the only member that may have it.
func (t *turn) awaitPinned(last *model.Activation, why string) {
	member := t.up(t.pinned)
	t.wakeForBackoff(func(name string) bool { return name == t.pinned })
	if !t.fit(member) && (t.unguarded() == "" || !t.mayAdopt(member)) {
		t.waits = t.whyPinned() + ", and " + t.pinned + " is not in contact"
		if member != (model.Member{}) {
			t.waits = t.whyPinned() + ", and " + t.unfit(member)
		}
		return
	}
	if t.awaitsProbes() {
		return
	}
	if t.waits = cmp.Or(t.unpromotable(member, true), t.whyClaimed(last)); t.waits == "" && (t.unguarded() != "" || !t.comesLater(last)) {
		t.activate(member, last, why+", and "+t.whyPinned()+t.command(member))
	}
}

// doubtUnguarded is the doubt of a unit whose maintenance is over, and whose member cannot say what has become of its services.
func (t *turn) doubtUnguarded() (doubt, bool) {
	name, last := t.unguarded(), t.last()
	if name == "" || last == nil || t.order.Maintenance.Covers(name) || !t.lacksActive() || t.confirmed(last) || t.mayAdopt(t.up(name)) {
		return doubt{}, false
	}
	return doubt{last.Member, last.Epoch, Unguarded, fmt.Sprintf("%v may still be active on %s, where it was left in maintenance", t.name, name)}, true
}

// keepsStandbyInMaintenance gives a member in maintenance its standby place back, and says whether a place is kept for one that is away.
func (t *turn) keepsStandbyInMaintenance() (kept bool) {
	for _, name := range t.maintenance().Members {
		switch member := t.up(name); {
		case t.holdsPlace(model.Member{Name: name}) || len(t.staying()) >= t.rules.Standbys:
		case t.fitStandby(member):
			if _, failed := t.failedStandby(member); !failed {
				t.fillPlace(member, "it is back in maintenance")
			}
		case member == (model.Member{}) || t.leavers[member]:
			kept = true
		}
	}
	return kept
}

// awaitsMaintenance says why a member may not stop yet, although a wish for maintenance covers the unit there; empty if it may.
func (t *turn) awaitsMaintenance(w *model.Wish) string {
	o, m := &t.order, t.maintenance()
	if o.Quiesce && (w.Member == "" || w.Member == o.Active.Member.Name) {
		return t.name.String() + " is being moved"
	}
	for _, name := range m.Members {
		if (w.Member == "" || w.Member == name) && !t.hasHeard(t.up(name), m.Number) {
			return name + " has yet to put " + t.name.String() + " into maintenance"
		}
	}
	return ""
}
