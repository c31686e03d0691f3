package gendactest

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/links/demand"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// A Member is one process of the cluster, from its start to its end. It runs the same code as a node.Node, on a simulated network and disk.
type Member struct {
	run       *run
	self      genleader.Member // on its links
	before    *Member          // the process before it on this machine; nil: none
	file      *spec.Spec       // that it was started with
	upgraded  bool             // it runs the new release
	program   node.Config      // the release's applications, leader behaviours and placement functions
	core      *assembly.Member
	system    *actor.ActorSystem
	port      *process.Port
	links     *demand.Links // nil unless it is thin
	drive     *drive        // nil in memory
	receiving sync.Mutex    // what arrives is taken one after the other

	gone       bool              // guarded by the network
	dials      map[string]string // likewise
	wanted     map[string]string // likewise: what it dials on demand
	portClosed bool              // likewise: it has ended, and its machine runs
	redials    bool              // likewise: its links are looked at in the next round

	traffic   atomic.Int64 // bytes of the frames that it has sent or was sent
	dead      atomic.Bool
	proven    atomic.Bool // its guard or a fence has made sure that nothing of it runs
	paused    atomic.Bool
	slow      atomic.Int32 // how many faults slow it down
	leaving   atomic.Bool  // in order
	condemned atomic.Bool  // by on_failure: stop_member
}

func byName(a, b *Member) int { return strings.Compare(a.self.Name, b.self.Name) }

// Name returns the name of the member.
func (m *Member) Name() string { return m.self.Name }

// Dict returns this member's copy of the cluster's dictionary.
func (m *Member) Dict() *gdict.Dict { return m.core.Dict() }

// Active returns a target for calls to the active instance of a unit, as Node.Active does.
func (m *Member) Active(name string) (*active.Target, error) {
	m.run.kept.noteTarget(name)
	return m.core.Active(name)
}

func (m *Member) view() genleader.View { return m.core.Group().View() }

// well says whether the process runs, and is not about to end.
func (m *Member) well() bool {
	return !m.dead.Load() && !m.paused.Load() && !m.leaving.Load() && !m.core.Stopping()
}

// start begins a new process of a member with a specification file.
func (r *run) start(name string, file *spec.Spec) error {
	own, err := r.packed(file)
	if err != nil {
		return err
	}
	program, err := r.programOf(name)
	if err != nil {
		return err
	}
	m := &Member{program: program, run: r, self: genleader.Member{Name: name}, before: r.members[name], file: file, system: newSystem(), drive: r.driveOf(name)}
	m.upgraded = r.machines[name].upgraded
	m.system.ProcessRegistry.Address = r.net.addresses.of(name)
	m.port = process.Connect(m.system, m)
	gotypes.UsesOf(m.system).Failed = func(err error) { r.judge.find("type", "a message cannot leave %s: %v", name, err) }
	number := uint64(len(r.everybody))
	cfg := assembly.Config{
		Name: name, Open: r.applicant(name), Own: own, Addressed: true, Discovery: "simulated", System: m.system, Placement: r.judge.watchedPlacement(program.Placement), Fence: m.fence,
		MaxDictionary: gdict.DefaultMaxTotal, Now: time.Now, Logger: r.log(name), Hooks: m.hooks(), Leaders: m.leaders(), ApplyFile: r.applyFile,
		MayReplace:     program.MayReplace,
		NewIncarnation: func(now time.Time) uint64 { return incarnation(now, number) },
	}
	if m.drive != nil {
		cfg.Formers = func() map[uint64]bool { return m.drive.formersOf(m.self.Incarnation) }
	}
	if r.wallError != nil {
		cfg.WallError = func() time.Duration { return r.wallError(name) }
	}
	if !file.Members[name].Witness {
		cfg.Apps, cfg.Unwrapped, cfg.Process = r.watched(m), m.registry(), m.standIn
	}
	m.core = assembly.New(cfg)
	if peers := m.core.OnDemand(); peers != nil {
		m.links, m.wanted = demand.New(demandTransport{m}, peers, idleLink), map[string]string{}
		m.links.Serve(m.port)
	}
	if err := m.assemble(); err != nil {
		m.core.Abort(err)
		return err
	}
	r.membersMu.Lock()
	r.members[name] = m
	r.membersMu.Unlock()
	r.everybody = append(r.everybody, m)
	r.net.put(m)
	m.core.Discovered(member.View{}) // the specification has the addresses
	if len(r.fleet) > 0 {
		r.announce(m)
	}
	m.core.Watch()
	go m.awaitExit()
	return nil
}

// newSystem returns an actor system with one of the 1,024 tables of actors: the one with its only process. Marking the others would be most
// of the work of the garbage collector.
func newSystem() *actor.ActorSystem {
	s := actorstest.System()
	table := s.ProcessRegistry.LocalPIDs
	table.LocalPIDs = append(table.LocalPIDs[:0:0], table.GetBucket("eventstream"))
	return s
}

// incarnation is genleader.NewIncarnation with the number of the process in place of the random bits.
func incarnation(now time.Time, number uint64) uint64 {
	const randomBits = 12
	return uint64(now.UnixMilli())<<randomBits | (1 + number%(1<<randomBits-1))
}

func (m *Member) assemble() error {
	var kept assembly.Storage
	if m.drive != nil {
		kept = m.drive.open()
	}
	if err := m.core.Load(kept); err != nil {
		return err
	}
	m.self.Incarnation = m.core.Incarnation()
	m.drive.note(m.self.Incarnation, false)
	if err := m.core.Connect(transport{m}); err != nil {
		return err
	}
	return m.core.Start()
}

func (m *Member) hooks() assembly.Hooks {
	return assembly.Hooks{
		Group: func(c *genleader.Config) {
			c.ClockSkew, c.Suspended, c.Event = m.run.clocks[m.Name()]/100, m.suspended, m.pausable(c.Event)
			c.Seed, c.Repeatable = uint64(chance(m.run.seed, m.self.Incarnation)), true
		},
		Agent:   m.observeAgent,
		Leader:  func(c *leader.Config) { c.View, c.Recheck = m.lateView, false }, // a recheck would hide a missed wake-up
		Alarms:  func() []admin.Alarm { return nil },
		Leaving: func(context.Context) { m.run.judgeExit(m) },
		Closing: func(context.Context) func() { return func() {} },
		Closed:  m.closed,
	}
}

// closed implements assembly.Hooks.Closed.
func (m *Member) closed(_ context.Context, stopped bool) {
	if stopped && !m.dead.Load() {
		m.drive.note(m.self.Incarnation, true)
	}
	m.system.Shutdown()
}

// observeAgent records the failures of applications, which the judge cannot see from outside: a failed check, ctx.Fail, ctx.End.
func (m *Member) observeAgent(c *agent.Config) {
	causes, stop, shown, here := &m.run.causes, c.Condemned, c.Shown, c.Here
	c.Condemned = func(reason error) {
		m.condemned.Store(true)
		causes.add(cause{kind: down | sentAway, member: m.Name()}, m.core.StopTimeout())
		stop(reason)
	}
	if !m.run.operations {
		return
	}
	c.Restarted = func(instance string) {
		causes.add(cause{kind: failed, member: m.Name(), group: instanceNamed(instance).Unit.String()}, 0)
	}
	c.Shown = func(unit model.Unit) {
		for _, r := range here.Reports() {
			if kind, is := endsAs[r.Phase]; is && r.Instance.Unit == unit && !m.dead.Load() {
				causes.add(cause{kind: kind, member: m.Name(), group: unit.String()}, 0)
			}
		}
		shown(unit)
	}
}

// endsAs has the phases in which an application has ended by itself.
var endsAs = map[record.Phase]causeKind{record.Failed: failed | givenUp, record.Completed: failed | completed}

// An exit is how a process ends.
type exit uint8

const (
	killed     exit = iota // peers find its port closed
	provenDead             // and its guard tells them that nothing of it runs
	poweredOff             // peers hear nothing
	exited                 // by itself: what it has sent still arrives
)

// die ends the process at once, and reports whether it was alive.
func (m *Member) die(how exit) bool {
	if how == provenDead {
		m.proven.Store(true)
		m.drive.note(m.self.Incarnation, true)
	}
	for p := m; p != nil && how == poweredOff; p = p.before {
		p.proven.Store(true)
	}
	m.run.judge.dies(m)
	if !m.dead.CompareAndSwap(false, true) {
		return false
	}
	m.run.net.remove(m, how)
	if m.links != nil {
		m.links.Close()
	}
	if m.drive != nil {
		m.drive.lose()
	}
	go m.core.Abort(errKilled)
	return true
}

// awaitExit ends the process when its member has ended by itself.
func (m *Member) awaitExit() {
	<-m.core.Done()
	switch err := m.core.Err(); {
	case !m.die(exited) || err == nil:
	case errors.Is(err, assembly.ErrRemoved) || errors.Is(err, assembly.ErrRelisted) || errors.Is(err, assembly.ErrNotAdmitted) || m.condemned.Load():
		m.run.causes.add(cause{kind: down, member: m.Name()}, lookEvery)
		m.run.judge.note("%s exits: %v", m.Name(), err)
	default:
		m.run.judge.find("member", "%s has failed: %v", m.Name(), err)
	}
}

// leave stops the member gracefully. If the others cannot do without its state, it goes on.
func (m *Member) leave() {
	if m.dead.Load() || !m.leaving.CompareAndSwap(false, true) {
		return
	}
	over := m.run.causes.open(cause{kind: sentAway, member: m.Name()})
	go func() {
		defer over()
		if err := m.core.Stop(context.Background(), false); errors.Is(err, admin.ErrHeld) {
			m.run.judge.note("%s goes on: %v", m.Name(), err)
			m.leaving.Store(false)
		}
	}()
}
