package genleader

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// HostConfig is what a Host needs of its member. All fields but Refused and WallClock must be set, and their functions must be safe for any goroutine.
type HostConfig struct {
	Self    func() Member                                 // this process
	Open    func(name string, cfg Config) (*Group, error) // opens and starts a group, with this Host in its Config
	Groups  func() []string                               // the names of the groups that were opened
	Find    func(name string) *Group                      // the latest group of a name, or nil
	Servers func(group string) []string                   // the members that may lead a group
	Locate  func(member string) (address string, ok bool) // finds the actor system of a linked member
	Refused func(name string, why error)                  // hears that a Kind could not be opened

	WallClock func() time.Time // replaces time.Now as this member's calendar time, for a simulation
}

// A Host connects a program's groups with the cluster around them. It runs each [Kind], and takes the calls of members without a replica to
// the leaders. Package node makes one for each member, so programs need none of their own.
type Host struct {
	cfg    HostConfig
	system *actor.ActorSystem
	life   context.Context // ends with Close
	end    context.CancelFunc

	counters sync.Map // *outcome.Counter by group
	routes   sync.Map // *route by group
	sessions sync.Map // *session by group: see Kind.Session

	mu      sync.Mutex
	kinds   map[string]attempt // by name
	changed chan struct{}      // closed and replaced when kinds changes
}

// An attempt is the result of the latest opening of a Kind.
type attempt struct {
	group *Group
	err   error
}

var (
	hosts     sync.Map // *Host by *actor.ActorSystem
	errNoHost = fmt.Errorf("%w: no member runs in this actor system", ErrStopped)
)

func hostOf(system *actor.ActorSystem) (*Host, error) {
	if h, has := hosts.Load(system); has {
		return h.(*Host), nil
	}
	return nil, errNoHost
}

// Self returns the process of the member that runs in an actor system, as From and HandleDown of a [Kind] name it; zero if none runs.
func Self(system *actor.ActorSystem) Member {
	if h, err := hostOf(system); err == nil {
		return h.cfg.Self()
	}
	return Member{}
}

// NewHost starts the one host of an actor system. A gendac member does that itself, so its program only declares groups, with [Of].
func NewHost(system *actor.ActorSystem, cfg HostConfig) (*Host, error) {
	h := &Host{cfg: cfg, system: system, kinds: map[string]attempt{}, changed: make(chan struct{})}
	h.life, h.end = context.WithCancel(context.Background())
	if _, err := system.Root.SpawnNamed(h.relayProps(), relayName); err != nil {
		return nil, fmt.Errorf("genleader: the host: %w", err)
	}
	hosts.Store(system, h)
	go h.watch()
	return h, nil
}

// Close ends the host, and the groups from Remote. No Kind is opened afterwards.
func (h *Host) Close() {
	h.end()
	if hosts.CompareAndDelete(h.system, h) {
		_ = h.system.Root.StopFuture(h.system.NewLocalPID(relayName)).Wait() // the relay never blocks
	}
}

// Processes returns the processes that a group's behaviour may know, and whose end it has not been told.
func (*Host) Processes(g *Group) (all []Member) {
	for _, p := range g.appliedLedger().Processes {
		all = append(all, Member(p))
	}
	return all
}

// ReportGone causes HandleDown for one of Processes, if this member leads the group.
func (*Host) ReportGone(g *Group, who Member, reason error) { g.tell(processGone{who, reason}) }

// Trouble returns why the version in effect of a typed behaviour seems broken, if it does.
func (*Host) Trouble(g *Group) error {
	if typed, is := g.cfg.Behaviour.(ledger.Typed); is {
		return typed.Trouble(g.Version())
	}
	return nil
}

// A Replica is what a member says of its part of a group. The zero value is that of a member which does not run the group.
type Replica struct {
	Votes    bool // the replica runs, has the log, and votes
	Leads    bool
	Changing bool // see View.Changing
	Diverged bool
	Left     bool // the program has closed it
	Halted   bool // the replica could not be opened, has ended, or is stuck
	Voters   []string
	Term     uint64

	Incarnation uint64 // see Group.Member
	Applied     uint64 // see Group.Applied
	Starting    bool   // no leader has confirmed since the replica's start that the replica is up to date
}

// Replicas asks a member for its replicas, by group. The error matches errors.ErrUnsupported if the member has no Host.
func (h *Host) Replicas(ctx context.Context, member string) (map[string]Replica, error) {
	answer, err := askHost[*wire.Replicas](ctx, h, member, &wire.Survey{})
	if errors.Is(err, process.ErrNoProc) {
		return nil, errors.ErrUnsupported
	}
	all := map[string]Replica{}
	for _, r := range answer.GetReplicas() {
		all[string(r.GetGroup())] = Replica{
			Votes: r.GetVotes(), Leads: r.GetLeads(), Changing: r.GetChanging(), Diverged: r.GetDiverged(), Left: r.GetLeft(), Voters: r.GetVoters(), Term: r.GetTerm(),
			Halted: r.GetHalted(), Incarnation: r.GetIncarnation(), Applied: r.GetApplied(), Starting: r.GetStarting(),
		}
	}
	return all, err
}

func (h *Host) ownReplicas() *wire.Replicas {
	all := &wire.Replicas{}
	for _, name := range h.cfg.Groups() {
		g := h.cfg.Find(name)
		if g == nil || g.Stuck() != nil { // a stuck one has a view from before
			all.Replicas = append(all.Replicas, &wire.Replica{Group: []byte(name), Halted: true})
			continue
		}
		view := g.View()
		r := &wire.Replica{
			Group: []byte(name), Votes: slices.Contains(view.Voters, g.Member()), Leads: view.Phase == Leading, Changing: view.Changing,
			Diverged: g.Diverged() != nil, Left: g.hasGone() && g.Err() == nil, Term: view.Term, Halted: g.hasGone(),
			Incarnation: g.Member().Incarnation, Applied: g.Applied(), Starting: !g.progress.hasCaughtUp(),
		}
		for _, voter := range view.Voters {
			r.Voters = append(r.Voters, voter.Name)
		}
		all.Replicas = append(all.Replicas, r)
	}
	return all
}

// askHost calls the relay of a member, which may be this one.
func askHost[R any](ctx context.Context, h *Host, member string, request any) (none R, _ error) {
	to := h.system.NewLocalPID(relayName)
	if member != h.cfg.Self().Name {
		address, linked := h.cfg.Locate(member)
		if !linked {
			return none, ErrUnreachable
		}
		to = actor.NewPID(address, relayName)
	}
	return process.Call[R](ctx, h.system, to, request)
}
