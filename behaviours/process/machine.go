package process

import (
	"errors"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"
)

// A Machine is a pure core with its shell: Step decides, Perform acts. It lives for one incarnation of its actor.
//
// Functions run one at a time in the actor's turn and must not block. The first message that Lift sees is
// *actor.Started. Effects are performed in order, all of them, before the next message; they may send to self.
type Machine[S, E, F any] struct {
	State S
	// Step decides and must be pure.
	Step func(S, E) (S, []F)
	// Lift turns the message in ctx into an event, or returns false if the core does not need it. If Lift neither lifts
	// nor answers a *Request, the caller gets ErrUnsupported.
	Lift func(ctx actor.Context) (E, bool)
	// Perform acts and decides nothing.
	Perform func(ctx actor.Context, effect F)
	// Terminate may be nil. It runs once, last, also after a panic. If it panics itself, that is only logged.
	Terminate func(reason error)

	// Stop may be nil: a stop from outside then ends the actor at once with ErrShutdown. Otherwise each stop becomes an
	// event, and the core must end the actor by an effect that calls Exit. If Stop returns false, the actor ends at once.
	// A failure on the way ends the actor too. It goes to the strategy of a plain parent only if each stop may have been the
	// machine's own: a local Stop or Poison of its PID, after its start has begun.
	Stop func(ctx actor.Context) (E, bool)
	// ObeysStop says that the machine never stops itself. No stop is then its own, and no parent's strategy may undo one.
	ObeysStop bool
	// Ready may be nil: the actor then counts as started as soon as *actor.Started is handled. Otherwise it counts as
	// started when Ready first returns true after a message, or when it says Started. StartWait and supervisors wait for
	// that.
	Ready func() bool
	// Futures makes the message of a protoactor RequestFuture a *Request, too. An error that answers it is the result of the future.
	// Without it, Lift sees the message, and answers it with ctx.Respond.
	Futures bool
	// Failed may be nil. It turns the failure of a child into an event. The child is stopping by then: protoactor never
	// restarts or resumes a child of a Machine. *actor.Terminated follows when the child is gone.
	Failed func(ctx actor.Context, child *actor.PID, reason error) (E, bool)

	// Name and Status are for Inspect: the name of the behaviour, and the part of the state to show. Without them Inspect
	// shows "process" and the whole state. Status runs in the actor's turn; if it panics, Inspect shows the panic.
	Name   string
	Status func() any

	// Host may be nil. HostOf returns it, so that a behaviour can find its own state from outside of its callbacks.
	Host any
}

// Props describes an actor that runs the machine. newMachine is called once per incarnation, when *actor.Started is
// handled, with the actor's live context. A mailbox is chosen with WithMailbox of this package, not with protoactor's.
// A supervisor strategy among opts has no effect: see Machine.Failed.
func Props[S, E, F any](newMachine func(ctx actor.Context) Machine[S, E, F], opts ...actor.PropsOption) *actor.Props {
	produce := func() actor.Actor { return &interpreter[S, E, F]{newMachine: newMachine} }
	return actor.PropsFromProducer(produce, append([]actor.PropsOption{withOwnMailbox(), actor.WithDispatcher(dispatcher{})}, opts...)...)
}

// Exit ends the calling actor with reason after the current message and all its effects; nil means ErrNormal. If it is
// called again, the first reason stays. An abnormal reason is logged; see also WithEscalation.
// It panics if ctx is not the context of an actor made with Props.
func Exit(ctx actor.Context, reason error) {
	l := mustLife(ctx, "Exit")
	if l.phase != live {
		return
	}
	if reason == nil {
		reason = ErrNormal
	}
	l.phase, l.reason = exiting, reason
	ctx.Stop(ctx.Self())
}

// interpreter is the only loop that mixes decision and action.
type interpreter[S, E, F any] struct {
	life
	newMachine func(ctx actor.Context) Machine[S, E, F]
	machine    Machine[S, E, F]
}

// Receive runs one message through the machine.
func (i *interpreter[S, E, F]) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		i.begin(ctx)
		i.guard(func() {
			i.machine = i.newMachine(ctx)
			i.take(ctx)
		})
	case *actor.Restarting:
		i.end(ErrShutdown)
		i.plane.fire(i.proc, i.reason)
	case *actor.Stopping:
		i.end(ErrShutdown)
		i.plane.markEnding(i.proc, i.reason)
	case *actor.Stopped:
		i.bury()
	case *actor.Touch: // protoactor answers it, and the mailbox holds it back until the actor is ready
	case *fired:
		if i.due(msg) {
			ctx.Receive(actor.WrapEnvelope(msg.msg))
		}
	case *Down:
		if i.expects(msg.Ref) {
			i.guard(func() { i.take(ctx) })
		}
	case *Exited:
		i.exited(ctx, msg)
	case *Request:
		i.serve(ctx, msg)
	default:
		if i.machine.Futures {
			if req, is := i.plane.askedBy(ctx.Sender(), msg); is {
				ctx.Receive(&actor.MessageEnvelope{Header: headerOf(ctx), Message: req, Sender: ctx.Sender()})
				return
			}
		}
		if i.drains { // the mailbox has its own eye on panics
			i.take(ctx)
			return
		}
		i.guard(func() { i.take(ctx) })
	}
}

func (i *interpreter[S, E, F]) take(ctx actor.Context) bool {
	if i.phase != live {
		return false
	}
	ev, ok := i.machine.Lift(ctx)
	if ok {
		i.step(ctx, ev)
	}
	i.ready()
	return ok
}

func (i *interpreter[S, E, F]) step(ctx actor.Context, ev E) {
	next, effects := i.machine.Step(i.machine.State, ev)
	i.machine.State = next
	for _, f := range effects {
		i.machine.Perform(ctx, f)
	}
}

// exited handles the end of a linked actor.
func (i *interpreter[S, E, F]) exited(ctx actor.Context, x *Exited) {
	switch {
	case !i.hears(x):
	case i.trap:
		i.guard(func() { i.take(ctx) })
	case EndingOf(x.Reason) != Normal:
		Exit(ctx, x.Reason)
	}
}

func (i *interpreter[S, E, F]) serve(ctx actor.Context, req *Request) {
	if i.phase != live {
		i.refuse(req)
		return
	}
	if !req.Take() {
		return
	}
	i.serving = req.From
	taken := false
	if i.drains {
		taken = i.take(ctx)
	} else {
		i.guard(func() { taken = i.take(ctx) })
	}
	if !taken {
		Respond(req.From, nil, ErrUnsupported)
	}
	i.owe(req.From)
	i.serving = From{}
}

// guard turns a panic into the end of this incarnation, and then into a failure that the parent's supervision sees. An
// actor without a parent ends for good, because protoactor would restart it up to ten times unasked.
func (i *interpreter[S, E, F]) guard(turn func()) {
	defer func() {
		v := recover()
		if v == nil {
			return
		}
		failure, ok := v.(*PanicError)
		if !ok {
			failure = &PanicError{Value: v, Stack: TakeStack()}
		}
		if !i.fail(failure) {
			panic(failure)
		}
	}()
	turn()
}

// fail is called by guard, and by the mailbox for panics that guard has not seen. It returns true if the parent need not
// know.
func (i *interpreter[S, E, F]) fail(failure *PanicError) (final bool) {
	if i.phase < ended {
		i.reason = nil // a panic outranks the reason of an Exit in the same turn
		i.end(failure)
		if i.orphan {
			i.plane.system.Root.Stop(i.self)
			return true
		}
		i.plane.fire(i.proc, failure)
	}
	return i.orphan
}

// end ends this incarnation: it settles the reason, runs Terminate, and answers all waiting calls.
func (i *interpreter[S, E, F]) end(reason error) {
	if i.phase >= ended {
		return
	}
	if i.reason == nil {
		i.reason = reason
	}
	i.phase = ended
	i.logEnd()
	i.terminate()
	i.settle()
}

// logEnd logs an abnormal end, unless a supervisor does.
func (l *life) logEnd() {
	if l.nursed || EndingOf(l.reason) != Abnormal {
		return
	}
	logger := l.plane.system.Logger()
	who, why := slog.String("actor", l.self.GetId()), slog.Any("reason", l.reason)
	if failure, panicked := errors.AsType[*PanicError](l.reason); panicked && l.orphan {
		logger.Error("an actor without a supervisor crashed", who, why, slog.String("stack", failure.Stack.String()))
		return
	}
	logger.Warn("an actor ended abnormally", who, why)
}

func (i *interpreter[S, E, F]) terminate() {
	defer func() {
		if v := recover(); v != nil {
			i.terminatePanicked = true
			i.plane.system.Logger().Error("panic in Terminate",
				slog.String("actor", i.self.GetId()), slog.Any("panic", v), slog.Any("reason", i.reason))
		}
	}()
	if i.machine.Terminate != nil {
		i.machine.Terminate(i.reason)
	}
}

// stop offers a stop from outside to the machine, and returns true if the machine will end the actor. A panic ends the
// actor at once: a supervisor could answer a failure with a restart, and the stop would be lost.
func (i *interpreter[S, E, F]) stop(ctx actor.Context) (deferred bool) {
	if i.phase != live || i.machine.Stop == nil {
		return false
	}
	defer func() {
		if recover() != nil {
			deferred = false // guard has ended this incarnation
		}
	}()
	i.guard(func() {
		var ev E
		if ev, deferred = i.machine.Stop(ctx); deferred {
			i.step(ctx, ev)
		}
	})
	return deferred
}

func (i *interpreter[S, E, F]) obeysStop() bool { return i.machine.ObeysStop }

// DefersStop implements StopDeferrer.
func (i *interpreter[S, E, F]) DefersStop() bool { return i.machine.Stop != nil }

func (i *interpreter[S, E, F]) ready() bool {
	if !i.isReady && i.phase == live && (i.machine.Ready == nil || i.machine.Ready()) {
		i.announce()
	}
	return i.isReady
}

// HandleFailure makes every Machine its children's supervisor: a failed child ends, and the core is told.
func (i *interpreter[S, E, F]) HandleFailure(_ *actor.ActorSystem, s actor.Supervisor, child *actor.PID, _ *actor.RestartStatistics, reason, _ any) {
	s.StopChildren(child)
	ctx, ok := s.(actor.Context)
	if !ok || i.phase != live || i.machine.Failed == nil {
		return
	}
	i.guard(func() {
		if ev, ok := i.machine.Failed(ctx, child, reasonOf(reason)); ok {
			i.step(ctx, ev)
		}
	})
}

var _ actor.SupervisorStrategy = (*interpreter[int, int, int])(nil)
