package agent

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// obey tells every application of the unit what it shall be on this member. Told the same again, it tells nothing.
func (a *agent) obey(o store.Order) {
	if a.phase != serving && a.phase != leaving {
		return
	}
	delete(a.early, o.Unit)
	p := a.place(o)
	if p == nil {
		if o.Service != nil { // a later specification may have this member probe it
			a.early[o.Unit] = o
		}
		return
	}
	if p.order = o; p.vacated || p.detached {
		return
	}
	active, previous := o.Active, o.Previous
	p.holds = active != nil && active.Member == a.self
	p.inherits = p.holds && len(active.Handover) > 0
	if p.holds && p.epoch != active.Epoch {
		p.epoch, p.term = active.Epoch, o.Term
	}
	p.awaited = active == nil && previous != nil && previous.Member == a.self
	if _, wanted := a.spec.Units.Find(o.Unit); o.Erased && !wanted {
		a.vacate(p)
		return
	}
	for _, i := range p.apps {
		a.inform(i)
		a.review(i.watch)
	}
	if a.renews(p, o.Order) {
		return
	}
	takesOver := p.holds && p.standsBy()
	if p.holds || p.awaited {
		a.equip(p, cmp.Or(active, previous).Apps)
	}
	for _, i := range p.apps {
		if !a.declines(i, o.Order) {
			a.direct(i, a.goal(i, o.Order))
		}
		a.count(i)
	}
	if takesOver { // what differs in its configuration it hears afterwards
		a.renews(p, o.Order)
	}
}

// place returns the member's place for a unit; nil if it has none and the order gives it none.
func (a *agent) place(o store.Order) *place {
	p := a.places[o.Unit]
	if p != nil || !concerns(o.Order, a.self) {
		return p
	}
	unit, known := a.explain(o)
	if !known {
		return nil
	}
	p = &place{unit: unit, defined: a.spec.Spec.Applications}
	a.places[o.Unit] = p
	a.equip(p, unit.Run)
	return p
}

// concerns says whether an order gives a member something to do, or waits for it.
func concerns(o *record.Order, member model.Member) bool {
	return o.Active != nil && o.Active.Member == member || o.Previous != nil && o.Previous.Member == member || slices.Contains(o.Standby, member)
}

// direct gives an instance its goal, and a controller if it needs one.
func (a *agent) direct(i *instance, goal appctrl.Goal) {
	switch {
	case i.told && sameGoal(i.goal, goal):
		return
	case !i.told && goal.Want == appctrl.Absent:
		hasAnswered := i.said() && i.slot.report.Epoch >= goal.Epoch
		switch {
		case i.said() && !i.place.awaited: // while somebody waits for just that report it stays
			a.withdraw(i)
		case !hasAnswered && i.place.awaited: // the activation was over before this member heard of it
			i.spent = max(i.spent, goal.Epoch)
			a.say(i, &record.Report{Member: a.self, Instance: i.name, Phase: record.Idle, Epoch: goal.Epoch})
		}
		return
	case goal.Want == appctrl.Active && goal.Epoch <= i.spent:
		return // it is reported to have ended, and another may be active by now
	case (goal.Want == appctrl.Active || goal.Want == appctrl.Standby) && i.watch != nil && i.watch.calling && i.watch.call.deposes:
		return // see deposed
	case !i.alive && a.awaitsAdvice(i):
		return
	}
	if !i.alive {
		i.alive = true
		a.living++
		rules := a.advised(i.place.defined[i.name.App])
		rules.StartTimeout = spec.Duration(a.spec.Spec.StartWithin(rules))
		a.do(spawn{i.name, rules, a.told(i.place.unit, i), i.place.unit.Phases, i.place.unit.Services != nil, a.orderOf(i)})
		a.inform(i)
	}
	if goal.Want == appctrl.Active && i.place.inherits && goal.Epoch > i.goal.Epoch {
		i.unusedHandover = goal.Epoch
	}
	i.goal, i.told, i.steps = goal, true, 0
	if goal.Want == appctrl.Active {
		i.quiet, i.quiesced = false, false
	}
	a.do(tell{i.name, goal})
}

// goal is what an order means for one instance on this member.
func (a *agent) goal(i *instance, o *record.Order) appctrl.Goal {
	wasActive := o.Previous != nil && o.Previous.Member == a.self
	switch active := o.Active; {
	case slices.Contains(o.Completed, i.name.App), !slices.Contains(i.place.unit.Run, i.name.App):
		return appctrl.Goal{Want: appctrl.Absent, Epoch: o.Epoch}
	case i.place.holds && len(active.Apps) > 0 && !slices.Contains(active.Apps, i.name.App):
		return appctrl.Goal{Want: appctrl.Absent, Epoch: o.Epoch} // it has come to the unit since, and waits for the next activation
	case i.place.holds && o.Quiesce:
		return appctrl.Goal{Want: appctrl.Quiesce, Epoch: active.Epoch, Anew: o.Target == a.self && i.place.unit.Services != nil}
	case i.place.holds:
		return appctrl.Goal{
			Want: appctrl.Active, Epoch: active.Epoch, Kind: active.Kind, From: active.From, Handover: active.HandoverOf(i.name.App),
			Term: i.place.term,
		}
	case slices.Contains(o.Standby, a.self) && slices.Contains(i.place.unit.Standby, i.name.App):
		return appctrl.Goal{Want: appctrl.Standby, Epoch: o.Epoch}
	case wasActive && (active != nil || i.place.unit.Services != nil): // a service has yet to tell its final position
		return appctrl.Goal{Want: appctrl.Quiesce, Epoch: o.Epoch}
	case wasActive && len(o.Previous.HandoverOf(i.name.App)) > 0 && !i.quiet:
		return appctrl.Goal{Want: appctrl.Quiesce, Epoch: o.Epoch} // another application could not start, so this one passes its state on
	case wasActive && !i.quiet && siblingHasFailed(i, o):
		return appctrl.Goal{Want: appctrl.Quiesce, Epoch: o.Epoch}
	default:
		return appctrl.Goal{Want: appctrl.Absent, Epoch: o.Epoch}
	}
}

// siblingHasFailed reports whether an instance of Go code has lost its activation through another application of its unit.
func siblingHasFailed(i *instance, o *record.Order) bool {
	return !i.place.defined[i.name.App].Guarded() && slices.ContainsFunc(o.Failures, func(f record.Failure) bool {
		endedActivation := f.Member == o.Previous.Member && f.Epoch == o.Previous.Epoch
		return endedActivation && f.Instance.App != "" && f.Instance != i.name
	})
}

func sameGoal(a, b appctrl.Goal) bool {
	return a.Want == b.Want && a.Epoch == b.Epoch && a.Kind == b.Kind && a.From == b.From && a.Term == b.Term &&
		slices.Equal(a.Handover, b.Handover)
}
