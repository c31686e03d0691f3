package agent

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/spec"
)

// A place keeps the definition of its unit by which its controllers were started, as long as there are any. When an order has it start
// anything after that has changed, those controllers end first. So an active goes on by a former definition until it gets another
// activation. What stands by goes on until the leader has it start anew; and if it takes over before that, it does so as it is, because
// that is quicker. Where only the configuration differs, the controllers are told that, and stay. They also stay for settings that a
// service reloads, which its probes carry.

// renews has a place go on by the present definition of its unit, and says whether it waits for what runs by the former one.
func (a *agent) renews(p *place, o *record.Order) bool {
	if p.renewing {
		return true
	}
	unit, known := a.spec.Units.Find(o.Unit)
	if !known || unit.Rules == p.unit.Rules {
		return false
	}
	if unit.Definition != p.unit.Definition && p.standsBy() && !a.isRenewed(p, o, unit) {
		return false
	}
	if a.startsAs(p, unit) || !p.lives() {
		a.redefine(p, unit)
		return false
	}
	if p.renewing = a.starts(p, o); p.renewing {
		p.shutDown(a)
	}
	return p.renewing
}

// isRenewed says whether what stands by here is to start by the present definition of its unit: the leader says so, or it is to be active
// with an application that it has never heard of, or without the address that it would take.
func (a *agent) isRenewed(p *place, o *record.Order, unit spec.Unit) bool {
	if p.holds {
		return slices.ContainsFunc(o.Active.Apps, func(name string) bool { return !p.matches(o.Active, name) })
	}
	return o.Renewal == record.Renewal{Member: a.self, Definition: unit.Definition}
}

// standsBy says whether the instances of a place stand by, or are about to.
func (p *place) standsBy() bool {
	stands := false
	for _, i := range p.apps {
		if i.alive && i.told && i.goal.Want == appctrl.Standby {
			if i.quiet {
				return false
			}
			stands = true
		}
	}
	return stands
}

// redefine gives a place the definition that its unit has now, and tells its instances their configuration, if that differs.
func (a *agent) redefine(p *place, unit spec.Unit) {
	for _, i := range p.apps {
		if told := a.told(unit, i); i.alive && slices.Contains(unit.Run, i.name.App) && told != a.told(p.unit, i) {
			i.refuses = false
			a.do(configure{i.name, told})
		}
	}
	p.unit, p.defined = unit, a.spec.Spec.Applications
	a.equip(p, unit.Run)
	for _, i := range p.apps {
		a.awaitAnswer(i)
	}
	a.compare(p) // an instance whose configuration is unchanged does not report again
}

// awaitAnswer keeps the number of instances that were told another configuration while they ran, and have yet to say what comes of that.
func (a *agent) awaitAnswer(i *instance) {
	r := i.slot.report
	asked := i.alive && r != nil && r.Phase == record.Running && !i.refuses && i.has != a.told(i.place.unit, i)
	if asked == i.asked {
		return
	}
	if i.asked = asked; asked {
		a.asked++
	} else {
		a.asked--
	}
}

// told is what a unit says to one of its instances on this member.
func (a *agent) told(unit spec.Unit, i *instance) app.Config {
	return app.Config(unit.ConfigOf(i.name.App, a.self.Name))
}

// lives says whether any instance of a place has a controller.
func (p *place) lives() bool {
	return slices.ContainsFunc(p.apps, func(i *instance) bool { return i.alive })
}

func (p *place) shutDown(a *agent) {
	for _, i := range p.apps {
		if i.alive {
			a.do(shutDown{i.name})
		}
	}
}

// starts says whether an order has this member start anything for a unit that it does not do already.
func (a *agent) starts(p *place, o *record.Order) bool {
	if !p.holds {
		return slices.Contains(o.Standby, a.self)
	}
	return !o.Quiesce && !slices.ContainsFunc(p.apps, func(i *instance) bool {
		return i.told && i.goal.Want == appctrl.Active && i.goal.Epoch == o.Active.Epoch
	})
}

// renewed goes on with the latest order once everything has ended that ran by a former definition.
func (a *agent) renewed(p *place) {
	if !p.renewing || p.lives() {
		return
	}
	p.renewing = false
	if a.phase != serving && a.phase != leaving {
		return
	}
	if p.awaited { // no controller has heard of the activation that somebody waits to see ended
		for _, i := range p.apps {
			a.report(i, record.Report{Instance: i.name, Phase: record.Idle, Role: app.Standby, Epoch: p.order.Epoch}, time.Time{})
		}
	}
	a.obey(p.order)
}

// define completes what an instance said with the definition that it is about.
func (a *agent) define(i *instance, r *record.Report) {
	r.Definition = ""
	told := a.told(i.place.unit, i)
	if i.has == told {
		i.runs = i.place.unit.Definition
	}
	unit, known := a.spec.Units.Find(i.name.Unit)
	switch {
	case r.Phase == record.Failed:
		r.Definition = i.place.unit.Definition
	case r.Phase != record.Running:
	case r.Role == app.Standby:
		r.Definition = i.runs
	case known && unit.Definition != i.runs && (i.has == told || i.refuses): // else it has yet to answer
		r.Definition = i.runs
	}
}

// compare says again of the instances of a place by which definition they run, if a later specification changes that.
func (a *agent) compare(p *place) {
	for _, i := range p.apps {
		r := i.slot.report
		if r == nil || r.Phase != record.Running || !i.alive {
			continue
		}
		changed := *r
		if a.define(i, &changed); changed.Definition != r.Definition {
			a.say(i, &changed)
		}
	}
}
