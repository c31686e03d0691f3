package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Unguarded is the alarm that a service may still be active on a member that went away in a maintenance which is over.
const Unguarded = model.AlarmUnguarded

// maintained returns the wish by which the unit is in maintenance at a member; nil if there is none. A halt comes first.
func (t *turn) maintained(name string) *model.Wish {
	if len(t.asked.Maintains) == 0 || t.asked.Halted != nil || !t.isMember(name) {
		return nil
	}
	return vacancy.Maintained(t.asked.Maintains, &t.order, name)
}

// pin notes the only member that may be active, if there is such a one.
func (t *turn) pin() {
	t.choice.Pinned, t.say.maintains = t.unguarded(), t.maintained(t.holder())
	if w := t.say.maintains; w != nil {
		t.choice.Pinned, t.asked.Locked = t.holder(), cmp.Or(t.asked.Locked, w)
	}
}

// reviewMaintenance has the order say where the unit is in maintenance. A member stays so while it is away.
func (t *turn) reviewMaintenance() {
	o, was := &t.order, t.maintenance()
	if o.Maintenance == nil && len(t.asked.Maintains) == 0 {
		return
	}
	names := append(slices.Clone(was.Members), t.holder())
	for _, member := range o.Standby {
		names = append(names, member.Name)
	}
	names = slices.DeleteFunc(names, func(name string) bool { return t.maintained(name) == nil })
	m := vacancy.WithMembers(was, names, t.now)
	if m.Number != was.Number {
		t.step(fmt.Sprintf("maintain it on %v", m.Members), "so the wishes say")
	}
	var service vacancy.Service
	var dir record.GuardDir
	if last := t.last(); last != nil {
		guarded := func(name string) bool { return t.spec.Applications[name].Guarded() }
		service = vacancy.Service{
			Member:   last.Member.Name,
			Outlives: len(t.probed()) > 0 || slices.ContainsFunc(t.rules.Run, guarded),
			Stopped:  t.confirmed(last) || (t.foundStopped(last) && !t.leftBehind(last)),
			Guarded:  o.Active != nil && t.running(last) && t.hasHeard(last.Member, m.Number),
		}
		if program := t.members[last.Member].Program; program != nil && slices.ContainsFunc(t.rules.Run, guarded) {
			dir = program.GuardDir
		}
	}
	switch vacancy.Keep(&m, service) {
	case vacancy.KeepForHolder:
		m.Unguarded = service.Member
		if was.Unguarded == "" {
			t.step("keep it for "+m.Unguarded, "its services may stay active without a lease")
		}
		if dir != (record.GuardDir{}) && dir != m.GuardDir {
			m.GuardDir = dir
			t.step("look for its commands in "+dir.Path, m.Unguarded+" keeps their guards there")
		}
	case vacancy.EndedStopped:
		m.Unguarded, m.GuardDir = "", record.GuardDir{}
		t.step("keep it for "+was.Unguarded+" no more", "it has stopped")
	case vacancy.EndedGuarded:
		m.Unguarded, m.GuardDir = "", record.GuardDir{}
		t.step("keep it for "+was.Unguarded+" no more", "its lease guards it again")
	case vacancy.Unchanged:
	}
	o.Maintenance = nil
	if len(m.Members) > 0 || m.Unguarded != "" {
		o.Maintenance = &m
	}
	t.pin()
}

// hasHeard says whether all that runs at a member has carried out the maintenance of that number.
func (t *turn) hasHeard(member model.Member, number uint64) bool {
	return (t.assumesTrials && !t.gone(member)) || vacancy.Heard(t.reports, member, number)
}

// mayAdopt says whether a process can be made active where a service may be so already. Whatever keeps the unit from there has to wait for
// that.
func (t *turn) mayAdopt(member model.Member) bool {
	_, avoided := t.choice.Avoided(member)
	_, lacks := t.lacks(member, t.rules.Run)
	stays := member != (model.Member{}) && !t.roster.Leavers[member]
	return stays && !t.removed && !avoided && !lacks
}

// awaitPinned gives a unit back to the only member that may have it.
func (t *turn) awaitPinned(last *record.Activation, why string) wait {
	if t.leftBehind(last) { // alarmDoubts says so
		return wait{kind: forActive}
	}
	member := t.up(t.choice.Pinned)
	switch {
	case member == (model.Member{}):
		return activeAwaits(t.say.pinned() + ", and " + t.choice.Pinned + " is not in contact")
	case !t.choice.Fit(member) && (t.unguarded() == "" || !t.mayAdopt(member)):
		return activeAwaits(t.say.pinned() + ", and " + t.say.unfit(selection.Active, member))
	case t.adoption() == vacancy.Undescribed:
		return activeAwaits(t.say.pinned() + ", and " + member.Name + " has yet to say where it looks for its commands")
	}
	if w := t.awaitProbes(); w.blocks() {
		return w
	}
	if !t.qualifies(member, true) {
		return activeAwaits(t.say.unpromotable(member, true))
	}
	w := t.awaitClaim(last)
	if !w.blocks() && t.unguarded() == "" {
		w = t.awaitNeeds(last)
	}
	if w.blocks() {
		return w
	}
	return t.activate(member, last, why+", and "+t.say.pinned()+t.command(member))
}

// keepsStandbyInMaintenance gives a member in maintenance its standby place back, and says whether a place is kept for one that is away.
func (t *turn) keepsStandbyInMaintenance() (kept bool) {
	for _, name := range t.maintenance().Members {
		switch member := t.up(name); {
		case t.choice.Holds(name) || t.choice.Vacancies() <= 0:
		case t.choice.FitStandby(member):
			if _, failed := t.failedStandby(member); !failed {
				t.fillPlace(member, "it is back in maintenance")
			}
		case member == (model.Member{}) || t.roster.Leavers[member]:
			kept = true
		}
	}
	return kept
}

// awaitsMaintenance says whether a member may not stop yet, although a wish for maintenance covers the unit there.
func (t *turn) awaitsMaintenance(w *model.Wish) (waits bool, why string) {
	o, m := &t.order, t.maintenance()
	if o.Quiesce && (w.Member == "" || w.Member == o.Active.Member.Name) {
		return true, t.name.String() + " is being moved"
	}
	for _, name := range m.Members {
		if w.Member != "" && w.Member != name {
			continue
		}
		if !t.hasHeard(t.up(name), m.Number) {
			return true, name + " has yet to put " + t.name.String() + " into maintenance"
		}
		// A silent member runs its services until its lease ends, and would stop them if the operator restarted it now.
		for _, r := range t.reports {
			if r.Member.Name == name && t.mayAnswer(r.Member) && !t.hasHeard(r.Member, m.Number) {
				return true, name + " is not in contact, and has yet to put " + t.name.String() + " into maintenance"
			}
		}
	}
	return false, ""
}
