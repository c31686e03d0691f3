package planner_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	modelLease      = time.Second
	modelStartAfter = 1300 * time.Millisecond
)

var modelSpec = mustParse(`
cluster: model
members: {a1: {}, b1: {}, c1: {}, w1: {witness: true}}
applications: {f1: {failover: fast}, f2: {failover: fast}, s1: {}, s2: {}, s3: {failover: fast}, t1: {}, u1: {}, j1: {restart: transient}, j2: {restart: temporary}, m1: {}, e1: {}}
groups:
- {name: fast, members: [a1, b1], pair: {active: [f1, f2], standby: [f1]}}
- {name: safe, members: [b1, c1, a1], pair: {active: [s1, s2]}, max_lag: 2s}
- {name: sparse, members: [c1, b1, a1], pair: {active: [s3]}, packed: false, max_lag: 2s}
- {name: tiers, on: [a1, [b1, c1]], run: [t1], failover_delay: 3s, return_after: 4s}
- {name: beside, at_standby: safe, run: [u1]}
- {name: job, on: [b1, a1], run: [j1, j2], standby: 1}
- {name: byhand, on: [b1, a1], run: [m1], standby: 1, failover: manual, fence: [/bin/off]}
- {name: even, copies: 3, run: [e1], standby: 1, rebalance_after: 2s}
modes: {night: [safe, sparse], none: []}
`)

// coupledSpec is one in which units take each other's places: few members stand by for many, and members can be full.
var coupledSpec = mustParse(`
cluster: model
members:
  a1: {capacity: {cpu: 4}, labels: {zone: x}}
  b1: {capacity: {cpu: 4}, labels: {zone: y}}
  c1: {capacity: {cpu: 4}, labels: {zone: y}}
  w1: {witness: true}
applications: {f1: {failover: fast}, s1: {}, s2: {}, s3: {}, s4: {}, s5: {}, s6: {}}
groups:
- {name: reserve, on: [[a1, b1]], copies: 2, standby: 1, standby_on: [c1], one_role: true, packed: false, run: [s1]}
- {name: pool, on: [[a1, b1, c1]], copies: 2, exclusive: true, spares: 1, run: [s2], priority: 5}
- {name: full, on: [[a1, b1, c1]], copies: 4, run: [f1], uses: {cpu: 2}, priority: 7, preempt: true}
- {name: low, on: [[a1, b1, c1]], copies: 2, run: [s4], uses: {cpu: 2}, priority: 2, preempt: true}
- {name: packed, on: [[a1, b1]], copies: 2, standby: 1, standby_on: [c1], run: [s3]}
- {name: zoned, copies: 3, spread: zone, rebalance_after: 2s, run: [s5]}
- {name: waits, on: [a1, b1], failover_delay: never, run: [s3]}
- {name: each, each_member: [s4], on: [[a1, b1]]}
- {name: idle, at_spares: pool, run: [s5]}
- {name: own, placement: own, copies: 3, standby: 1, spares: {min: 0, max: 1}, run: [s6]}
modes: {night: [full, each], none: []}
`)

// gatedSpec is one in which units wait for each other.
var gatedSpec = mustParse(`
cluster: model
members: {a1: {}, b1: {}, c1: {}, w1: {witness: true}}
move_budget: 1
max_lost: 1
applications: {f1: {failover: fast}, s1: {}, s2: {}, s3: {}, s4: {failover: fast}, s5: {}}
groups:
- {name: shop, on: [a1, [b1, c1]], copies: 2, run: [f1], needs: [stock]}
- {name: stock, on: [[b1, c1], a1], run: [s1], needs: [records]}
- {name: records, on: [[a1, b1, c1]], run: [s2], standby: 1, replace_after: 20s}
- {name: part, on: [c1, b1, a1], copies: 2, run: [s3], needs: [whole/same]}
- {name: whole, on: [b1, a1], copies: 2, run: [s4], start_before: [shop]}
- {name: agent, each_member: [s5], needs: [proxy/same], priority: 1}
- {name: proxy, each_member: [s5]}
`)

func mustParse(text string) *spec.Spec {
	s, err := spec.Parse([]byte(text))
	if err != nil {
		panic(err)
	}
	return s
}

// An instance is what a member runs of one application: the promises of its controller, and nothing else of it.
type instance struct {
	record.Report
	term    uint64 // the lease term it is active under
	spent   uint64 // no activation under this or a lower epoch
	runs    model.Definition
	renewal record.Renewal // of the latest order
	want    record.Report  // the latest goal, which outlasts a stop that is under way
}

// A process is one incarnation of a member.
type process struct {
	prober
	member        model.Member
	program       *record.Program
	alive, paused bool
	cut           bool          // nothing gets through, either way
	deaf          bool          // it ignores orders, and takes leases all the same
	term          uint64        // of its lease
	until         time.Duration // and its end
	inbox         []any         // planner.Order or a grant, in the order sent
	outbox        []record.Report
	instances     map[model.Instance]*instance
	units         *spec.Units // of the specification that it knows

	lastGrant time.Duration     // leader's knowledge: when it last extended the lease,
	state     model.MemberState // and what it takes the process for
	unlisted  bool              // and that it does not know it
	since     time.Duration     // and since when it has been in contact with it
}

// A grant extends a lease until a time that counts from when it was sent.
type grant struct{ until time.Duration }

// A cluster is a leader that plans and members that obey when they get to it: late, not at all, or after a pause. The leader
// is told the truth, also late: SafeAt is the last grant and start_after, and a process counts as dead only when it is,
// except after misjudge, which a safe group has to survive.
type cluster struct {
	world
	clock     time.Duration
	processes []*process
	failing   bool // applications may fail
	withdrawn []model.Member
	misjudged bool // a living process was taken for dead, as a closed connection can make believe
	next      *spec.Spec
	broken    string // an application that does not run by its present definition, as long as anything may fail
}

func newCluster(s *spec.Spec) *cluster {
	return &cluster{world: world{spec: s, now: start, orders: map[model.Unit]record.Order{}}, failing: true, next: laterVersions[s]}
}

// latest returns the newest incarnation of a member, nil when there was none.
func (m *cluster) latest(name string) *process {
	for _, p := range slices.Backward(m.processes) {
		if p.member.Name == name {
			return p
		}
	}
	return nil
}

func (m *cluster) boot(name string) {
	was := m.latest(name)
	if was != nil && was.alive {
		return
	}
	p := &process{member: model.Member{Name: name, Incarnation: uint64(len(m.processes) + 1)}, alive: true, state: model.Up, since: m.clock, instances: map[model.Instance]*instance{}, units: m.spec.Units()}
	if m.failing && len(m.processes)%4 == 3 { // an old program, which lacks one application
		apps := app.Registry{}
		for application := range m.spec.Applications {
			apps[application] = nil
		}
		delete(apps, slices.Min(slices.Collect(maps.Keys(apps))))
		p.program = record.NewProgram(apps, false)
	}
	for _, order := range slices.SortedFunc(maps.Keys(m.orders), model.Unit.Compare) {
		p.inbox = append(p.inbox, m.orders[order])
	}
	m.equip(p)
	m.processes = append(m.processes, p)
}

func (m *cluster) pass(d time.Duration) {
	m.clock += d
	m.now = start.Add(m.clock)
}

// skip lets time pass in which nothing happens but heartbeats.
func (m *cluster) skip(d time.Duration) {
	m.pass(d)
	for _, p := range m.processes {
		p.until, p.lastGrant = p.until+d, p.lastGrant+d
		for i, msg := range p.inbox {
			if g, ok := msg.(grant); ok {
				p.inbox[i] = grant{g.until + d}
			}
		}
	}
}

// heartbeat extends the lease of every process that the leader takes to be up.
func (m *cluster) heartbeat() {
	for _, p := range m.processes {
		if p.state == model.Up && p.alive && !slices.Contains(m.withdrawn, p.member) {
			p.lastGrant = m.clock
			p.inbox = append(p.inbox, grant{m.clock + modelLease})
		}
	}
}

// notice lets the leader see how one process is.
func (m *cluster) notice(p *process) {
	was := p.state
	defer func() {
		if p.state == model.Up && was != model.Up {
			p.since = m.clock
		}
	}()
	switch {
	case p.unlisted || p.state == model.Left || p.state == model.Dead:
	case !p.alive:
		p.state = model.Dead
	case p.paused || p.cut || slices.Contains(m.withdrawn, p.member) && m.clock >= p.until:
		p.state = model.Suspect
	default:
		p.state = model.Up
	}
}

// receive lets a process handle the next n messages, and report.
func (m *cluster) receive(p *process, n int) {
	if !p.alive || p.paused || p.cut {
		return
	}
	for ; n > 0 && len(p.inbox) > 0; n-- {
		msg := p.inbox[0]
		p.inbox = p.inbox[1:]
		switch msg := msg.(type) {
		case grant:
			if msg.until > p.until && msg.until > m.clock {
				if m.clock >= p.until {
					p.term++
				}
				p.until = msg.until
			}
		case *spec.Units:
			p.follow(msg)
		case record.Order:
			if !p.deaf {
				m.apply(p, msg)
			}
		}
	}
}

func (m *cluster) hear(p *process, n int) {
	if p.cut {
		return
	}
	for ; n > 0 && len(p.outbox) > 0; n-- {
		m.report(p.outbox[0])
		p.outbox = p.outbox[1:]
	}
}

func (p *process) holds(now time.Duration, term uint64) bool {
	return term != 0 && p.term == term && now < p.until
}

// apply hands each instance of the order's group its goal.
func (m *cluster) apply(p *process, o record.Order) {
	p.orders[o.Unit] = o
	all := m.units()
	u := all[slices.IndexFunc(all, func(u spec.Unit) bool { return u.Name == o.Unit })]
	for _, want := range obedient(u, o, p.member, []byte("h")) {
		i := p.instances[want.Instance]
		if i == nil {
			i = &instance{Report: record.Report{Member: p.member, Instance: want.Instance, Phase: record.Idle}}
			p.instances[want.Instance] = i
		}
		want.Definition = cmp.Or(p.definition(u.Name), u.Definition)
		m.goal(p, i, want)
		i.renewal, i.want = o.Renewal, want
		p.renew(i)
		p.say(i)
	}
}

func (m *cluster) goal(p *process, i *instance, want record.Report) {
	active := i.Role == app.Active && (i.Phase == record.Starting || i.Phase == record.Running)
	if stays := active && want.Phase == record.Running && want.Role == app.Active && want.Epoch == i.Epoch; i.Role == app.Active && !stays {
		i.spent = max(i.spent, i.Epoch)
	}
	if i.Phase == record.Completed && want.Epoch <= i.Epoch {
		return
	} else if i.Phase == record.Completed {
		i.Phase, i.Role = record.Idle, app.Standby
	}
	switch {
	case want.Phase == record.Running && want.Role == app.Active:
		switch {
		case active && i.Epoch == want.Epoch, want.Epoch <= i.spent:
		case !p.holds(m.clock, p.term):
			i.spent = want.Epoch
			*i = instance{Report: record.Report{Member: i.Member, Instance: i.Instance, Phase: record.Idle, Epoch: want.Epoch, Err: "lease lost"}, spent: i.spent}
		default:
			if i.Phase != record.Running || i.Role != app.Standby { // else it takes over as it is
				i.runs = want.Definition
			}
			i.Phase, i.Role, i.Epoch, i.term, i.Handover = record.Starting, app.Active, want.Epoch, p.term, nil
		}
	case want.Phase == record.Quiesced && active:
		i.Phase, i.Handover = record.Quiescing, nil
	case want.Phase == record.Quiesced:
		i.Epoch = want.Epoch
	case want.Phase == record.Running && active, want.Phase == record.Idle && active:
		i.Phase = record.Stopping
	case want.Phase == record.Running && (i.Phase != record.Running || i.Role != app.Standby):
		i.Phase, i.Role, i.Epoch, i.Handover, i.runs = record.Starting, app.Standby, want.Epoch, nil, want.Definition
	case want.Phase == record.Idle && i.Phase != record.Stopping && i.Phase != record.Quiescing:
		i.Phase, i.Role, i.Epoch, i.Handover = record.Idle, app.Standby, want.Epoch, nil
	}
}

// progress lets every instance of a process finish what it is at; one for which fails returns true fails instead.
func (m *cluster) progress(p *process, fails func() bool) {
	if !p.alive || p.paused {
		return
	}
	for _, name := range slices.SortedFunc(maps.Keys(p.instances), model.Instance.Compare) {
		i := p.instances[name]
		was := i.Phase
		switch {
		case i.Role == app.Active && (i.Phase == record.Starting || i.Phase == record.Running) && !p.holds(m.clock, i.term):
			i.Phase, i.Err, i.spent = record.Stopping, "lease lost", max(i.spent, i.Epoch)
		case i.Phase == record.Stopping:
			i.Phase, i.Role = record.Idle, app.Standby
		case i.Phase == record.Quiescing:
			i.Phase, i.Handover = record.Quiesced, []byte("h")
		case i.Phase == record.Starting, i.Phase == record.Running:
			i.Phase = record.Running
			if m.failing && (fails() || i.Instance.App == m.broken && i.runs == p.definition(i.Instance.Unit)) {
				i.Phase, i.Err = record.Failed, "broke"
				if i.Role == app.Active {
					i.spent = max(i.spent, i.Epoch)
				}
				if i.Role == app.Active && m.spec.Applications[name.App].Restart != spec.Permanent {
					i.Phase, i.Err = record.Completed, ""
				}
			}
		}
		behind := i.Lag
		if i.Lag = 0; m.failing && i.Phase == record.Running && i.Role == app.Standby { // it keeps up once nothing fails any more
			i.Lag = m.clock / time.Second % 3 * 2 * time.Second
		}
		if i.Phase != was || i.Lag != behind {
			p.say(i)
		}
		if was == record.Stopping || was == record.Quiescing {
			i.want.Definition = cmp.Or(p.definition(name.Unit), i.want.Definition)
			m.goal(p, i, i.want)
			p.say(i)
		}
	}
	m.serve(p)
}

// planNow plans with what the leader knows, and sends the orders to everyone.
func (m *cluster) planNow(t rapid.TB) planner.Whole {
	m.members = nil
	for _, p := range m.processes {
		if p.unlisted {
			continue
		}
		m.members = append(m.members, planner.MemberFacts{
			Member: p.member, State: p.state, SafeAt: start.Add(p.lastGrant + modelStartAfter), Since: start.Add(p.since), Program: p.program,
		})
	}
	before := maps.Clone(m.orders)
	plan := m.plan(t)
	m.completedStays(t, before)
	m.activatesOnlyData(t, before)
	m.renewsOneAtATime(t, plan.Steps)
	m.keepsStandbysWarm(t, plan.Steps)
	m.withdrawn = plan.Withdraw
	if len(plan.Steps) > 0 {
		m.broadcast(before)
	}
	return plan
}

// completedStays fails if a unit that had completed is to run again, and nobody has asked for that.
func (m *cluster) completedStays(t rapid.TB, before map[model.Unit]record.Order) {
	for _, u := range m.spec.Units().All {
		was, now := before[u.Name], m.orders[u.Name]
		if len(was.Completed) == len(u.Run) && len(now.Completed) < len(u.Run) && now.Wish <= was.Wish {
			t.Fatalf("%s had completed, and is %+v", u.Name, now)
		}
	}
}

// newLeader forgets what the old leader knew: nobody has reported, whoever is silent is waited for from now on, and those
// that were gone are not known at all. Members report to it from the beginning.
func (m *cluster) newLeader() {
	m.reports, m.stages, m.withdrawn, m.steady = nil, nil, nil, nil
	m.unknownSafeAt = m.now.Add(modelStartAfter)
	for _, p := range m.processes {
		p.unlisted = p.unlisted || p.state != model.Up
		p.lastGrant, p.since, p.outbox = m.clock, m.clock, nil
		for _, name := range slices.SortedFunc(maps.Keys(p.instances), model.Instance.Compare) {
			p.say(p.instances[name])
		}
	}
}

func (m *cluster) broadcast(before map[model.Unit]record.Order) {
	for _, u := range m.units() {
		if fmt.Sprintf("%+v", before[u.Name]) == fmt.Sprintf("%+v", m.orders[u.Name]) {
			continue
		}
		o := m.orders[u.Name]
		o.Unit = u.Name // it may have been erased
		for _, p := range m.processes {
			p.inbox = append(p.inbox, o)
		}
	}
}
