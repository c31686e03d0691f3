package appctrl

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/actors/plumbing/drain"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
)

// A Config describes one instance and its rules. Instance, App and Lease must be set.
type Config struct {
	Instance   string              // group/application, unique on the member
	Member     string              // the name of this member
	App        func() app.App      // makes a fresh value of the application; may panic, which is a failed start
	Lease      *lease.Lease        // the member's lease
	Settings   app.Config          // the configuration that the instance begins with; Configure gives it another
	Limits     Limits              // its rules
	Check      *health.Check       // how the instance is asked whether it is well while it runs; nil: not at all
	Report     func(Report)        // called in the controller's turn, in order; must not block; nil ignores
	Undeclared func(Edge)          // called likewise with a change of phase that the table of this package lacks; nil ignores
	Restarted  func(string)        // called likewise with Instance at each start of kind app.Restart; nil ignores
	Cluster    app.Cluster         // what the application reaches beyond its member; nil: nothing
	Logger     *slog.Logger        // nil discards
	Behind     func(time.Duration) // called by any goroutine with how far a standby is behind, first before that is reported as running; must not block; nil ignores

	Host   string            // see app.Context.Host
	Peer   func() app.Peer   // see app.Context.Peer; nil: nobody
	Record func() app.Record // see app.Context.Record; nil: nothing is stored
	// Enters is called before each App.Start, in its goroutine, for whoever probes the value. It must not block; nil ignores.
	Enters func(app.App, *app.Context)
}

// setDefaults fills in what was left zero. A Config without its three needed fields is a bug of the caller.
func (c *Config) setDefaults() {
	if c.Instance == "" || c.App == nil || c.Lease == nil {
		panic("appctrl: Config needs Instance, App and Lease")
	}
	c.Limits.setDefaults()
	if c.Report == nil {
		c.Report = func(Report) {}
	}
	if c.Undeclared == nil {
		c.Undeclared = func(Edge) {}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
}

// Spawn starts the controller actor of one instance. It takes Goal, Configure, Proceed, Admit, Yield, Follow, Maintain, Release, Lapsed, Detach and Shutdown, by value. A stop from outside
// is an orderly Shutdown too, a second one ends it at once: the Context is left and the instance gets its Stop on its own
// time. The controller starts Idle and reports nothing before its first goal. Its parent is the root, or an actor of package process:
// another one would restart a controller that panics. Spawn panics if cfg lacks Instance, App or Lease.
func Spawn(parent actor.SpawnerContext, cfg Config) *actor.PID {
	cfg.setDefaults()
	controller := parent.SpawnPrefix(controllerProps, cfg.Instance)
	parent.ActorSystem().Root.Send(controller, &cfg) // first, since nobody else knows the PID
	return controller
}

// controllerProps are for all controllers, as instanceProps are for all instances. A controller's Config is its first message.
var controllerProps = process.Props(func(actor.Context) process.Machine[state, input, effect] {
	h := &shell{disarm: func() {}}
	return process.Machine[state, input, effect]{Step: h.step, Lift: h.lift, Perform: h.perform, Stop: h.stop, Terminate: h.terminate}
}, process.WithLargeStack()) // a step passes the state by value, through frames of more than 8 KB in all

// start is the state of the controller before its first step.
func (c *Config) start() state {
	return newState(c.Instance, &c.Limits, c.Settings)
}

// shell acts for one controller. It decides nothing.
type shell struct {
	cfg      *Config // nil until it comes
	told     Phase   // last
	system   *actor.ActorSystem
	inst     *actor.PID // the current value's actor
	role     heldRole
	disarm   func()
	journal  journal
	waits    Wait // as last reported
	ticket   uint32
	asked    bool // a stop from outside has become a Shutdown
	restarts restarts

	latest atomic.Pointer[instance] // the actor behind inst, once that has begun
}

func (h *shell) lift(ctx actor.Context) (input, bool) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		h.system = ctx.ActorSystem()
	case *Config:
		h.cfg = msg
	case broke:
		msg.IsTree = msg.Unwell && h.role.isTree()
		if msg.Unwell && !msg.IsTree && h.role.isDraining() { // a Receive that hangs would take the whole drain timeout
			h.role.leave()
		}
		if !msg.Ended {
			process.Outcomes(h.system).Crashed(h.cfg.Instance, msg.Reason)
		}
		return h.input(msg), true
	case expired:
		if msg.What == retryDeadline && h.role.isWriting() { // the steps of the wait would push all others out of the journal
			h.disarm = process.After(ctx, writePoll, msg)
			break
		}
		if extra := h.role.overtime(msg); extra > 0 {
			h.disarm = process.After(ctx, extra, msg)
			break
		}
		return h.input(msg), true
	case event:
		return h.input(msg), true
	case *process.Request:
		if _, is := msg.Body.(readJournal); is {
			process.Respond(msg.From, h.journal.copy(h.cfg.start), nil)
		}
	}
	return input{}, false
}

// input adds the facts of the moment to an event.
func (h *shell) input(ev event) input {
	in := input{At: time.Now(), Event: ev}
	h.cfg.Lease.NoticeSuspend() // no order is carried out under a lease from before a suspend
	if term, _ := h.cfg.Lease.Current(); h.cfg.Lease.Holds(term) {
		in.Held = term
	}
	return in
}

// step notes each step in the journal.
func (h *shell) step(s state, in input) (state, []effect) {
	if s.Limits == nil { // it is the first
		s = h.cfg.start()
	}
	next, fx := step(s, in)
	if endsActiveRole(s, next) && h.role.fenceJournals() {
		in.Writing = true
		next, fx = step(s, in)
	}
	h.journal.add(h.cfg.start, s, in, next, fx)
	if edge, lacks := undeclared(s, in, next); lacks {
		h.cfg.Logger.LogAttrs(context.Background(), slog.LevelError, "a change that no table has: report it as a bug of gendac, with the journal", h.named(slog.String("what", edge.String()))...)
		h.cfg.Undeclared(edge)
	}
	return next, fx
}

func (h *shell) stop(ctx actor.Context) (input, bool) {
	if h.cfg == nil {
		return input{}, false // there is nothing to end
	}
	again := h.asked
	h.asked = true
	h.takeTurnUnasked(ctx)
	return h.input(Shutdown{}), !again
}

// takeTurnUnasked bounds the wait for a turn after a stop from outside, since the parent that gives turns may have ended. The later
// instances get their time to stop first. The role ends at once, because that parent would also have told of the end of the lease.
func (h *shell) takeTurnUnasked(ctx actor.Context) {
	if h.asked && h.waits == ToStop {
		h.role.leave()
		process.After(ctx, h.cfg.Limits.Order.Later, Admit{Ticket: h.ticket})
	}
}

func (h *shell) terminate(error) {
	h.role.leave()
	h.restarts.end()
	if h.inst != nil {
		h.system.Root.Stop(h.inst)
	}
}

func (h *shell) perform(ctx actor.Context, effect effect) {
	switch fx := effect.(type) {
	case spawnInstance:
		h.spawn(ctx, fx.Gen)
	case enterRole:
		h.role.leave()
		entry, leave := app.Enter(h.entry(ctx, fx))
		leaving := departure.Of(entry)
		leaving.IsPatient, leaving.IsUnchecked = h.cfg.Limits.Patient, h.cfg.Limits.StopTimeout == UncheckedStopTimeout
		leaving.DrainTimeout, leaving.CallGrace = drain.Times(h.cfg.Limits.DrainTimeout, h.cfg.Limits.CallGrace)
		leaving.Succession = h.restarts.of(fx.Start)
		h.role = heldRole{departure: leaving, context: entry, end: leave}
		ctx.Send(h.inst, &enter{gen: fx.Gen, ctx: entry, start: fx.Start})
		if fx.Start.Role == app.Active { // calls wait for the end of Start in the instance's mailbox
			h.role.shut = doors.Open(h.system, h.cfg.Instance, fx.Start.Epoch, entry, h.inst)
		}
		if fx.Start.Kind == app.Restart && h.cfg.Restarted != nil {
			h.cfg.Restarted(h.cfg.Instance)
		}
	case enterPhase:
		ctx.Send(h.inst, &pass{gen: fx.Gen, name: fx.Name, start: fx.Start})
	case reconfigure:
		ctx.Send(h.inst, &adopt{gen: fx.Gen, config: fx.Config})
	case revoke:
		h.role.leave()
	case leaveRole:
		ctx.Send(h.inst, &leave{gen: fx.Gen, by: fx.By, drain: h.role.depart(fx.Manner)})
	case maintain:
		ctx.Send(h.inst, &fx)
	case follow:
		ctx.Send(h.inst, &fx)
	case killInstance:
		h.role.leave()
		ctx.Stop(h.inst)
		endCalls(h.role.context)
		if killed := h.latest.Swap(nil); fx.Abandon && !h.cfg.Limits.RetryStop {
			found := hangs.Hang{Instance: h.cfg.Instance, Epoch: h.role.context.Epoch(), HasRun: h.told != Starting}
			time.AfterFunc(hangGrace, func() { h.noteHang(killed, found) })
		}
		h.inst, h.role = nil, heldRole{} // what the Context held is free
	case arm:
		h.role.armed, h.role.armedAt = fx, time.Now()
		h.disarm()
		h.disarm = process.After(ctx, fx.After, expired{Gen: fx.Gen, What: fx.What})
	case disarm:
		h.disarm()
		h.disarm = func() {} // what it held is free
	case tellReport:
		h.restarts.note(fx.Report.Phase)
		h.tell(fx.Report)
		h.waits, h.ticket = fx.Report.Waits, fx.Report.Ticket
		h.takeTurnUnasked(ctx)
	case endController:
		process.Exit(ctx, process.ErrNormal)
	}
}

// spawn starts the instance's actor beside the controller, not below it: a parent cannot end before its children, and a
// callback that never returns must not keep the controller from ending.
func (h *shell) spawn(ctx actor.Context, gen uint64) {
	h.inst = h.system.Root.SpawnPrefix(instanceProps, ctx.Self().GetId()+"/")
	ctx.Send(h.inst, &origin{newApp: h.cfg.App, control: ctx.Self(), check: h.cfg.Check, enters: h.cfg.Enters, born: gen, latest: &h.latest})
}

func (h *shell) entry(ctx actor.Context, fx enterRole) app.Entry {
	self, root, gen := ctx.Self(), h.system.Root, fx.Gen
	return app.Entry{
		Instance: h.cfg.Instance, Member: h.cfg.Member,
		Role: fx.Start.Role, Epoch: fx.Start.Epoch,
		Lease: h.cfg.Lease, Term: fx.Term, Config: fx.Config, StopTimeout: h.cfg.Limits.StopTimeout, Order: h.cfg.Limits.Order,
		Host: h.cfg.Host, Peer: h.cfg.Peer, Record: h.cfg.Record, Behind: h.cfg.Behind, Cluster: h.cfg.Cluster, Logger: h.cfg.Logger, Self: h.inst, System: h.system,
		Fail: func(err error) {
			ev := broke{Gen: gen, Reason: text(err), Ended: errors.Is(err, app.ErrEnded)}
			if unwell, is := errors.AsType[*health.BrokenError](err); is {
				ev.Unwell, ev.WellFor = true, unwell.WellFor
			}
			root.Send(self, ev)
		},
	}
}

func (h *shell) tell(r Report) {
	level := slog.LevelInfo
	switch r.Err {
	case "":
	case LeaseLost: // the member logs a lapse once, for all its instances
		level = slog.LevelDebug
	default:
		level = slog.LevelWarn
	}
	h.cfg.Logger.LogAttrs(context.Background(), level, "instance changed",
		h.named(slog.String("from", h.told.String()), slog.String("to", r.Phase.String()), slog.String("role", r.Role.String()), slog.Uint64("epoch", r.Epoch), slog.String("err", r.Err))...)
	h.told = r.Phase
	h.cfg.Report(r)
}

// named puts the instance before what is logged of it. A logger for each instance would cost memory for as long as it runs.
func (h *shell) named(facts ...slog.Attr) []slog.Attr {
	return append([]slog.Attr{slog.String("instance", h.cfg.Instance), slog.String("member", h.cfg.Member)}, facts...)
}

func text(err error) string {
	if err == nil {
		return "no reason given"
	}
	return reasonOf(err)
}
