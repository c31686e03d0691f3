package agent

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/actors/plumbing/handover"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/control/crashloop"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// A Config describes the agent of one member.
type Config struct {
	Self model.Member
	File string // see store.MemberRecord.File
	// FileIn, if it is not nil, replaces File. It gets the cluster's specification, and must be a pure function of it.
	FileIn func(*store.Specification) string
	// CaughtUp, if it is not nil, gets the cluster's specification once, when the member has replayed all earlier versions.
	CaughtUp  func(*store.Specification)
	FormerEnd crashloop.End // see store.MemberRecord.FormerEnd
	Dict      *gdict.Dict   // for writes, and for applications
	Records   *store.Cache  // of Dict
	Lease     *lease.Lease
	Apps      app.Registry
	Process   func(definition spec.Application) func() app.App // makes an application of a command; nil: Apps has those too
	Started   func(self *actor.PID)                            // called first
	Ended     func(reason error)                               // called last; must not block
	// Lost is called, perhaps again, when the planned stop of an epoch has lost messages or a handover. It must not block; nil: nobody cares.
	Lost func(instance model.Instance, epoch uint64, why string)
	// Condemned is called when an application has failed for which the specification says on_failure: stop_member. It must not
	// block, and should lead to a Stop; nil: nobody cares.
	Condemned func(reason error)
	Group     func(name string) (*active.Target, error) // see app.Cluster
	Names     *global.Names
	Here      *Here            // shows what runs here; nil: nobody looks
	Shown     func(model.Unit) // called after Here has changed for a unit; must not block; nil ignores
	Restarted func(string)     // see appctrl.Config
	Logger    *slog.Logger
	// BeforeQuiesced is called before the cluster hears that instances have quiesced, outside the agent's turn. All reports of the member
	// wait for it, so it needs a short deadline. Nil ignores.
	BeforeQuiesced func()
	// Lingers is asked after Stop, when instances or their last reports are overdue. While it returns true, the agent keeps waiting for
	// both: the member stays, so neither its goodbye nor its death tells the leader. It must not block; nil means false.
	Lingers func() bool
	// Host returns the host of a member's address, or nothing. It must not block; nil knows none.
	Host func(member string) string
	// Preflight is given if Process is the member's default. It checks what Process would run, from time to time. Code in Apps then takes
	// the place of a command of the same name.
	Preflight Preflight
	// GuardDir is where Process keeps the guards of commands; zero if that is not known.
	GuardDir record.GuardDir
	// Unguarded is true if the member has no guard.
	Unguarded bool
	// Revision is set if the process has a revision, and so is unproven until it is told Proven. For each specification of the cluster,
	// it returns the one by which applications start here. It must not block.
	Revision func(*store.Specification) *store.Specification
}

// ErrNotStopped is why an agent ended whose patience was over while instances were still starting or stopping. What they do is
// not over before their lease is.
var ErrNotStopped = errors.New("agent: instances have not stopped in time")

// ErrVitalFailed is why a member ends one of whose applications has failed with on_failure: stop_member.
var ErrVitalFailed = errors.New("agent: an application has failed without which the member is not to go on")

// LeaseEnded tells the agent that a lease term is over.
type LeaseEnded struct{ Term lease.Term }

// Renumbered tells the agent that its member is heard under another incarnation. It comes before any order that names the
// member.
type Renumbered struct{ Self model.Member }

// Stop makes the agent leave in order. It says that this member is about to leave, carries out orders until what is active here
// has been handed over, stops all instances, tells so, and ends. Patience bounds the handing over, and then the stopping,
// unless Config.Lingers extends that.
type Stop struct {
	Patience time.Duration
	// Drain comes on top of Patience if an instance is still leaving its role then, since that may have begun with accepted work.
	Drain time.Duration
}

// Props spawns the agent. It takes LeaseEnded, Lapsed, Renumbered, Proven, FormersEnded, Stop and MajorityGone.
// After Stop it ends with process.ErrNormal, which promises that no instance runs any more, heard or not, or with ErrNotStopped,
// which names those that may.
func (cfg Config) Props() *actor.Props {
	return process.Props(func(ctx actor.Context) process.Machine[*agent, event, effect] {
		h := &shell{
			Config: cfg, self: ctx.Self(), system: ctx.ActorSystem(),
			beyond: surroundings{cfg.Dict, cfg.Group, cfg.Names},
			pids:   map[model.Instance]*actor.PID{}, names: map[string]model.Instance{}, reasons: map[string]error{},
			born: time.Now(), subjects: map[model.Instance]*subject{},
		}
		h.probing, h.endProbes = context.WithCancel(context.Background())
		h.endPreflights = func() {}
		h.feed = cfg.Records.Feed(store.OnlyOrders, func() { h.system.Root.Send(h.self, changed{}) })
		cfg.Started(ctx.Self())
		state := newAgent(cfg.Self)
		state.file, state.formerEnd = &cfg.File, cfg.FormerEnd
		state.fileIn = cfg.FileIn
		state.preflights = cfg.Preflight != nil
		state.program = record.NewProgram(cfg.Apps, cfg.Process != nil)
		state.program.GuardDir, state.program.Unguarded = cfg.GuardDir, cfg.Unguarded
		state.hasRevision = cfg.Revision != nil
		state.program.Unproven = state.hasRevision
		return process.Machine[*agent, event, effect]{
			State: state, Step: step, Lift: h.lift, Perform: h.perform, Failed: h.failed, Terminate: h.terminate,
			Status: func() any { return fmt.Sprintf("%v, %d instances have controllers", state.phase, state.living) },
		}
	})
}

// changed says that orders wait in the feed; rest, that those which were taken from it wait still.
type (
	changed struct{}
	rest    struct{}
)

// gone says that an instance's controller has ended.
type gone struct{ id string }

type shell struct {
	hasCaughtUp atomic.Bool
	writeTook   atomic.Int64 // how long the leader has kept the latest write waiting: see timeoutOf

	Config
	self    *actor.PID
	born    time.Time
	system  *actor.ActorSystem
	beyond  surroundings
	feed    *store.Feed
	orders  []store.Order // taken from it, and not carried out yet
	coming  bool          // a rest is on its way
	pacer   pacer         // of all messages to controllers
	pids    map[model.Instance]*actor.PID
	names   map[string]model.Instance // by actor id
	reasons map[string]error          // why a controller failed, by actor id
	checks  map[string]*health.Check  // by application

	subjects  map[model.Instance]*subject // of services that have a controller
	probing   context.Context             // ends with the agent
	endProbes func()

	endPreflights func() // of the latest specification

	quiesced bool // an instance has quiesced since the last write began
}

func (h *shell) lift(ctx actor.Context) (event, bool) {
	switch msg := ctx.Message().(type) {
	case giveUp:
		msg.lingers = h.Lingers != nil && h.Lingers()
		return msg, true
	case event:
		return msg, true
	case *process.Request:
		if _, is := msg.Body.(listControllers); is {
			process.Respond(msg.From, maps.Clone(h.pids), nil)
		}
		return nil, false
	case changed:
		return h.learn(), true
	case rest:
		h.coming = false
		return h.learn(), true
	case waveAnswer:
		h.pacer.answered(ctx, h.wavePause)
		return nil, false
	case nextWave:
		h.pacer.next(ctx, h.lives)
		return h.learn(), true
	case Renumbered:
		return renumbered{msg.Self}, true
	case LeaseEnded:
		return lapsed{msg.Term}, true
	case Stop:
		return stop{patience: msg.Patience, drain: msg.Drain}, true
	case *actor.Terminated:
		h.system.Root.Send(h.self, gone{id: msg.Who.Id}) // it has overtaken the last reports, which are in the mailbox
		return nil, false
	case gone:
		instance, known := h.names[msg.id]
		if !known {
			return nil, false
		}
		err := h.reasons[msg.id]
		delete(h.names, msg.id)
		delete(h.reasons, msg.id)
		delete(h.pids, instance)
		delete(h.subjects, instance)
		return ended{instance: instance, err: err}, true
	default:
		return nil, false
	}
}

// maxOrders is how many orders are carried out before everything else on this member has its turn. Thousands of instances that
// start at once would keep the group from its heartbeats, and the member would lose its lease.
const maxOrders = 32

// learn takes the next orders from the feed, and comes back for the rest once whatever is ready to run has run. It takes none while
// the pacer is full, whose next wave comes back for them.
func (h *shell) learn() learned {
	changes := h.feed.Take()
	if changes.Specification != nil && h.Revision != nil {
		changes.Specification = h.Revision(changes.Specification)
	}
	if s := changes.Specification; s != nil {
		h.checks = checksOf(s.Spec)
		h.inspect(s)
	}
	h.orders = append(h.orders, changes.Orders...)
	if h.pacer.full() {
		return learned{specification: changes.Specification}
	}
	next := h.orders[:min(len(h.orders), maxOrders)]
	if h.orders = h.orders[len(next):]; len(h.orders) > 0 && !h.coming {
		h.coming = true
		sendLater(h.system, h.self, rest{})
	}
	return learned{changes.Specification, next}
}

func (h *shell) lives(controller *actor.PID) bool {
	_, known := h.names[controller.GetId()]
	return known
}

func (h *shell) terminate(reason error) {
	h.feed.Close()
	h.endProbes()
	h.Ended(reason)
}

func (h *shell) failed(_ actor.Context, child *actor.PID, reason error) (event, bool) {
	h.reasons[child.Id] = reason
	return nil, false // Terminated follows
}

func (h *shell) perform(ctx actor.Context, e effect) {
	switch e := e.(type) {
	case spawn:
		h.spawn(ctx, e)
	case proceed:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Proceed{Gen: e.attempt, Step: e.steps})
	case admit:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Admit{Ticket: e.ticket})
	case yield:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Yield{For: e.to})
	case configure:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Configure{Config: e.config})
	case tell:
		if h.Logger.Enabled(context.Background(), slog.LevelDebug) {
			h.Logger.Debug("ordered", slog.String("instance", e.instance.String()), slog.String("goal", e.goal.String()))
		}
		h.pacer.send(ctx, h.pids[e.instance], e.goal)
	case tellLapsed:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Lapsed{Term: e.term})
	case release:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Release{Epoch: e.epoch})
	case shutDown:
		h.pacer.send(ctx, h.pids[e.instance], appctrl.Shutdown{})
	case show:
		h.show(e)
	case write:
		go h.write(e, h.quiesced)
		h.quiesced = false
	case hurry:
		process.After(ctx, e.patience, giveUp{during: e.during})
	case pauseFor:
		process.After(ctx, e.pause, pauseOver{key: e.key})
	case condemn:
		if h.Condemned != nil {
			h.Condemned(fmt.Errorf("%w: %s: %s", ErrVitalFailed, e.instance, e.err))
		}
	case complain:
		h.Logger.Error("a report was refused", slog.String("reason", e.what))
	case dropHandover:
		h.Logger.Warn("a handover is dropped: this member knows of no successor that has it", slog.String("instance", e.instance.String()), slog.Int("bytes", e.size))
	case quit:
		if len(e.left) > 0 {
			process.Exit(ctx, fmt.Errorf("%w: %s", ErrNotStopped, names(e.left)))
			return
		}
		process.Exit(ctx, process.ErrNormal)
	default:
		h.serve(ctx, e)
	}
}

func (h *shell) show(e show) {
	h.quiesced = h.quiesced || e.report.Phase == record.Quiesced
	if h.Here != nil {
		h.Here.show(e)
	}
	if h.Shown != nil {
		h.Shown(e.report.Instance.Unit)
	}
}

func (h *shell) spawn(ctx actor.Context, e spawn) {
	rules := e.rules
	who := new(e.instance)       // for the functions below, which would keep all of e
	isGoCode := !rules.Guarded() // a process has no handover
	cfg := appctrl.Config{
		Instance: who.String(), Member: h.Self.Name, App: h.application(who.App, rules), Lease: h.Lease, Settings: e.config,
		Limits: appctrl.Limits{
			StartTimeout: rules.StartTimeout.Std(), StopTimeout: rules.StopWithin(), RetryStop: rules.HoldsFailedStop(),
			MaxRestarts: rules.MaxRestarts(), Within: rules.Within.Std(), Restart: restartOf(rules.Restart), Phases: e.phases, Order: e.order,
			DrainTimeout: rules.DrainTimeout.Std(), CallGrace: rules.CallGrace.Std(),
			Patient: !rules.Guarded() && rules.StopTimeout.Std() == appctrl.PatientStopTimeout,
		},
		Check: h.checkOf(who.App, rules),
		Report: func(r appctrl.Report) {
			r.Lost = r.Lost && isGoCode
			if r.Lost && h.Lost != nil {
				h.Lost(*who, r.Epoch, r.Err)
			}
			h.system.Root.Send(h.self, reported{
				report: reportOf(*who, r), config: r.Config, refuses: r.Outdated, at: clustertime.Of(h.system).Now(), attempt: r.Gen, steps: r.Step, follows: r.Follows,
				waits: r.Waits, ticket: r.Ticket,
			})
		},
		Behind:     func(lag time.Duration) { h.behind(*who, lag) },
		Undeclared: func(edge appctrl.Edge) { h.system.Root.Send(h.self, undeclared{*who, edge}) },
		Restarted:  h.Restarted,
		Cluster:    &h.beyond,
		Logger:     h.Logger,
	}
	if e.service {
		h.attend(*who, &cfg)
	}
	pid := appctrl.Spawn(ctx, cfg)
	h.pids[*who], h.names[pid.Id] = pid, *who
}

// surroundings are what applications reach beyond this member.
type surroundings struct {
	dict  *gdict.Dict
	group func(name string) (*active.Target, error)
	names *global.Names
}

var _ app.Cluster = (*surroundings)(nil)

func (s *surroundings) Dict(e app.Entry) *gdict.Dict {
	return s.dict.Protected(store.Reserved).Guarded(store.WhileActive(s.dict, e))
}

func (s *surroundings) Group(name string) (*active.Target, error) { return s.group(name) }

func (s *surroundings) Names() *global.Names { return s.names }

// application is the code of an application. One that this member does not have fails to start, and so the unit goes to another.
func (h *shell) application(name string, definition spec.Application) func() app.App {
	if h.Process != nil && definition.Guarded() && !h.overridden(name) {
		return h.Process(definition.Expanded())
	}
	if code := h.Apps[name]; code != nil {
		return code
	}
	return func() app.App { return missing{name: name} }
}

// overridden says whether registered code takes the place of a command.
func (h *shell) overridden(name string) bool { return h.Preflight != nil && h.Apps[name] != nil }

// missing is an application that nobody has registered on this member.
type missing struct {
	app.Defaults
	name string
}

// Start says so.
func (m missing) Start(*app.Context, app.Start) error {
	return fmt.Errorf("agent: this member has no application %s: register it under this name, or give it a command", m.name)
}

// reportOf is what the controller of an instance said, in the words of the cluster.
func reportOf(instance model.Instance, r appctrl.Report) record.Report {
	last, several := handover.Split(r.Handover)
	return record.Report{
		Instance: instance, Phase: phaseOf(r.Phase), Role: r.Role, Epoch: r.Epoch, Handover: last, Handovers: several,
		Err: r.Err, StopFailed: r.StopFailed, Crashed: r.Crashed, Lost: r.Lost, Maintenance: r.Maintenance,
	}
}

func restartOf(r spec.Restart) appctrl.Restart {
	return map[spec.Restart]appctrl.Restart{spec.Transient: appctrl.Transient, spec.Temporary: appctrl.Temporary}[r]
}

func phaseOf(p appctrl.Phase) record.Phase {
	switch p {
	case appctrl.Idle:
		return record.Idle
	case appctrl.Starting:
		return record.Starting
	case appctrl.Running:
		return record.Running
	case appctrl.Quiescing:
		return record.Quiescing
	case appctrl.Quiesced:
		return record.Quiesced
	case appctrl.Stopping:
		return record.Stopping
	case appctrl.Failed:
		return record.Failed
	case appctrl.Completed:
		return record.Completed
	}
	return record.Unreported
}
