package agent

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// follow goes on by a later version of the specification: what runs here goes on, and orders that the earlier one could not explain are
// looked at again. It costs time in the units that have a place here.
func (a *agent) follow(s *store.Specification) {
	if s == nil {
		return
	}
	a.news = a.news || a.spec == nil || a.spec.Version != s.Version // an admission changes nothing that this member says of itself
	a.spec = s
	for _, name := range slices.SortedFunc(maps.Keys(a.places), model.Unit.Compare) {
		p := a.places[name]
		if _, known := s.Units.Find(name); known { // else the leader has it stopped, as it was
			a.obey(p.order)
			a.compare(p)
		}
	}
	early := a.early
	a.early = map[model.Unit]store.Order{}
	for _, name := range slices.SortedFunc(maps.Keys(early), model.Unit.Compare) {
		a.obey(early[name])
	}
	a.watchAll()
}

// explain looks up the unit of an order. One that the specification does not have is known by what it ran here, if this member is to say
// that it has stopped. Any other such order waits for the version of the specification that it comes from.
func (a *agent) explain(o store.Order) (unit spec.Unit, known bool) {
	if a.spec != nil {
		if unit, known = a.spec.Units.Find(o.Unit); known {
			return unit, true
		}
		if o.Active == nil && o.Previous != nil && o.Previous.Member == a.self {
			return spec.Unit{Name: o.Unit, Rules: &spec.Rules{Group: o.Unit.Group, Run: o.Apps()}}, true
		}
	}
	a.early[o.Unit] = o
	return unit, false
}

// equip adds the instances that a place has not had before.
func (a *agent) equip(p *place, applications []string) {
	for _, name := range applications {
		if !slices.ContainsFunc(p.apps, func(i *instance) bool { return i.name.App == name }) {
			i := &instance{name: model.Instance{Unit: p.unit.Name, App: name}, place: p, at: len(a.instances)}
			p.apps, a.instances = append(p.apps, i), append(a.instances, i)
		}
	}
}

// vacate ends the controllers of a unit whose order was erased: it has stopped, and the specification has it no more.
func (a *agent) vacate(p *place) {
	p.vacated = true
	p.shutDown(a)
	a.leavePlace(p)
}

// leavePlace forgets a place that was vacated, once its last controller has ended.
func (a *agent) leavePlace(p *place) {
	if !p.vacated || slices.ContainsFunc(p.apps, func(i *instance) bool { return i.alive }) {
		return
	}
	for _, i := range p.apps {
		a.unwatch(i)
		if i.said() {
			a.withdraw(i)
		}
		last := a.instances[len(a.instances)-1]
		a.instances[i.at], last.at = last, i.at
		a.instances = a.instances[:len(a.instances)-1]
	}
	delete(a.places, p.unit.Name)
	if !p.order.Erased { // it has come back meanwhile
		a.obey(p.order)
	}
	if _, back := a.spec.Units.Find(p.unit.Name); back {
		a.watchAll()
	}
}
