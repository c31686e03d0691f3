package hostapi

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// stoppableHead is an option for the Props of a router's head, after the one that chooses its mailbox. The head sends a broadcast within
// Receive, so the full mailbox of a hung routee would keep it from ever handling its Stop.
func stoppableHead(props *actor.Props) {
	running, stop := context.WithCancel(context.Background())
	produce, mailbox := *producerOf(props), *mailboxOf(props)
	*producerOf(props) = func(system *actor.ActorSystem) actor.Actor { return head{produce(system), running.Done()} }
	*mailboxOf(props) = func() actor.Mailbox { return headMailbox{mailbox(), stop} }
}

// A headMailbox tells its head of a Stop that is queued.
type headMailbox struct {
	actor.Mailbox
	stop func()
}

// PostSystemMessage implements actor.Mailbox.
func (m headMailbox) PostSystemMessage(msg any) {
	m.Mailbox.PostSystemMessage(msg)
	if _, stops := msg.(*actor.Stop); stops {
		m.stop()
	}
}

// A head waits for the sends of each message, which keeps their order. Once a Stop is queued, it waits only for postLimit.
type head struct {
	actor.Actor
	stopping <-chan struct{}
}

// Receive implements actor.Actor.
func (h head) Receive(ctx actor.Context) {
	if _, starts := ctx.Message().(*actor.Started); starts { // the router keeps this context, and routes through it
		h.Actor.Receive(ctx)
		return
	}
	out := &outbox{Context: ctx}
	h.Actor.Receive(out)
	if len(out.sends) == 0 {
		return
	}
	if panicked := h.await(out.flush()); panicked != nil {
		panic(panicked)
	}
}

func (h head) await(sent <-chan any) (panicked any) {
	select {
	case panicked = <-sent:
		return panicked
	case <-h.stopping:
	}
	select {
	case panicked = <-sent:
	case <-time.After(postLimit):
	}
	return panicked
}

// An outbox collects what a head sends during one message.
type outbox struct {
	actor.Context
	sends []func()
}

// Send implements actor.Context.
func (o *outbox) Send(to *actor.PID, msg any) {
	o.sends = append(o.sends, func() { o.Context.Send(to, msg) })
}

// RequestWithCustomSender implements actor.Context.
func (o *outbox) RequestWithCustomSender(to *actor.PID, msg any, sender *actor.PID) {
	o.sends = append(o.sends, func() { o.Context.RequestWithCustomSender(to, msg, sender) })
}

// Respond implements actor.Context.
func (o *outbox) Respond(msg any) {
	if o.Sender() == nil {
		o.Context.Respond(msg)
		return
	}
	o.Send(o.Sender(), msg)
}

// flush sends in a goroutine. The channel gets what a send has panicked with, or nil.
func (o *outbox) flush() <-chan any {
	sent := make(chan any, 1)
	go func() {
		defer func() { sent <- recover() }()
		for _, send := range o.sends {
			send()
		}
	}()
	return sent
}
