package app

import (
	"errors"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/ctxext"

	"github.com/gendac/gendac/behaviours/process"
)

var errLeaseEnded = errors.New("app: the lease has ended")

// An endMark is in the context of an actor that has stopped. Protoactor revives such an actor if its parent answers an earlier panic late.
type endMark struct{}

// ExtensionID implements ctxext.ContextExtension.
func (endMark) ExtensionID() ctxext.ContextExtensionID { return endMarkID }

// cutOff is the middleware of every actor of an activation. It keeps the actor from working when a successor may run.
func (g *mailGuard) cutOff(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		if c.Get(endMarkID) != nil {
			return
		}
		switch envelope.Message.(type) {
		case *actor.Stopped:
			c.Set(endMark{})
			defer g.survivePanic(c.Self())
		case *actor.Stopping:
			defer g.survivePanic(c.Self())
		case actor.SystemMessage, actor.AutoReceiveMessage, actor.AutoRespond:
		default:
			if leaseEnded(g.role) && !defersStop(c.Actor()) {
				g.turnAway(c, envelope)
				return
			}
		}
		next(c, envelope)
	}
}

// turnAway refuses a message that is too late. A refusal is not refused in its turn.
func (g *mailGuard) turnAway(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	if _, isRefusal := envelope.Message.(*actor.DeadLetterResponse); !isRefusal && !process.IsInternal(envelope.Message) {
		g.late.Add(1)
		refuse(c.ActorSystem(), c.Self(), envelope)
	}
}

// survivePanic is deferred. Protoactor never finishes a stop during which the actor has panicked.
func (g *mailGuard) survivePanic(who *actor.PID) {
	if v := recover(); v != nil {
		g.logPanic(who.GetId(), &process.PanicError{Value: v, Stack: process.TakeStack()})
	}
}

func (g *mailGuard) logPanic(id string, failure *process.PanicError) {
	g.role.Logger().Error("panic in the application", slog.String("actor", id), slog.Any("panic", failure.Value), slog.String("stack", failure.Stack.String()))
}

func leaseEnded(role *Context) bool {
	return role.entry.Lease != nil && !role.entry.Lease.Holds(role.entry.Term)
}

// defersStop reports whether an actor needs its messages in order to end, as a supervisor does.
func defersStop(a actor.Actor) bool {
	machine, is := a.(interface{ DefersStop() bool })
	return is && machine.DefersStop()
}
