package hostapi

import (
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

var unbounded = actor.Unbounded()

// hostMailbox is the type of all mailboxes of package actor, whatever their queue.
var hostMailbox = reflect.TypeOf(unbounded())

// PrimeMailbox is an option that lets an actor take messages while it is being spawned. Proto.Actor registers the name before it connects the
// mailbox, and a message that comes in between makes its sender panic.
func PrimeMailbox(props *actor.Props) {
	producer := mailboxOf(props)
	if produce := *producer; produce != nil {
		*producer = func() actor.Mailbox { return primed(produce()) }
		return
	}
	*producer = func() actor.Mailbox { return &PrimedMailbox{Mailbox: unbounded(), isDefault: true} }
}

// Primed is embedded in a mailbox that can take messages before it has its handlers.
type Primed struct{}

func (Primed) takesEarlyMessages() {}

// primed returns a mailbox that can take messages before it has its handlers.
func primed(mailbox actor.Mailbox) actor.Mailbox {
	if _, isPrimed := mailbox.(interface{ takesEarlyMessages() }); isPrimed {
		return mailbox
	}
	if reflect.TypeOf(mailbox) == hostMailbox {
		return &PrimedMailbox{Mailbox: mailbox}
	}
	return Gate(mailbox)
}

// A PrimedMailbox queues Started before any other message, and holds the run that Started asks for. The mailbox then counts as running, so
// senders only add to its queue, with that queue's own order and bound. The run begins when the spawn posts its own Started.
//
// Without an early message, nothing is queued before RegisterHandlers. So a mailbox's middleware sees nothing of a spawn that fails.
type PrimedMailbox struct {
	Primed
	actor.Mailbox
	first      heldRun
	dispatcher actor.Dispatcher
	primed     sync.Once
	suspension
	hasBegun  bool // the spawn has posted its Started
	isDefault bool
}

// IsDefault reports whether the Props have chosen no mailbox.
func (m *PrimedMailbox) IsDefault() bool { return m.isDefault }

func (m *PrimedMailbox) prime(invoker actor.MessageInvoker) {
	m.primed.Do(func() {
		m.Mailbox.RegisterHandlers(invoker, &m.first)
		m.Mailbox.PostSystemMessage(&actor.Started{})
	})
}

// RegisterHandlers implements actor.Mailbox.
func (m *PrimedMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	if !m.isDefault {
		invoker = WithDrain(invoker, m)
	}
	m.prime(invoker)
	m.dispatcher = dispatcher
	m.Mailbox.RegisterHandlers(invoker, dispatcher)
}

// PostUserMessage implements actor.Mailbox.
func (m *PrimedMailbox) PostUserMessage(msg any) {
	m.prime(nil)
	if !m.isDefault && isStartTouch(msg) {
		PostWithinLimit(func() { m.Mailbox.PostUserMessage(msg) })
		return
	}
	m.Mailbox.PostUserMessage(msg)
}

// PostSystemMessage implements actor.Mailbox.
func (m *PrimedMailbox) PostSystemMessage(msg any) {
	m.prime(nil)
	m.follow(msg)
	if _, starts := msg.(*actor.Started); !starts || m.hasBegun {
		m.Mailbox.PostSystemMessage(msg)
		return
	}
	run := m.first.run
	m.first.run, m.hasBegun = nil, true
	if run != nil { // a mailbox that its producer uses again may still be running
		m.dispatcher.Schedule(run)
	}
}

// A heldRun is a dispatcher that keeps a mailbox's run for later.
type heldRun struct{ run func() }

// Schedule implements actor.Dispatcher.
func (h *heldRun) Schedule(run func()) { h.run = run }

// Throughput implements actor.Dispatcher. A mailbox asks for it only while it runs, and has the real dispatcher by then.
func (*heldRun) Throughput() int { return 0 }

// A Drainable is a mailbox that knows whether it is suspended.
type Drainable interface {
	actor.Mailbox
	isSuspended() bool
}

// A suspension follows the system messages that suspend and resume a mailbox.
type suspension struct{ suspended atomic.Bool }

func (s *suspension) follow(msg any) {
	switch msg.(type) {
	case *actor.SuspendMailbox:
		s.suspended.Store(true)
	case *actor.ResumeMailbox:
		s.suspended.Store(false)
	}
}

func (s *suspension) isSuspended() bool { return s.suspended.Load() }

// A drainer resumes the mailbox of an actor that has ended, which then drops its messages. A panic leaves the mailbox suspended, so a sender
// would wait for ever at a bounded queue that is full.
type drainer struct {
	actor.MessageInvoker
	mailbox  Drainable
	registry *actor.ProcessRegistryValue
	id       string
	proc     actor.Process
}

// WithDrain returns an invoker that empties the mailbox when the actor has ended. That needs an invoker which is the actor's context.
func WithDrain(invoker actor.MessageInvoker, mailbox Drainable) actor.MessageInvoker {
	c, isContext := invoker.(actor.Context)
	if !isContext {
		return invoker
	}
	d := &drainer{MessageInvoker: invoker, mailbox: mailbox, registry: c.ActorSystem().ProcessRegistry, id: c.Self().GetId()}
	d.proc, _ = d.registry.GetLocal(d.id)
	return d
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (d *drainer) InvokeSystemMessage(msg any) {
	d.MessageInvoker.InvokeSystemMessage(msg)
	if holder, _ := d.registry.GetLocal(d.id); holder != d.proc && d.mailbox.isSuspended() {
		d.mailbox.PostSystemMessage(&actor.ResumeMailbox{})
	}
}
