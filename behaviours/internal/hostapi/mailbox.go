package hostapi

import (
	"reflect"

	"github.com/asynkron/protoactor-go/actor"
)

// hostMailbox is the type of all mailboxes of package actor, whatever their queue.
var hostMailbox = reflect.TypeOf(actor.Unbounded()())

// PrimeMailbox is an option that lets an actor take messages while it is being spawned. Proto.Actor registers the name before it connects the
// mailbox, and a message that comes in between makes its sender panic. Mailboxes of other types than Proto.Actor's stay as they are.
func PrimeMailbox(props *actor.Props) {
	producer := mailboxOf(props)
	produce, isDefault := *producer, *producer == nil
	if isDefault {
		produce = actor.Unbounded()
	}
	*producer = func() actor.Mailbox {
		made := produce()
		if reflect.TypeOf(made) != hostMailbox {
			return made
		}
		m := &PrimedMailbox{Mailbox: made, isDefault: isDefault}
		made.RegisterHandlers(nil, &m.first)
		made.PostSystemMessage(&actor.Started{})
		return m
	}
}

// A PrimedMailbox has Started in its queue before anybody can reach it. The mailbox then counts as running, so senders only add to its queue,
// with that queue's own order and bound. The first run begins when the spawn posts its Started.
type PrimedMailbox struct {
	actor.Mailbox
	first      heldRun
	dispatcher actor.Dispatcher
	isDefault  bool
}

// IsDefault reports whether the Props have chosen no mailbox.
func (m *PrimedMailbox) IsDefault() bool { return m.isDefault }

// RegisterHandlers implements actor.Mailbox.
func (m *PrimedMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	m.dispatcher = dispatcher
	m.Mailbox.RegisterHandlers(invoker, dispatcher)
}

// PostSystemMessage implements actor.Mailbox.
func (m *PrimedMailbox) PostSystemMessage(msg any) {
	if _, starts := msg.(*actor.Started); !starts || m.first.run == nil {
		m.Mailbox.PostSystemMessage(msg)
		return
	}
	run := m.first.run
	m.first.run = nil
	m.dispatcher.Schedule(run)
}

// A heldRun is a dispatcher that keeps a mailbox's run for later.
type heldRun struct{ run func() }

// Schedule implements actor.Dispatcher.
func (h *heldRun) Schedule(run func()) { h.run = run }

// Throughput implements actor.Dispatcher. A mailbox asks for it only while it runs, and has the real dispatcher by then.
func (*heldRun) Throughput() int { return 0 }
