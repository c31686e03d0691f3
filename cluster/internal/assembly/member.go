package assembly

import (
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
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/internal/assembly/alarmshare"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/crashloop"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/events"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/gdict"
)

const (
	startTimeout = 5 * time.Second // for the actors to start
	stopMargin   = time.Second     // for an instance to end, beyond its own stop timeout
	endTimeout   = 3 * time.Second // for the remains of a member that has failed

	ownDictionary = 4 << 20 // bytes of the dictionary that only the cluster's own keys may take
)

// ErrFailed is node.ErrFailed.
var ErrFailed = errors.New("node: the member has ended; start it again")

// A Member is one process of a cluster. Once it is assembled, its methods are safe for any goroutine.
type Member struct {
	Groups *usergroups.Set // the program's Raft groups; nil before Connect

	cfg         Config
	places      map[string]placement.Func // cfg.Placement for forecasts, which give up one that hangs
	made        time.Time
	clock       *clustertime.Clock
	incarnation uint64      // of this process, for its links
	store       Storage     // nil in memory
	keeping     sync.Mutex  // held while the number is kept
	takenUp     atomic.Bool // the group has had a leader, so others know the number
	routers     active.Routers
	transport   Transport
	dict        *gdict.Dict
	usersDict   *gdict.Dict  // dict without write access to the cluster's own keys
	records     *store.Cache // of dict
	thin        *following   // nil unless the member is thin
	contents    fitness.Contents
	names       *global.Names
	namesClosed func()
	events      *events.Log
	hub         *genleader.Hub
	group       *genleader.Group
	tree        *actor.PID
	leaderPID   atomic.Pointer[actor.PID]
	agentPID    atomic.Pointer[actor.PID]
	here        agent.Here
	roles       *roles.Source
	found       atomic.Pointer[member.View]
	onsets      onsets
	arrival     arrival
	roster      roster
	older       olderPeers
	applied     application
	registrar   registrar
	files       fileKeeper
	trial       *trial
	viewChanged chan struct{} // holds a token while watchAdmitted has not seen the latest view
	restarts    fitness.Restarts
	exchange    alarmshare.Exchange
	cuts        cuts
	crashed     firstCrash // of the tree's actors

	formerEnd    crashloop.End // how the process before this one has ended
	isStopWanted atomic.Bool   // the member stops on request, and not for a failure

	stopping  atomic.Bool
	released  atomic.Bool // the member has given up its votes, so its stop is not forced
	agentDone chan struct{}
	agentErr  error // why the agent ended, written before agentDone is closed
	losses    stopLosses
	ending    atomic.Bool
	ended     chan struct{}
	err       error // written before ended is closed
}

// New returns a member of which nothing runs yet.
func New(cfg Config) *Member {
	n := &Member{
		cfg:       cfg,
		places:    ranking.Bounded(cfg.Placement),
		exchange:  alarmshare.Exchange{Self: cfg.Name},
		made:      time.Now(),
		clock:     clustertime.New(cfg.WallError),
		events:    events.NewLog(cfg.Now),
		registrar: registrar{turn: make(chan struct{}, 1), waiting: map[string]store.Admission{}}, viewChanged: make(chan struct{}, 1),
		applied:   application{arbiterTurn: make(chan struct{}, 1)},
		agentDone: make(chan struct{}), ended: make(chan struct{}),
	}
	n.files.member = n
	n.roles = roles.NewSource(n.roleFor, n.unitsHere)
	n.roles.Term = n.heldTerm
	n.roles.Lease = n.leaseLength
	n.found.Store(&member.View{})
	return n
}

// Connect builds the hub, the dictionary and the cluster's own group on a transport.
func (n *Member) Connect(transport Transport) error {
	n.transport = transport
	if err := n.newHub(); err != nil {
		return err
	}
	return n.newGroup()
}

// Watch starts the goroutines that follow the group, the specification and the events.
func (n *Member) Watch() {
	go n.watchGroup()
	go n.watchSpecification()
	go n.watchTiming()
	go n.watchEvents()
	go n.watchPeers()
	go n.watchOlder()
	go watchStranded(n)
	go n.shareAlarms()
	go n.watchAdmitted()
	go n.files.watch()
	go n.trial.run()
	go n.Groups.Watch()
	if n.cfg.Formers != nil {
		go watchFormers(n)
	}
	if n.cfg.Open != nil {
		go n.seekAdmission()
	}
	if n.cfg.Open.hasArbiter() {
		go n.keepClaim()
	}
}

func (n *Member) newGroup() error {
	n.dict = gdict.New(n.cfg.dictionaryOptions()...)
	n.usersDict = n.dict.Protected(store.Reserved)
	n.records = store.Open(n.dict, n.cfg.Logger) // before the group begins: see store.Open
	cfg := genleader.Config{
		Timing:      n.timing(),
		AwaitTiming: true,
		Leases:      true,
		Thin:        n.cfg.isThin(),
		Behaviour:   n.dict.Behaviour(),
		Event:       n.happened,
		Logger:      n.cfg.Logger,
	}
	if n.store != nil && !cfg.Thin {
		cfg.Storage = n.store.Log()
	}
	cfg.BootstrapAfter = n.start(true).Listen()
	n.electorate(&cfg)
	n.cfg.Hooks.Group(&cfg)
	cfg.Renewed = n.watchLapses(cfg.Renewed)
	group, err := n.hub.Group(ClusterGroup, cfg)
	if err != nil {
		return err
	}
	n.group = group
	if cfg.Thin {
		n.thin = &following{dict: n.dict, records: n.records, view: group.View, observed: make(chan struct{}), loaded: map[string]chan struct{}{}}
	}
	n.nominate(group, false)
	n.dict.Attach(group)
	n.openNames()
	n.trial = newTrial(n)
	n.Groups = usergroups.New(groupsConfig(n))
	return nil
}

// tell sends to an actor that may not have started yet; it looks for itself when it does.
func (n *Member) tell(pid *atomic.Pointer[actor.PID], msg any) {
	if to := pid.Load(); to != nil {
		n.cfg.System.Root.Send(to, msg)
	}
}

// Start spawns the agent and the leader before the group: they hear of everything from its first entry on.
func (n *Member) Start() error {
	keepTime(n)
	own := agent.Config{
		FileIn:   func(s *store.Specification) string { return ownFile(&n.cfg, s) },
		CaughtUp: func(s *store.Specification) { warnOfOtherFile(&n.cfg, s) },
		Self:     n.member(), FormerEnd: n.formerEnd, Dict: n.dict, Records: n.records, Lease: n.group.Lease(),
		Apps: n.cfg.Apps, Group: n.Active, Names: n.names, Process: n.cfg.Process, Preflight: n.cfg.Preflight,
		Logger: n.cfg.Logger, Ended: func(reason error) { n.agentEnded(reason) },
		Started: func(pid *actor.PID) { n.agentPID.Store(pid) }, Here: &n.here, Condemned: func(reason error) { go n.condemned(reason) },
		Shown: n.roles.Touch, Host: n.hostOf, Lost: n.losses.note,
		Lingers: func() bool {
			_, listed := n.Specification().Spec.Members[n.cfg.Name]
			return !listed && n.roster.lingers(needsVote(n.group, n.Groups))
		},
	}
	planning := leader.Config{
		Own: firstVersion(&n.cfg), Dict: n.dict, Records: n.records, View: n.group.View, Withhold: n.group.Withhold, Placement: n.cfg.Placement, Fence: n.cfg.Fence,
		FenceReadsGroup: n.cfg.FenceReadsGroup,
		ProvenEnd:       n.group.ProvenEnd,
		Recheck:         true,
		Logger:          n.cfg.Logger,
		Started:         func(pid *actor.PID) { n.leaderPID.Store(pid) },
	}
	n.trial.equip(&own)
	n.cfg.Hooks.Agent(&own)
	own.Restarted = n.countRestarts(own.Restarted)
	n.cfg.Hooks.Leader(&planning)
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	if err := n.Groups.Start(ctx); err != nil {
		return err
	}
	children := []supervisor.Child{{ID: "agent", Props: own.Props(), Restart: supervisor.Transient}}
	if n.thin == nil { // a thin member never leads, and a plan has all units
		children = append(children, supervisor.Child{ID: "leader", Props: planning.Props(), Restart: supervisor.Permanent})
	}
	tree, err := supervisor.StartWait(ctx, n.cfg.System.Root, supervisor.Spec{
		MaxRestarts: -1, // what they hold belongs to this incarnation, so the first crash ends the member
		Children:    append(children, supervisor.Child{ID: "group", Props: n.group.Props(), Restart: supervisor.Transient}),
		Report: func(notice supervisor.Notice) {
			n.cfg.Logger.Debug("supervisor", slog.String("notice", fmt.Sprint(notice)))
			n.crashed.notice(notice)
		},
	}, "gendac-member")
	n.tree = tree
	if err != nil {
		return err
	}
	return n.Groups.StartDeclared(ctx)
}

// Done implements node.Node.Done.
func (n *Member) Done() <-chan struct{} { return n.ended }

// Err implements node.Node.Err.
func (n *Member) Err() error {
	select {
	case <-n.ended:
		return n.err
	default:
		return nil
	}
}

// Dict implements node.Node.Dict.
func (n *Member) Dict() *gdict.Dict { return n.usersDict }

// Self implements node.Node.Self.
func (n *Member) Self() genleader.Member {
	return genleader.Member{Name: n.cfg.Name, Incarnation: n.member().Incarnation}
}

// Lease implements node.Node.Lease.
func (n *Member) Lease() *lease.Lease { return n.group.Lease() }

// Incarnation identifies this process on its links. Unlike that of Self, it never changes.
func (n *Member) Incarnation() uint64 { return n.incarnation }

// Hub is where the transport delivers frames and reports links.
func (n *Member) Hub() *genleader.Hub { return n.hub }

// Group returns the cluster's own group.
func (n *Member) Group() *genleader.Group { return n.group }

// Records returns the cache of the cluster's own keys.
func (n *Member) Records() *store.Cache { return n.records }

// OwnDict returns the handle through which the cluster writes its own keys. It is not for users.
func (n *Member) OwnDict() *gdict.Dict { return n.dict }

// Roles returns the source of WatchRoles.
func (n *Member) Roles() *roles.Source { return n.roles }

// Trees returns the member's supervisors.
func (n *Member) Trees() []*actor.PID { return []*actor.PID{n.tree, n.Groups.Tree()} }

// Stopping reports whether the member has begun to end.
func (n *Member) Stopping() bool { return n.stopping.Load() }

// AgentDone is closed when the agent has ended.
func (n *Member) AgentDone() <-chan struct{} { return n.agentDone }
