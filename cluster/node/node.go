package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/memberguard"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/operate/recorder"
	"github.com/gendac/gendac/cluster/member"
)

const (
	joinTimeout = 3 * time.Second // for discovery to take this member in

	groupKind = "group"
)

// ErrFailed is what Err wraps when a member ended by itself.
var ErrFailed = assembly.ErrFailed

// ErrRemoved is what Err wraps when the member has stopped because it was removed from the specification. Starting it again does not
// help.
var ErrRemoved = assembly.ErrRemoved

// A Node is this member while it runs. Its methods are safe for any goroutine.
type Node struct {
	cfg       Config
	core      *assembly.Member
	system    *actor.ActorSystem // its own, or Config.System
	remoting  *remoting.Remoting
	guard     *memberguard.Guard // nil: there is none
	note      memberguard.Note   // the note that will prove the end of this process
	log       *tail.Lines
	telemetry *recorder.Recorder
	session   member.Session
	admin     *adminserver.Server
	audit     *audit
	balancers balancers
	added     addedAlarms
	namesakes namesakes
	survivors *survivors
	directory directoryWatch
	entities  sync.Map // an *entity.Group for each name that the admin API has used
}

// Start runs this member until Stop, or until it fails. Use it in a main function of your own; otherwise prefer program.Program.Main.
//
// It returns once the member can be reached by the others, not once
// the cluster has a leader. Every error is one line that names what is wrong: *Error and *spec.Error for the Config,
// the errors of listening and of discovery. Without a Spec it first does what WithSpec does, and fails as that does.
func Start(cfg Config) (*Node, error) {
	cfg, err := cfg.WithSpec(context.Background())
	if err != nil {
		return nil, err
	}
	cfg.Spec = deep.Copy(cfg.Spec) // the caller may share its own, or edit and apply it
	given := cfg
	if err := cfg.complete(); err != nil {
		return nil, err
	}
	if err := cfg.checkNotRefused(); err != nil {
		return nil, err
	}
	if err := cfg.checkFirstSpec(); err != nil {
		return nil, err
	}
	outlived := &survivors{}
	preflight := cfg.runCommands(given, outlived)
	own, err := store.NewSpecification(cfg.Spec)
	if err != nil {
		return nil, &Error{"Spec", cfg.Spec.Cluster, err.Error()}
	}
	memory.PaceCollector()
	n := &Node{cfg: cfg, survivors: outlived}
	n.keepLog()
	if n.telemetry, err = recorder.New(cfg.Telemetry, cfg.Spec, cfg.Name, n.cfg.Logger); err != nil {
		return nil, err
	}
	n.cfg.Logger = n.telemetry.Logger()
	if n.system = n.cfg.System; n.system == nil {
		n.system = ownSystem(n.cfg.Logger)
	}
	n.audit = newAudit(n)
	n.core = assembly.New(assembly.Config{
		Name: cfg.Name, Open: cfg.applicant(), Own: own, Joined: cfg.joined, Addressed: cfg.addressed, Discovery: cfg.Discovery.String(), System: n.system,
		Apps: cfg.Apps, Leaders: cfg.Leaders, Process: cfg.Process, Preflight: preflight, Placement: cfg.Placement, Fence: n.fence, FenceReadsGroup: readsGroup,
		MaxDictionary: dictionaryLimit(cfg.MaxDictionary, memory.Limit()), ApplyFile: cfg.ApplyFile, MayReplace: cfg.MayReplace,
		Lenient: lenientSpecifications(&cfg), KeepsTiming: keepsTiming(&cfg),
		Now: cfg.now, NewIncarnation: genleader.NewIncarnation, Logger: n.cfg.Logger, Hooks: n.hooks(),
		IsSystemShared: cfg.System != nil, Formers: func() map[uint64]bool { return n.note.Formers() },
	})
	if err := n.assemble(); err != nil {
		n.core.Abort(err)
		return nil, err
	}
	return n, nil
}

func (n *Node) hooks() assembly.Hooks {
	return assembly.Hooks{
		Group: func(c *genleader.Config) {
			if !adminserver.IsLocal(n.cfg.Bind) {
				c.BootstrapAfter *= 3 // a link between machines takes several round trips, and maybe a DNS look-up
			}
			happened := c.Event
			c.Called, c.Renewed = n.telemetry.Hooks.Called, n.telemetry.Renewed
			c.Event = func(e genleader.Event) {
				n.telemetry.Happened(e)
				happened(e)
			}
		},
		Agent: func(c *agent.Config) {
			c.BeforeQuiesced, c.Restarted = n.balancers.awaitWithdrawn, n.telemetry.Hooks.Restarted
			c.GuardDir, c.Unguarded = n.cfg.guardDir, n.guard == nil
		},
		Leader: func(c *leader.Config) { c.Observe = n.telemetry.Hooks.Turned },
		Alarms: func() []admin.Alarm {
			strain := fitness.StrainAlarms(process.GateOf(n.system).Strain())
			return n.added.after(slices.Concat(strain, n.memoryAlarms(), n.certificateAlarms(), n.balancers.alarms(), n.directory.alarms(), n.survivors.alarms(time.Now()), n.namesakes.alarms(n.cfg.now())))
		},
		Leaving: n.audit.leave, Closing: n.closeServices, Closed: n.closeLinks,
	}
}

func (n *Node) assemble() error {
	// What can be refused comes first: nothing acts before it is there.
	if err := hostapi.Check(n.system); err != nil {
		return fmt.Errorf("node: %w", err)
	}
	if n.cfg.Admin != "" {
		if err := n.openAdmin(n.Done()); err != nil {
			return err
		}
	}
	storage, err := n.openStorage()
	if err != nil {
		return err
	}
	if err := n.core.Load(storage); err != nil {
		return err
	}
	n.note = newNote(&n.cfg, n.core.Incarnation())
	seal := n.startGuard()
	self := n.cfg.identity()
	n.remoting, err = remoting.Start(n.system, remoting.Config{
		Name: self.Name, Cluster: self.Cluster, Type: self.Type, TLS: self.TLS, Secret: self.Secret, OwnUser: self.OwnUser,
		Incarnation: n.core.Incarnation(), Bind: n.cfg.Bind, Advertise: n.cfg.Advertise, Logger: n.cfg.Logger,
		Known: n.core.Known, OpenType: n.core.OpenType, Seal: seal, Beside: n.cfg.System != nil, OnDemand: n.core.OnDemand(),
	})
	if err != nil {
		return err
	}
	if ring := n.remoting.Keys(); ring.IsDerived() && n.guard != nil {
		ring.Follow(func(k *keyring.Keys) { n.guard.SetSecret(k.Secret()) })
	}
	n.cfg.Logger.Info("state kept", slog.String("directory", cmp.Or(n.cfg.DataDir, "none: in memory")))
	lease := func() time.Duration { return n.core.Specification().Spec.Timing.Lease.Std() }
	if err := n.core.Connect(alarming{n.surveying(links{n.remoting, n.guard, lease})}); err != nil {
		return err
	}
	process.GateOf(n.system).Protect(lease)
	if err := n.join(); err != nil {
		return err
	}
	if err := n.openBalancers(); err != nil {
		return err
	}
	if err := n.core.Start(); err != nil {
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
	n.core.Watch()
	n.directory.start(n.cfg.DataDir, n.Done(), n.cfg.Logger)
	go n.watchPort()
	go n.watchForRemote(n.system.Address(), resolversOf(n.system))
	return nil
}

func (n *Node) join() error {
	discovery := n.cfg.Discovery
	if n.cfg.addressed {
		var err error
		if discovery, err = n.cfg.fromSpec(n.remoting.Addr()); err != nil {
			return err
		}
	}
	self := member.Member{Name: n.cfg.Name, Addr: n.remoting.Addr(), Incarnation: n.core.Incarnation()}
	session, err := joinPatiently(discovery, self, n.mayGoOnWithout)
	if err != nil {
		if !n.mayGoOnWithout(err) {
			return err
		}
		session = joinLater(discovery, self, err)
	}
	n.session = session
	go func() {
		for view := range session.Views() {
			n.core.Discovered(view)
		}
	}()
	return nil
}

// DataDir is the directory in which this member keeps its state; empty if it keeps it in memory.
func (n *Node) DataDir() string { return n.cfg.DataDir }

// Name is this member's name.
func (n *Node) Name() string { return n.cfg.Name }

// Admin is the address of the admin API, or empty.
func (n *Node) Admin() string {
	if n.admin == nil {
		return ""
	}
	return n.admin.Addr()
}

// System is the actor system in which this member lives: Config.System, or one of its own, which ends with it.
func (n *Node) System() *actor.ActorSystem { return n.system }
