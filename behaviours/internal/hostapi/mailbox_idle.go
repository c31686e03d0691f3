package hostapi

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// showIdleness is an option for IsIdle, after all others that concern the mailbox. The length of a queue would not do, since a mailbox of
// Proto.Actor goes on counting the messages that it has dropped.
func showIdleness(props *actor.Props) {
	produce := *mailboxOf(props)
	if produce == nil {
		produce = unbounded
	}
	*mailboxOf(props) = func() actor.Mailbox { return &workerMailbox{Mailbox: produce()} }
}

// IsIdle reports whether a process is a router's worker that is between two messages.
func IsIdle(proc actor.Process) bool {
	m, shows := MailboxOf(proc).(*workerMailbox)
	return shows && !m.isBusy.Load()
}

type workerMailbox struct {
	actor.Mailbox
	isBusy atomic.Bool
}

// RegisterHandlers implements actor.Mailbox.
func (m *workerMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	var noting actor.MessageInvoker = busyNoter{invoker, &m.isBusy}
	if c, isContext := invoker.(actor.Context); isContext {
		noting = contextInvoker{c, noting}
	}
	m.Mailbox.RegisterHandlers(noting, dispatcher)
}

// A busyNoter leaves isBusy set after a panic, which ends the worker.
type busyNoter struct {
	actor.MessageInvoker
	isBusy *atomic.Bool
}

// InvokeSystemMessage implements actor.MessageInvoker. Started and the continuations of ReenterAfter come this way.
func (n busyNoter) InvokeSystemMessage(msg any) {
	n.isBusy.Store(true)
	n.MessageInvoker.InvokeSystemMessage(msg)
	n.isBusy.Store(false)
}

// InvokeUserMessage implements actor.MessageInvoker.
func (n busyNoter) InvokeUserMessage(msg any) {
	n.isBusy.Store(true)
	n.MessageInvoker.InvokeUserMessage(msg)
	n.isBusy.Store(false)
}
