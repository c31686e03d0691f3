package gendactest

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/agent"
	"github.com/gendac/gendac/cluster/leader"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
	"github.com/gendac/gendac/gdict"
)

// A Member is one process of the cluster, from its start to its end. It is put together as package node does it, without sockets.
type Member struct {
	run       *run
	started   uint64 // its number, which never changes
	self      genleader.Member
	system    *actor.ActorSystem
	port      *process.Port
	own       *store.Specification
	dict      *gdict.Dict
	records   *store.Cache
	names     *global.Names
	closed    func() // ends the names
	routers   active.Routers
	group     *genleader.Group
	tree      *actor.PID
	leaderPID atomic.Pointer[actor.PID]
	agentPID  atomic.Pointer[actor.PID]
	agentDone chan struct{}
	receiving sync.Mutex // what arrives is taken one after the other

	gone    bool // for the network, guarded by it
	dead    atomic.Bool
	paused  atomic.Bool
	slow    atomic.Int32 // how many faults slow it down
	leaving atomic.Bool  // in order
	ended   chan struct{}
}

func byName(a, b *Member) int { return strings.Compare(a.self.Name, b.self.Name) }

// Name returns the name of the member.
func (m *Member) Name() string { return m.self.Name }

// Dict returns the dictionary of the cluster as this member has it.
func (m *Member) Dict() *gdict.Dict { return m.dict }

// Active returns the way to the active instance of a unit, as Node.Active does.
func (m *Member) Active(name string) (*active.Target, error) {
	s := m.own
	if latest := m.records.Specification(); latest != nil {
		s = latest
	}
	instance, err := s.Units.Instance(name)
	if err != nil {
		return nil, err
	}
	locate := func(at string) (string, bool) { return addressOf(at), m.run.net.reaches(m, at) }
	return active.New(m.system, instance.String(), &agent.Source{Records: m.records, Unit: instance.Unit, Locate: locate}, &m.routers), nil
}

func addressOf(name string) string { return name + ":7000" }

// Carry implements process.Carrier.
func (m *Member) Carry(address string, frame []byte) error {
	frame = slices.Clone(frame)
	if !m.run.net.send(m, strings.TrimSuffix(address, ":7000"), func(to *Member) { to.port.Arrived(m.system.Address(), frame) }) {
		return process.ErrNodeDown
	}
	return nil
}

func (m *Member) receive(do func()) {
	m.receiving.Lock()
	defer m.receiving.Unlock()
	do()
}

// lost tells everything here that there is no link to a peer any more.
func (m *Member) lost(peer *Member, refused bool) {
	m.group.LinkDown(peer.self, refused)
	m.port.Down(peer.system.Address())
}

// start begins a new process of a member.
func (r *run) start(name string) error {
	r.starts++
	m := &Member{
		run: r, started: r.starts, self: genleader.Member{Name: name, Incarnation: 100 + r.starts}, system: actorstest.System(),
		agentDone: make(chan struct{}), ended: make(chan struct{}),
	}
	m.system.ProcessRegistry.Address = addressOf(name)
	if err := m.assemble(); err != nil {
		return err
	}
	r.membersMu.Lock()
	r.members[name] = m
	r.membersMu.Unlock()
	r.everybody = append(r.everybody, m)
	r.net.put(m)
	return nil
}

func (m *Member) assemble() (err error) {
	if m.own, err = store.NewSpecification(m.run.spec); err != nil {
		return err
	}
	m.port = process.Connect(m.system, m)
	m.dict = gdict.New(store.Room(16 << 20)...)
	m.records = store.Open(m.dict, m.run.log(m))
	cfg := genleader.Config{
		Self:       m.self,
		Candidates: slices.Sorted(maps.Keys(m.run.spec.Members)),
		Timing:     m.timing(),
		Leases:     true,
		Suspended:  m.suspended,
		Behaviour:  m.dict.Behaviour(),
		Send: func(to string, frame []byte) error {
			m.run.net.send(m, to, func(to *Member) { to.group.Deliver(m.self, frame) })
			return nil
		},
		Event:      m.happened,
		Seed:       uint64(chance(m.run.seed, m.self.Incarnation)),
		Repeatable: true,
		Logger:     m.run.log(m),
	}
	if d := m.run.drives[m.self.Name]; d != nil {
		cfg.Storage = d.open()
	}
	if m.group, err = genleader.New(m.system, cfg); err != nil {
		return err
	}
	m.dict.Attach(m.group)
	m.names, m.closed = global.New(m.system, m.dict, global.Place{
		Prefix: store.NameKeys, Member: m.self.Name, Process: m.started, Locate: m.run.net.locator(m),
	})
	process.AlsoNamed(m.system, m.names.WhereIs)
	return m.startTree()
}

// timing is that of the specification by the clock of this member: a slow one makes everything longer.
func (m *Member) timing() genleader.Timing {
	t, percent := m.run.spec.Timing, m.run.clocks[m.self.Name]
	by := func(d time.Duration) time.Duration { return d - time.Duration(float64(d)*percent/100) }
	return genleader.Timing{
		Heartbeat: by(t.Heartbeat.Std()), Election: by(t.Election.Std()), Lease: by(t.Lease.Std()), StartAfter: by(t.StartAfter.Std()),
	}
}

func (m *Member) startTree() error {
	log := m.run.log(m)
	own := agent.Config{
		Self: model.Member(m.self), Timing: m.run.spec.Timing, Dict: m.dict, Records: m.records, Lease: m.group.Lease(),
		Apps: m.run.watched(m), Group: m.Active, Names: m.names, Logger: log, Ended: func(error) { close(m.agentDone) },
		Started:   func(pid *actor.PID) { m.agentPID.Store(pid) },
		Condemned: func(error) { m.leave() },
	}
	planning := leader.Config{
		Own: m.own, Dict: m.dict, Records: m.records, View: m.view, Withhold: m.group.Withhold, Logger: log,
		Started: func(pid *actor.PID) { m.leaderPID.Store(pid) },
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	tree, err := supervisor.StartWait(ctx, m.system.Root, supervisor.Spec{
		MaxRestarts: -1,
		Children: []supervisor.Child{
			{ID: "agent", Props: own.Props(), Restart: supervisor.Transient},
			{ID: "leader", Props: planning.Props(), Restart: supervisor.Permanent},
			{ID: "group", Props: m.group.Props(), Restart: supervisor.Transient},
		},
	}, "gendac-member")
	m.tree = tree
	return err
}

// longestStall is longer than a lease and a start_after.
const longestStall = 2 * time.Second

// stall holds its actor up between two things that it reads, one time in so many, while the member is slow.
func (m *Member) stall(where uint64, rarely int) {
	if m.slow.Load() == 0 {
		return
	}
	d := chance(m.run.seed, m.self.Incarnation, where, uint64(m.run.now()))
	if d.roll(rarely) == 0 {
		time.Sleep(d.between(0, longestStall, time.Microsecond))
	}
}

// suspended is where the group and the controllers of instances read whether the machine was asleep. It never was.
func (m *Member) suspended() time.Duration {
	m.stall(1, 400)
	return 0
}

// view reads the group's view for the leader, and sometimes holds it up: then the view is old when it is used. That matters most while a
// member is silent, because its lease may end or be renewed meanwhile.
func (m *Member) view() genleader.View {
	view := m.group.View()
	if slices.ContainsFunc(view.Members, func(s genleader.MemberStatus) bool { return s.State == genleader.Suspect }) {
		m.stall(2, 2)
	} else {
		m.stall(3, 20)
	}
	return view
}

func (m *Member) tell(pid *atomic.Pointer[actor.PID], msg any) {
	if to := pid.Load(); to != nil {
		m.system.Root.Send(to, msg)
	}
}

func (m *Member) happened(event genleader.Event) {
	switch e := event.(type) {
	case genleader.ViewChanged:
		m.tell(&m.leaderPID, leader.Look{})
	case genleader.LeaseEnded:
		m.leaseEnded(e.Term)
	case genleader.Renumbered:
		m.tell(&m.agentPID, agent.Renumbered{Self: model.Member(e.Self)})
	}
}

// leaseEnded is told at once, but not in a pause: until it is over, only asking whether it is Active keeps an application from acting.
func (m *Member) leaseEnded(term lease.Term) {
	tell := func() { m.tell(&m.agentPID, agent.LeaseEnded{Term: term}) }
	if !m.paused.Load() {
		tell()
		return
	}
	go func() {
		for m.paused.Load() {
			time.Sleep(5 * time.Millisecond)
		}
		tell()
	}()
}

// die ends the process at once, as kill -9 does.
func (m *Member) die() {
	if !m.dead.CompareAndSwap(false, true) {
		return
	}
	m.run.net.remove(m)
	if d := m.run.drives[m.self.Name]; d != nil {
		d.lose()
	}
	go m.teardown()
}

// leaveWithin is how long a member may take to hand over and to end in order. Then it ends all the same.
const leaveWithin = 40 * time.Second

// leave ends the member in order, as Node.Stop does.
func (m *Member) leave() {
	if m.dead.Load() || !m.leaving.CompareAndSwap(false, true) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), leaveWithin)
		defer cancel()
		m.tell(&m.agentPID, agent.Stop{Patience: m.run.stopPatience()})
		select {
		case <-m.agentDone:
			if m.group.Leave(ctx) == nil {
				time.Sleep(5 * time.Millisecond) // its goodbye is on its way
			}
		case <-ctx.Done():
		}
		m.die()
	}()
}

func (m *Member) teardown() {
	defer close(m.ended)
	if err := m.system.Root.StopFuture(m.tree).Wait(); err != nil && !errors.Is(err, actor.ErrDeadLetter) {
		m.run.log(m).Error("its actors do not end", slog.Any("err", err))
	}
	m.routers.Close()
	m.records.Close()
	m.closed()
	m.system.Shutdown()
}

// well says whether the process runs, and is not about to end.
func (m *Member) well() bool { return !m.dead.Load() && !m.paused.Load() && !m.leaving.Load() }
