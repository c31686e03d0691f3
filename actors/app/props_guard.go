package app

import (
	"errors"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"

	"github.com/gendac/gendac/behaviours/process"
)

// A mailGuard is one activation of an application of Props. It stands before the top actor, and every descendant has it in its context.
type mailGuard struct {
	role   *Context
	start  Start
	tree   *tree
	route  callRoute
	name   actorName                 // the name that takeName has asked for
	top    atomic.Pointer[actor.PID] // nil until the top actor is spawned
	broken atomic.Pointer[error]     // why the top actor has failed
	late   atomic.Uint64             // messages after the role

	topEnded      atomic.Bool // the top actor has ended, so its name may be another's by now
	handoverTaken atomic.Bool
	handoverLost  atomic.Bool              // one actor has replaced the handover of another
	handover      atomic.Pointer[handover] // the latest call of HandOver
}

// guardID is the highest, so a context that has a guard has room for the marks.
var callMarkID, endMarkID, guardID = ctxext.NextContextExtensionID(), ctxext.NextContextExtensionID(), ctxext.NextContextExtensionID()

func newGuard(role *Context, s Start) *mailGuard {
	system := role.System()
	return &mailGuard{
		role: role, start: s, tree: newTree(system),
		route: callRoute{system: system, front: frontOf(role), queued: map[*process.Request]*callee{}},
	}
}

// ExtensionID implements ctxext.ContextExtension.
func (*mailGuard) ExtensionID() ctxext.ContextExtensionID { return guardID }

// guardOf is nil for an actor without one: protoactor panics if it has no room for one either.
func guardOf(c actor.ReceiverContext) (g *mailGuard) {
	defer func() { _ = recover() }()
	g, _ = c.Get(guardID).(*mailGuard)
	return g
}

// guardTop is the middleware of the top actor, or of each worker if that is a pool.
func (g *mailGuard) guardTop(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) { g.receive(next, c, envelope) }
}

func (g *mailGuard) receive(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	switch envelope.Message.(type) {
	case *actor.Restarting:
		g.fail(c.Self().GetId(), errors.New("app: the actor's supervision would have restarted it, because of a panic or of a failure below it"))
	case *actor.Started:
		if g.failure() != nil {
			return // this is the restart, and a stop follows
		}
	case *actor.Stopped:
		if c.Self().GetId() == g.name.id {
			g.releaseName()
		}
	}
	envelope, admitted := g.screen(c, envelope)
	if !admitted {
		return
	}
	if !process.KnowsCalls(c.Actor()) { // others see to their panics themselves
		defer func() {
			if v := recover(); v != nil {
				g.fail(c.Self().GetId(), &process.PanicError{Value: v, Stack: process.TakeStack()})
			}
		}()
	}
	next(c, envelope)
}

// screen returns a message as the actor is to get it, or false if it has refused the message.
func (g *mailGuard) screen(c actor.ReceiverContext, envelope *actor.MessageEnvelope) (*actor.MessageEnvelope, bool) {
	switch msg := envelope.Message.(type) {
	case actor.SystemMessage, actor.AutoReceiveMessage, actor.AutoRespond:
		return envelope, true
	case *process.Request:
		if !process.KnowsCalls(c.Actor()) {
			return &actor.MessageEnvelope{Header: envelope.Header, Message: msg.Body, Sender: envelope.Sender}, g.admits(c, envelope)
		}
	}
	return envelope, process.IsInternal(envelope.Message) || g.admits(c, envelope)
}

// admits says whether the actor may have a message, and refuses it if not.
func (g *mailGuard) admits(c actor.ReceiverContext, envelope *actor.MessageEnvelope) bool {
	if g.role.Active() && g.failure() == nil {
		return true
	}
	g.turnAway(c, envelope)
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

// fail ends the top actor, because it or one of its workers has failed. The first reason counts.
func (g *mailGuard) fail(id string, reason error) {
	if !g.broken.CompareAndSwap(nil, &reason) {
		return
	}
	if failure := (*process.PanicError)(nil); errors.As(reason, &failure) {
		g.logPanic(id, failure)
	}
	if top := g.top.Load(); top != nil { // otherwise topSpawner finds the failure
		g.role.System().Root.Stop(top)
	}
}

func (g *mailGuard) failure() error {
	if reason := g.broken.Load(); reason != nil {
		return *reason
	}
	return nil
}

// watch returns why the actor has ended while the role was held.
func (g *mailGuard) watch() error {
	reason, err := process.AwaitEnd(g.role, g.role.System(), g.top.Load(), nil)
	if err == nil {
		g.topEnded.Store(true)
	}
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
