package app

import (
	"errors"
	"log/slog"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"

	"github.com/gendac/gendac/behaviours/process"
)

// A mailGuard stands before an actor of Props for one role.
type mailGuard struct {
	role   *Context
	name   actorName             // that it has asked for
	pid    *actor.PID            // of the actor, once it has started
	broken atomic.Pointer[error] // why the actor has failed
	late   atomic.Uint64         // messages after the role
}

var guardID = ctxext.NextContextExtensionID()

// ExtensionID implements ctxext.ContextExtension.
func (*mailGuard) ExtensionID() ctxext.ContextExtensionID { return guardID }

// guardOf is nil for an actor without one: protoactor panics if it has no room for one either.
func guardOf(c actor.Context) (g *mailGuard) {
	defer func() { _ = recover() }()
	g, _ = c.Get(guardID).(*mailGuard)
	return g
}

func (g *mailGuard) options() []actor.PropsOption {
	return []actor.PropsOption{
		actor.WithOnInit(func(c actor.Context) { c.Set(g) }),
		actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
			return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) { g.receive(next, c, envelope) }
		}),
	}
}

func (g *mailGuard) receive(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	ours := process.KnowsCalls(c.Actor())
	switch msg := envelope.Message.(type) {
	case *actor.Restarting:
		g.fail(c, errors.New("app: the actor's supervision would have restarted it, because of a panic or of a failure below it"))
	case *actor.Started:
		if g.failure() != nil {
			return // this is the restart, and a stop follows
		}
	case *actor.Stopped:
		g.releaseName()
	case actor.SystemMessage, actor.AutoReceiveMessage, actor.AutoRespond:
	case *process.Request:
		if !g.admits(c, envelope) {
			return
		}
		if !ours {
			envelope = &actor.MessageEnvelope{Header: envelope.Header, Message: msg.Body, Sender: envelope.Sender}
		}
	default:
		if !process.IsInternal(msg) && !g.admits(c, envelope) {
			return
		}
	}
	if !ours { // others see to their panics themselves
		defer func() {
			if v := recover(); v != nil {
				g.fail(c, &process.PanicError{Value: v, Stack: process.TakeStack()})
			}
		}()
	}
	next(c, envelope)
}

// admits says whether the actor may have a message, and refuses it if not.
func (g *mailGuard) admits(c actor.ReceiverContext, envelope *actor.MessageEnvelope) bool {
	if g.role.Active() && g.failure() == nil {
		return true
	}
	g.late.Add(1)
	refuse(c.ActorSystem(), c.Self(), envelope)
	return false
}

// refuse tells the sender that nobody has handled a message.
func refuse(system *actor.ActorSystem, who *actor.PID, envelope *actor.MessageEnvelope) {
	if call, is := envelope.Message.(*process.Request); is {
		process.Respond(call.From, nil, &process.ExitError{Who: who, Reason: process.ErrNoProc})
		return
	}
	system.DeadLetter.SendUserMessage(who, envelope)
}

// fail ends the actor. The first reason counts.
func (g *mailGuard) fail(c actor.ReceiverContext, reason error) {
	if !g.broken.CompareAndSwap(nil, &reason) {
		return
	}
	if failure := (*process.PanicError)(nil); errors.As(reason, &failure) {
		g.role.Logger().Error("panic in the application", slog.String("actor", c.Self().GetId()), slog.Any("panic", failure.Value), slog.String("stack", failure.Stack.String()))
	}
	c.ActorSystem().Root.Stop(c.Self())
}

func (g *mailGuard) failure() error {
	if reason := g.broken.Load(); reason != nil {
		return *reason
	}
	return nil
}

// watch returns why the actor has ended while the role was held.
func (g *mailGuard) watch() error {
	reason, err := process.AwaitEnd(g.role, g.role.System(), g.pid, nil)
	failure := g.failure()
	switch {
	case err != nil: // the role has ended, and Stop sees to the actor
		return nil
	case failure != nil:
		return failure
	case errors.Is(reason, process.ErrUnknown), process.EndingOf(reason) != process.Abnormal:
		return ErrEnded
	}
	return reason
}
