package hostapi

import (
	"log/slog"
	"runtime/debug"

	"github.com/asynkron/protoactor-go/actor"
)

// finishStops is the spawn middleware of a router's head, and of the actors below it that have no other. Proto.Actor never finishes a stop
// during which the actor panics or gets a late Restart, and a pool would wait for that actor for ever. In an application, package app has
// the same rule for all actors, and comes first.
func finishStops(next actor.SpawnFunc) actor.SpawnFunc {
	return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		// The actors of one Props share the state of its middleware. Clone and WithSpawnMiddleware rebuild the chain, which resets that state.
		own := *props
		if len(*spawnMiddlewareOf(props)) == 0 {
			own.Configure(actor.WithSpawnMiddleware(finishStops))
		}
		if isForOneActor := *spawnerOf(props) == nil; isForOneActor {
			produce := *mailboxOf(props)
			if produce == nil {
				produce = unbounded
			}
			*mailboxOf(&own) = func() actor.Mailbox { return finishingMailbox{produce(), &own} }
		}
		return next(system, id, &own, parent)
	}
}

// A finishingMailbox gives its messages to a finisher.
type finishingMailbox struct {
	actor.Mailbox
	props *actor.Props
}

// RegisterHandlers implements actor.Mailbox.
func (m finishingMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	if c, isContext := invoker.(invokingContext); isContext {
		invoker = &finisher{invokingContext: c, props: m.props}
	}
	m.Mailbox.RegisterHandlers(invoker, dispatcher)
}

// An invokingContext is Proto.Actor's own context of an actor. The mailboxes of gendac need both of its sides.
type invokingContext interface {
	actor.Context
	actor.MessageInvoker
}

// A finisher lets nothing undo an actor's stop. It adds its middleware only at the Stop, because any middleware changes what Forward sends.
type finisher struct {
	invokingContext
	props      *actor.Props // no other actor has these
	isStopping bool
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (f *finisher) InvokeSystemMessage(msg any) {
	if _, restarts := msg.(*actor.Restart); restarts && f.isStopping {
		return
	}
	if _, stops := msg.(*actor.Stop); stops && !f.isStopping {
		chain := receiverChainOf(f.props)
		*chain, f.isStopping = logPanics(*chain), true
	}
	f.invokingContext.InvokeSystemMessage(msg)
}

// logPanics is a receiver middleware. Next is nil if the actor has no other.
func logPanics(next actor.ReceiverFunc) actor.ReceiverFunc {
	if next == nil {
		next = actor.ReceiverContext.Receive
	}
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		defer func() {
			if v := recover(); v != nil {
				c.ActorSystem().Logger().Warn("an actor has panicked after it began to stop",
					slog.String("actor", c.Self().GetId()), slog.Any("panic", v), slog.String("stack", string(debug.Stack())))
			}
		}()
		next(c, envelope)
	}
}
