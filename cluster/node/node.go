package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/actors/tail"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/disk"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/agent"
	"github.com/gendac/gendac/cluster/events"
	"github.com/gendac/gendac/cluster/guard"
	"github.com/gendac/gendac/cluster/join"
	"github.com/gendac/gendac/cluster/leader"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/remoting"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/store"
	"github.com/gendac/gendac/cluster/telemetry"
	"github.com/gendac/gendac/gdict"
)

const (
	joinTimeout  = 3 * time.Second // for discovery to take this member in
	startTimeout = 5 * time.Second // for the actors to start
	stopMargin   = time.Second     // for an instance to end, beyond its own stop timeout
	endTimeout   = 3 * time.Second // for the remains of a member that has failed

	groupKind = "group"
)

// ErrFailed is what Err wraps when a member ended by itself.
var ErrFailed = errors.New("node: the member has ended; start it again")

// A Node is this member while it runs. Its methods are safe for any goroutine.
type Node struct {
	cfg         Config
	incarnation uint64             // of this process, for its links
	store       *disk.Store        // of the cluster's own group; nil in memory
	keeping     sync.Mutex         // held while the number is kept
	takenUp     atomic.Bool        // the group has had a leader, so others know the number
	system      *actor.ActorSystem // its own, or Config.System
	routers     active.Routers
	remoting    *remoting.Remoting
	guard       *guard.Guard // nil: there is none
	dict        *gdict.Dict
	records     *store.Cache // of dict
	names       *global.Names
	namesClosed func()
	events      *events.Log
	log         *tail.Lines
	hub         *genleader.Hub
	group       *genleader.Group
	telemetry   *telemetry.Recorder
	session     member.Session
	admin       *admin.Server
	audit       *audit
	tree        *actor.PID
	groupTree   *actor.PID // of users' groups
	openingMu   sync.Mutex // held while the storage of a user's group is opened
	groupsMu    sync.Mutex
	groups      map[string]*genleader.Group // users', the latest of each name
	leaderPID   atomic.Pointer[actor.PID]
	agentPID    atomic.Pointer[actor.PID]
	here        agent.Here
	roles       *roles.Source
	balancers   balancers
	own         *store.Specification // that this member was started with
	found       atomic.Pointer[member.View]
	onsets      onsets
	roster      roster
	crashed     firstCrash // of the tree's actors

	stopping  atomic.Bool
	agentDone chan struct{}
	agentErr  error // why the agent ended, written before agentDone is closed
	ending    sync.Once
	ended     chan struct{}
	err       error // written before ended is closed
}

// Start runs this member until Stop, or until it fails. It returns once the member can be reached by the others, not once
// the cluster has a leader. Every error is one line that names what is wrong: *Error and *spec.Error for the Config,
// *remoting.AddressError and *admin.AddressError for addresses, and the errors of discovery. Without a Spec it first does what WithSpec
// does, and fails as that does.
func Start(cfg Config) (*Node, error) {
	cfg, err := cfg.WithSpec(context.Background())
	if err != nil {
		return nil, err
	}
	if err := cfg.complete(); err != nil {
		return nil, err
	}
	own, err := store.NewSpecification(cfg.Spec)
	if err != nil {
		return nil, &Error{"Spec", cfg.Spec.Cluster, err.Error()}
	}
	n := &Node{
		cfg:       cfg,
		groups:    map[string]*genleader.Group{},
		events:    events.NewLog(cfg.now),
		roster:    roster{following: map[string]bool{}},
		agentDone: make(chan struct{}), ended: make(chan struct{}),
	}
	n.roles = roles.NewSource(n.roleFor, n.unitsHere)
	n.roles.Term = n.heldTerm
	n.keepLog()
	if n.telemetry, err = telemetry.New(cfg.Telemetry, cfg.Spec, cfg.Name, n.cfg.Logger); err != nil {
		return nil, err
	}
	n.cfg.Logger = n.telemetry.Logger()
	n.found.Store(&member.View{})
	n.own, n.audit = own, newAudit(n)
	if err := n.assemble(); err != nil {
		n.stopping.Store(true) // what ends now does not end by itself
		n.end(err, endTimeout)
		return nil, err
	}
	return n, nil
}

func (n *Node) assemble() error {
	if n.system = n.cfg.System; n.system == nil {
		n.system = ownSystem(n.cfg.Logger)
	}
	// What can be refused comes first: nothing acts before it is there.
	if n.cfg.Admin != "" {
		if err := n.openAdmin(); err != nil {
			return err
		}
	}
	var err error
	if n.store, err = n.openStore(clusterGroup); err != nil {
		return err
	}
	if err := n.number(); err != nil {
		return err
	}
	seal := n.startGuard()
	n.remoting, err = remoting.Start(n.system, remoting.Config{
		Name: n.cfg.Name, Cluster: n.cfg.Spec.Cluster, Incarnation: n.incarnation,
		Bind: n.cfg.Bind, Advertise: n.cfg.Advertise, TLS: n.cfg.TLS, Logger: n.cfg.Logger,
		Known: n.known, Seal: seal, Beside: n.cfg.System != nil,
	})
	if err != nil {
		return err
	}
	n.cfg.Logger.Info("state kept", slog.String("directory", cmp.Or(n.cfg.DataDir, "none: in memory")))
	if err := n.newHub(); err != nil {
		return err
	}
	if err := n.newGroup(); err != nil {
		return err
	}
	if err := n.join(); err != nil {
		return err
	}
	if err := n.openBalancers(); err != nil {
		return err
	}
	if err := n.startTree(); err != nil {
		return err
	}
	if err := n.startTelemetry(); err != nil {
		return err
	}
	n.listen()
	if n.admin != nil {
		n.admin.Serve(backend{n})
		go n.audit.run()
	}
	go n.watchGroup()
	go n.watchPort()
	go n.watchSpecification()
	go n.watchEvents()
	return nil
}

func (n *Node) newGroup() error {
	// Failover needs the dictionary too: users must not be able to fill it to the last byte.
	n.dict = gdict.New(append(store.Room(ownDictionary), gdict.MaxTotal(dictionaryLimit(n.cfg.MaxDictionary, memoryLimit())))...)
	n.records = store.Open(n.dict, n.cfg.Logger) // before the group begins: see store.Open
	cfg := genleader.Config{
		Timing:    n.timing(),
		Leases:    true,
		Behaviour: n.dict.Behaviour(),
		Called:    n.telemetry.Hooks.Called,
		Renewed:   n.telemetry.Renewed,
		Event:     n.happened,
		Logger:    n.cfg.Logger,
	}
	if n.store != nil {
		cfg.Storage = n.telemetry.Storage(n.store)
	}
	n.electorate(&cfg)
	group, err := n.hub.Group(clusterGroup, cfg)
	if err != nil {
		return err
	}
	n.group = group
	n.dict.Attach(group)
	n.openNames()
	return nil
}

// tell sends to an actor that may not have started yet; it looks for itself when it does.
func (n *Node) tell(pid *atomic.Pointer[actor.PID], msg any) {
	if to := pid.Load(); to != nil {
		n.system.Root.Send(to, msg)
	}
}

// startTree spawns the agent and the leader before the group: they hear of everything from its first entry on.
func (n *Node) startTree() error {
	own := agent.Config{
		Self: n.member(), Timing: n.cfg.Spec.Timing, Dict: n.dict, Records: n.records, Lease: n.group.Lease(),
		Apps: n.cfg.Apps, Group: n.Active, Names: n.names, Process: n.cfg.Process, Logger: n.cfg.Logger, Ended: func(reason error) { n.agentEnded(reason) },
		Started: func(pid *actor.PID) { n.agentPID.Store(pid) }, Here: &n.here, Condemned: func(reason error) { go n.condemned(reason) },
		Shown: n.roles.Touch, BeforeQuiesced: n.balancers.awaitWithdrawn, Restarted: n.telemetry.Hooks.Restarted,
	}
	planning := leader.Config{
		Own: n.own, Dict: n.dict, Records: n.records, View: n.group.View, Withhold: n.group.Withhold, Placement: n.cfg.Placement, Fence: n.fence,
		Logger: n.cfg.Logger, Observe: n.telemetry.Hooks.Turned,
		Started: func(pid *actor.PID) { n.leaderPID.Store(pid) },
	}
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	if err := n.startGroupTree(ctx); err != nil {
		return err
	}
	tree, err := supervisor.StartWait(ctx, n.system.Root, supervisor.Spec{
		MaxRestarts: -1, // what they hold belongs to this incarnation, so the first crash ends the member
		Children: []supervisor.Child{
			{ID: "agent", Props: own.Props(), Restart: supervisor.Transient},
			{ID: "leader", Props: planning.Props(), Restart: supervisor.Permanent},
			{ID: "group", Props: n.group.Props(), Restart: supervisor.Transient},
		},
		Report: func(notice supervisor.Notice) {
			n.cfg.Logger.Debug("supervisor", slog.String("notice", fmt.Sprint(notice)))
			n.crashed.notice(notice)
		},
	}, "gendac-member")
	n.tree = tree
	return err
}

// listen connects remoting to the group, then opens it.
func (n *Node) listen() {
	n.remoting.Handle(groupKind, n.toHub)
	n.remoting.Answer(join.Question, n.tellSpecification)
	n.remoting.Answer(checkupKind, n.tellCheckup)
	n.remoting.Answer(forwardKind, n.ofMembers(n.tellForwarded()))
	n.remoting.Answer(failKind, n.ofMembers(n.obeyFail))
	n.remoting.Links(func(ev remoting.LinkEvent) {
		n.telemetry.Link(ev)
		switch ev := ev.(type) {
		case remoting.LinkUp:
			n.hub.LinkUp(genleader.Member(ev.Peer))
		case remoting.LinkDown:
			n.hub.LinkDown(genleader.Member(ev.Peer), ev.Refused)
			if ev.Ended {
				n.hub.ProvenEnd(genleader.Member(ev.Peer))
			}
		case remoting.Replaced:
			if n.stopping.CompareAndSwap(false, true) {
				go n.fail(fmt.Errorf("%w: %s has met it", genleader.ErrSuperseded, ev.Peer.Name))
			}
		}
	})
	n.remoting.Open()
}

func (n *Node) join() error {
	ctx, cancel := context.WithTimeout(context.Background(), joinTimeout)
	defer cancel()
	session, err := n.cfg.Discovery.Join(ctx, member.Member{
		Name: n.cfg.Name, Addr: n.remoting.Addr(), Incarnation: n.incarnation,
	})
	if err != nil {
		return err
	}
	n.session = session
	go func() {
		for view := range session.Views() {
			n.onsets.discovery.note(view.Err != nil, n.cfg.now())
			n.found.Store(&view)
			n.meet()
		}
	}()
	return nil
}

// Done is closed when the member has ended, in order or not; Err then says why, and is nil after Stop.
func (n *Node) Done() <-chan struct{} { return n.ended }

// Err is why the member ended by itself: it wraps ErrFailed, or ErrRemoved after an orderly end. It is nil before Done and after a Stop
// that somebody here has asked for.
func (n *Node) Err() error {
	select {
	case <-n.ended:
		return n.err
	default:
		return nil
	}
}

// Dict is the dictionary that all members share. Keys that begin with store.Reserved are the cluster's own: the
// admin API refuses to write them, but this Dict does not, because agents and leader write through it. These keys decide
// which member acts: do not write them.
func (n *Node) Dict() *gdict.Dict { return n.dict }

// DataDir is the directory in which this member keeps its state; empty if it keeps it in memory.
func (n *Node) DataDir() string { return n.cfg.DataDir }

// Name is this member's name.
func (n *Node) Name() string { return n.cfg.Name }

// Self is this member's process in the cluster's own group, for gdict.OwnedBy with Dict. For other groups use
// Group.Member, which changes when the group is opened again. Call Self when the group has a leader: until then the
// incarnation may change, if this member's clock was behind.
func (n *Node) Self() genleader.Member {
	return genleader.Member{Name: n.cfg.Name, Incarnation: n.member().Incarnation}
}

// Lease is this member's lease in the cluster's own group. If you act on a change in Dict, act only while the lease holds
// in the term of that change: see gdict.Event.
func (n *Node) Lease() *lease.Lease { return n.group.Lease() }

// Admin is the address of the admin API, or empty.
func (n *Node) Admin() string {
	if n.admin == nil {
		return ""
	}
	return n.admin.Addr()
}
