package planner_test

import (
	"maps"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// laterVersions are what these specifications may change to and back: groups are renamed, removed, and have fewer copies, other
// candidates and other definitions.
var laterVersions = map[*spec.Spec]*spec.Spec{
	statefulSpec: statefulSpec,
	modelSpec: mustParse(`
cluster: model
members: {a1: {}, b1: {}, c1: {}, w1: {witness: true}}
applications: {f1: {failover: fast, restarts: 1}, f2: {failover: fast}, s1: {}, s2: {}, s3: {failover: fast}, t1: {config: {limit: 1}}}
groups:
- {name: fast, members: [b1, c1], pair: {active: [f1, f2], standby: [f1]}}
- {name: renamed, members: [b1, c1, a1], pair: {active: [s1, s2]}}
- {name: tiers, on: [[b1, c1]], run: [t1], failover_delay: 3s}
`),
	coupledSpec: mustParse(`
cluster: model
members:
  a1: {capacity: {cpu: 4}, labels: {zone: x}}
  b1: {capacity: {cpu: 4}, labels: {zone: y}}
  c1: {capacity: {cpu: 4}, labels: {zone: y}}
  w1: {witness: true}
applications: {f1: {failover: fast, config: {limit: 1}}, s1: {restarts: 1}, s2: {config: {limit: 1}}, s3: {}, s4: {restarts: 1}}
groups:
- {name: reserve, on: [[a1, b1]], copies: 1, standby: 1, standby_on: [c1], one_role: true, packed: false, run: [s1]}
- {name: pool, on: [[a1, b1, c1]], copies: 2, exclusive: true, spares: 1, run: [s2], priority: 5}
- {name: full, on: [[a1, c1]], copies: 2, run: [f1], uses: {cpu: 2}, priority: 7}
- {name: each, each_member: [s4], on: [[b1, c1]]}
`),
	gatedSpec: mustParse(`
cluster: model
members: {a1: {}, b1: {}, c1: {}, w1: {witness: true}}
move_budget: 1
max_lost: 1
applications: {f1: {failover: fast, config: {limit: 1}}, s1: {config: {limit: 1}}, s2: {}, s3: {}, s4: {failover: fast, restarts: 1}, s5: {}}
groups:
- {name: shop, on: [[b1, c1]], copies: 1, run: [f1], needs: [stock]}
- {name: stock, on: [[b1, c1], a1], run: [s1]}
- {name: whole, on: [b1, a1], copies: 2, run: [s4], start_before: [shop]}
- {name: parts, on: [c1, b1, a1], copies: 3, run: [s3]}
- {name: agent, each_member: [s5], on: [[a1, b1]], priority: 1}
`),
}

// change goes to the next version of the specification, in which an application may not run. Each process hears of it when it gets to that.
func (m *cluster) change(broken string) {
	was := m.spec
	m.follow(m.next)
	m.next, m.broken = was, broken
	for _, p := range m.processes {
		p.inbox = append(p.inbox, m.spec.Units())
	}
}

// definition is the one of a unit that a process knows.
func (p *process) definition(unit model.Unit) model.Definition {
	if u, known := p.units.Find(unit); known {
		return u.Definition
	}
	return ""
}

// takesOver says whether an application goes on by another configuration without a new start.
func takesOver(name string) bool { return name == "f1" }

// follow has everything go on by the definition that it has, unless it is told another configuration and takes that over, or it stands by
// and is to start anew.
func (p *process) follow(units *spec.Units) {
	p.units = units
	for _, name := range slices.SortedFunc(maps.Keys(p.instances), model.Instance.Compare) {
		i := p.instances[name]
		is := p.definition(name.Unit)
		if is == "" || i.Phase != record.Running && i.Phase != record.Starting {
			continue
		}
		switch {
		case i.runs == is:
		case i.runs.Starts() == is.Starts() && takesOver(name.App):
			i.runs = is
		default:
			p.renew(i)
		}
		p.say(i)
	}
}

// renew has an instance that stands by start by the present definition if the leader has said so.
func (p *process) renew(i *instance) {
	is := p.definition(i.Instance.Unit)
	if i.Role == app.Standby && i.Phase == record.Running && i.runs != is && i.renewal == (record.Renewal{Member: p.member, Definition: is}) {
		i.Phase, i.runs = record.Starting, is
	}
}

// say reports an instance, with the definition that this is about.
func (p *process) say(i *instance) {
	r := i.Report
	switch is := p.definition(r.Instance.Unit); {
	case r.Phase == record.Failed, r.Phase == record.Running && (r.Role == app.Standby || is != "" && i.runs != is):
		r.Definition = i.runs
	}
	p.outbox = append(p.outbox, p.withProbe(r))
}

// renewsOneAtATime fails if a unit that runs is stopped for a changed definition while another one of its group is on its way, or does not run.
func (m *cluster) renewsOneAtATime(t rapid.TB, steps []model.Step) {
	for _, s := range steps {
		if !strings.HasPrefix(s.What, "quiesce ") || s.Why != "its definition has changed" {
			continue
		}
		for _, u := range m.spec.Units().All {
			o := m.orders[u.Name]
			if u.Name.Group == s.Unit.Group && u.Name != s.Unit && o.Active != nil && (o.Quiesce || !m.allOf(o)) {
				t.Fatalf("%s starts anew while %s is %+v", s.Unit, u.Name, o)
			}
		}
	}
}

// keepsStandbysWarm fails if a standby is told to start anew while another of its group, which is small, has yet to do that.
func (m *cluster) keepsStandbysWarm(t rapid.TB, steps []model.Step) {
	for _, s := range steps {
		if !strings.HasPrefix(s.What, "renew standby ") {
			continue
		}
		for _, u := range m.spec.Units().All {
			o := m.orders[u.Name]
			if u.Name.Group != s.Unit.Group || u.Name == s.Unit || o.Renewal.Definition != u.Definition {
				continue
			}
			for _, name := range u.Standby {
				r, _ := m.last(o.Renewal.Member, model.Instance{Unit: u.Name, App: name})
				if !slices.Contains(o.Completed, name) && (r.Phase != record.Running || r.Definition != u.Definition) {
					t.Fatalf("%s: %s, while %s is %+v", s.Unit, s.What, u.Name, o)
				}
			}
		}
	}
}

// allOf says whether everything of an activation has reported so.
func (m *cluster) allOf(o record.Order) bool {
	return !slices.ContainsFunc(o.Active.Apps, func(name string) bool {
		r, _ := m.last(o.Active.Member, model.Instance{Unit: o.Unit, App: name})
		return !slices.Contains(o.Completed, name) && (r.Phase != record.Running || r.Role != app.Active || r.Epoch != o.Active.Epoch)
	})
}
