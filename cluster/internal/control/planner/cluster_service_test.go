package planner_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// statefulSpec is one of services with data. The application synchronous replicates so, and loose does not.
var statefulSpec = mustParse(`
cluster: model
members: {a1: {}, b1: {}, c1: {}, w1: {witness: true}}
applications: {synchronous: {probe: {}}, loose: {probe: {}}}
groups:
- {name: bank, on: [[a1, b1, c1]], run: [synchronous], standby: 2}
- {name: cache, on: [[a1, b1]], run: [loose], standby: 1}
`)

// A directory has the data of one instance on one machine. It outlives processes.
type directory struct {
	database string
	log      []uint64 // the epoch of each write
}

// A prober is the part of a process that concerns services.
type prober struct {
	directories map[model.Instance]*directory
	orders      map[model.Unit]record.Order
	told        map[model.Instance]*record.Probe
	crashed     map[model.Instance]uint64 // the epoch in which each has done so last
	sync        []string                  // whom it names as synchronous
	syncNumber  uint64
}

// equip has a new process probe the directories of its machine.
func (m *cluster) equip(p *process) {
	p.prober = prober{
		directories: map[model.Instance]*directory{}, orders: map[model.Unit]record.Order{}, told: map[model.Instance]*record.Probe{},
		crashed: map[model.Instance]uint64{}, syncNumber: 1,
	}
	if was := m.latest(p.member.Name); was != nil {
		p.directories = was.directories
	}
	for _, u := range p.units.All {
		if u.Services == nil {
			continue
		}
		name := model.Instance{Unit: u.Name, App: u.Run[0]}
		if p.directories[name] == nil {
			p.directories[name] = &directory{}
		}
		p.instances[name] = &instance{Report: record.Report{Member: p.member, Instance: name, Phase: record.Idle}}
		p.say(p.instances[name])
	}
}

// withProbe completes a report.
func (p *process) withProbe(r record.Report) record.Report {
	if p.directories[r.Instance] != nil {
		r.Probe = p.probe(r)
		r.Crashed = r.Phase == record.Idle && r.Epoch != 0 && p.crashed[r.Instance] == r.Epoch
		p.told[r.Instance] = r.Probe
	}
	return r
}

func (p *process) probe(r record.Report) *record.Probe {
	d, found := p.directories[r.Instance], &record.Probe{Role: app.FoundStopped}
	if r.Phase == record.Running {
		found.Role = app.Found(r.Role.String())
	}
	if s := p.orders[r.Instance.Unit].Service; s != nil {
		found.Survey, found.Follows = s.Survey.Number, s.Runs
	}
	found.Database, found.Empty, found.HasPosition, found.Position = d.database, len(d.log) == 0, len(d.log) > 0, uint64(len(d.log))
	for i, epoch := range slices.Backward(d.log) {
		if i == len(d.log)-1 {
			found.History = fmt.Sprint(epoch)
		} else if epoch != d.log[i+1] {
			found.Forks = append(found.Forks, app.Point{History: fmt.Sprint(epoch), Position: uint64(i + 1)})
		}
	}
	if was := p.told[r.Instance]; was != nil {
		found.Peak, found.FloorEpoch, found.FloorHistory, found.Floor = was.Peak, was.FloorEpoch, was.FloorHistory, was.Floor
	}
	if found.Role == app.FoundActive {
		found.Peak = record.Peak{Epoch: r.Epoch, History: found.History, Position: found.Position}
		found.FloorEpoch, found.FloorHistory, found.Floor = r.Epoch, found.History, found.Position
		if r.Instance.App == "synchronous" {
			found.HasSync, found.Sync, found.SyncNumber = true, p.sync, p.syncNumber
		}
	}
	return found
}

func (p *process) services() (all []*instance) {
	for _, name := range slices.SortedFunc(maps.Keys(p.directories), model.Instance.Compare) {
		all = append(all, p.instances[name])
	}
	return all
}

// serve has the actives of a process begin their histories and reach their standbys, and reports the probes that have changed.
func (m *cluster) serve(p *process) {
	for _, i := range p.services() {
		if d := p.directories[i.Instance]; i.Phase == record.Running && i.Role == app.Active {
			if len(d.log) == 0 {
				d.database = fmt.Sprint(p.member)
			}
			if len(d.log) == 0 || d.log[len(d.log)-1] != i.Epoch {
				d.log = append(slices.Clone(d.log), i.Epoch)
			}
			m.replicate(p, i)
		}
		if !reflect.DeepEqual(p.probe(i.Report), p.told[i.Instance]) {
			p.say(i)
		}
	}
}

func (m *cluster) replicate(p *process, active *instance) {
	var inStep []string
	for _, other := range m.processes {
		i, s := other.instances[active.Instance], other.orders[active.Instance.Unit].Service
		if other.alive && !other.cut && !p.cut && i.Phase == record.Running && i.Role == app.Standby && s != nil && s.Runs == active.Epoch {
			*other.directories[active.Instance] = *p.directories[active.Instance]
			inStep = append(inStep, other.member.Name)
		}
	}
	if active.Instance.App == "synchronous" && !slices.Equal(inStep, p.sync) {
		p.sync = inStep
		p.syncNumber++
	}
}

// serviceActions are what happens to data: a write, a crash in place, and a directory that loses some or all of its log.
func (m *cluster) serviceActions() map[string]func(*rapid.T) {
	on := func(do func(t *rapid.T, p *process, i *instance, d *directory)) func(*rapid.T) {
		return func(t *rapid.T) {
			if p := m.process(t); p.alive && !p.paused {
				i := rapid.SampledFrom(p.services()).Draw(t, "service")
				do(t, p, i, p.directories[i.Instance])
			}
		}
	}
	crash := func(_ *rapid.T, p *process, i *instance, _ *directory) {
		if i.Role == app.Active && (i.Phase == record.Running || i.Phase == record.Starting) {
			i.Phase, i.Role, i.Err, i.spent = record.Idle, app.Standby, "crashed", i.Epoch
			p.crashed[i.Instance] = i.Epoch
		}
		p.say(i)
	}
	return map[string]func(*rapid.T){
		"crash": on(crash),
		"write": on(func(_ *rapid.T, _ *process, i *instance, d *directory) {
			if i.Phase == record.Running && i.Role == app.Active {
				d.log = append(slices.Clone(d.log), i.Epoch)
			}
		}),
		"restore": on(func(t *rapid.T, p *process, i *instance, d *directory) {
			if d.log = d.log[:rapid.IntRange(0, len(d.log)).Draw(t, "kept")]; len(d.log) == 0 {
				d.database = ""
			}
			crash(t, p, i, d)
		}),
		"maintain": func(*rapid.T) {
			m.wishes = append(m.wishes, model.Wish{ID: m.nextWish(), What: model.Maintain, At: m.now})
		},
		"force": func(t *rapid.T) { m.force(model.Unit{Group: "bank"}, m.candidate(t)) },
		"settle": func(t *rapid.T) {
			for range 4 {
				m.heartbeat()
				for _, p := range m.processes {
					m.notice(p)
					m.receive(p, 100)
					m.progress(p, func() bool { return false })
					m.hear(p, 100)
				}
				m.planNow(t)
			}
		},
	}
}

func (m *cluster) force(unit model.Unit, member string) {
	m.wishes = append(m.wishes, model.Wish{ID: m.nextWish(), What: model.Move, Unit: unit, Member: member, Force: true, At: m.now, Until: m.now.Add(modelLease * 10)})
}

// rescue forces a unit that has no active for its data back to the member that had it last.
func (m *cluster) rescue(alarms []model.Alarm) {
	for _, alarm := range alarms {
		if alarm.Name == planner.NotPromotable && !slices.ContainsFunc(m.wishes, func(w model.Wish) bool { return w.State == model.Open }) {
			m.force(alarm.Unit, m.orders[alarm.Unit].Service.Holder)
		}
	}
}

// activatesOnlyData fails if a unit that has had data is given unforced to a member which has reported none, or another database.
func (m *cluster) activatesOnlyData(t rapid.TB, before map[model.Unit]record.Order) {
	for unit, o := range m.orders {
		was := before[unit]
		if o.Active == nil || o.Epoch == was.Epoch || was.Service == nil {
			continue
		}
		forced := slices.ContainsFunc(m.wishes, func(w model.Wish) bool { return w.Force && w.Member == o.Active.Member.Name })
		for name, mark := range was.Service.Marks {
			r, _ := m.last(o.Active.Member, model.Instance{Unit: unit, App: name})
			if !forced && mark.Database != "" && (r.Probe == nil || r.Probe.Database != mark.Database) {
				t.Fatalf("%v is activated for the database %s, and has reported %v", o.Active, mark.Database, r)
			}
		}
	}
}
