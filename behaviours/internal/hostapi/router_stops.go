package hostapi

import (
	"log/slog"
	"reflect"
	"runtime/debug"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
)

// finishStops wraps the function that ends every spawn, and changes only the actors at or below Props with FinishStops, and below the head
// of a router that gendac has spawned.
// Proto.Actor never finishes a stop during which the actor panics or gets a late Restart, and its parent would wait for that actor for ever.
// In an application, package app has the same rule for all actors, and comes first.
//
// A spawn middleware could not do this: to add one rebuilds the user's chain, which resets the state that the actors of one Props share.
func finishStops(spawn actor.SpawnFunc) actor.SpawnFunc {
	return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		if !wantsFinisher(props) && !passesOnFinisher(system, parent) {
			return spawn(system, id, props, parent)
		}
		own, produce := *props, *mailboxOf(props)
		if produce == nil {
			produce = unbounded
		}
		*mailboxOf(&own) = func() actor.Mailbox { return finishingMailbox{produce(), &own} }
		return spawn(system, id, &own, parent)
	}
}

// FinishStops is an option for a plain actor, after all that choose or wrap its mailbox. It marks the Props for finishStops. A later wrapper
// hides the mark, as that of package app does.
func FinishStops(props *actor.Props) { *mailboxOf(props) = finishedProducer(*mailboxOf(props)).produce }

type finishedProducer actor.MailboxProducer

func (p finishedProducer) produce() actor.Mailbox { return p() }

var finishedMark = reflect.ValueOf(finishedProducer(nil).produce).Pointer()

func wantsFinisher(props *actor.Props) bool {
	return reflect.ValueOf(*mailboxOf(props)).Pointer() == finishedMark
}

// HasMailboxFrom reports whether the mailbox producer of the Props is in the same source file as function.
func HasMailboxFrom(props *actor.Props, function any) bool {
	return *mailboxOf(props) != nil && fileOf(*mailboxOf(props)) == fileOf(function)
}

// passesOnFinisher reports whether the children of an actor get a finisher.
func passesOnFinisher(system *actor.ActorSystem, parent actor.SpawnerContext) bool {
	id := parent.Self().GetId()
	if strings.HasSuffix(id, HeadSuffix) {
		if _, isHead := parent.Actor().(head); isHead {
			return true
		}
	}
	proc, _ := system.ProcessRegistry.GetLocal(id)
	_, hasFinisher := MailboxOf(proc).(finishingMailbox)
	return hasFinisher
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

// An invokingContext is Proto.Actor's own context of an actor. A mailbox may look for any of its sides.
type invokingContext interface {
	actor.Context
	actor.MessageInvoker
	actor.Supervisor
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
