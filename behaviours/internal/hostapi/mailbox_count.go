package hostapi

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// countMessages is an option for Taken, after all others that concern the mailbox. The length of a queue would not tell a busy actor
// from a hung one, since messages may come as fast as they go.
func countMessages(props *actor.Props) {
	produce := *mailboxOf(props)
	if produce == nil {
		produce = unbounded
	}
	*mailboxOf(props) = func() actor.Mailbox { return &countedMailbox{Mailbox: produce()} }
}

// Taken returns how many messages the head or a worker of a router has begun before it began to stop. It is zero for other processes.
func Taken(proc actor.Process) uint64 {
	if m, counts := MailboxOf(proc).(*countedMailbox); counts {
		return m.taken.Load()
	}
	return 0
}

// Accepted returns Taken, and with it the messages that wait.
func Accepted(proc actor.Process) uint64 {
	if m, counts := MailboxOf(proc).(*countedMailbox); counts {
		return uint64(max(m.UserMessageCount(), 0)) + m.taken.Load()
	}
	return 0
}

type countedMailbox struct {
	actor.Mailbox
	taken atomic.Uint64
}

// RegisterHandlers implements actor.Mailbox.
func (m *countedMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	var counting actor.MessageInvoker = &counter{MessageInvoker: invoker, taken: &m.taken}
	if c, isContext := invoker.(actor.Context); isContext {
		counting = contextInvoker{c, counting}
	}
	m.Mailbox.RegisterHandlers(counting, dispatcher)
}

type counter struct {
	actor.MessageInvoker
	taken      *atomic.Uint64
	isStopping bool // the actor still takes messages while it waits for its children
}

// InvokeSystemMessage implements actor.MessageInvoker.
func (c *counter) InvokeSystemMessage(msg any) {
	if _, stops := msg.(*actor.Stop); stops {
		c.isStopping = true
	}
	c.MessageInvoker.InvokeSystemMessage(msg)
}

// InvokeUserMessage implements actor.MessageInvoker.
func (c *counter) InvokeUserMessage(msg any) {
	if !c.isStopping {
		c.taken.Add(1)
	}
	c.MessageInvoker.InvokeUserMessage(msg)
}
