package hostapi

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// stoppableHead is an option for the Props of a router's head, after the one that chooses its mailbox. The head sends a broadcast within
// Receive, so the full mailbox of a hung routee would keep it from ever handling its Stop.
func stoppableHead(props *actor.Props) {
	patience, giveUp := context.WithCancel(context.Background())
	produce, mailbox := *producerOf(props), *mailboxOf(props)
	*producerOf(props) = func(system *actor.ActorSystem) actor.Actor { return head{produce(system), patience} }
	*mailboxOf(props) = func() actor.Mailbox { return headMailbox{mailbox(), giveUp} }
}

// sendLimit is how long a head goes on waiting at a full mailbox after a Stop. It ends within the 10 s for which a router's Stop waits.
const sendLimit = 9 * time.Second

// A headMailbox tells its head that a Stop has waited for sendLimit.
type headMailbox struct {
	actor.Mailbox
	giveUp func()
}

// PostSystemMessage implements actor.Mailbox.
func (m headMailbox) PostSystemMessage(msg any) {
	if _, stops := msg.(*actor.Stop); stops {
		time.AfterFunc(sendLimit, m.giveUp)
	}
	m.Mailbox.PostSystemMessage(msg)
}

// A head waits for the sends of each message, which keeps their order. When its Stop is overdue, it passes over full mailboxes, and
// makes dead letters of later messages.
type head struct {
	actor.Actor
	patience context.Context // ends when a Stop is overdue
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
	if h.patience.Err() != nil {
		ctx.ActorSystem().DeadLetter.SendUserMessage(ctx.Self(), &actor.MessageEnvelope{Message: ctx.Message(), Sender: ctx.Sender()})
		return
	}
	select {
	case panicked := <-out.flush():
		if panicked != nil {
			panic(panicked)
		}
	case <-h.patience.Done():
		out.flushAtOnce()
	}
}

// An outbox collects what a head sends during one message.
type outbox struct {
	actor.Context
	sends []func()
	begun atomic.Int64 // how many of sends somebody has taken on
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

// flush sends in a goroutine, one after another. The channel gets what a send has panicked with, or nil.
func (o *outbox) flush() <-chan any {
	sent := make(chan any, 1)
	go func() {
		defer func() { sent <- recover() }()
		for next := o.begun.Add(1); next <= int64(len(o.sends)); next = o.begun.Add(1) {
			o.sends[next-1]()
		}
	}()
	return sent
}

// flushAtOnce makes the remaining sends side by side, and waits up to postLimit for them. It drops their panics, since the head is ending.
func (o *outbox) flushAtOnce() {
	limit, cancel := context.WithTimeout(context.Background(), postLimit)
	defer cancel()
	var flushes []<-chan any
	for range int64(len(o.sends)) - o.begun.Load() {
		flushes = append(flushes, o.flush())
	}
	for _, sent := range flushes {
		select {
		case <-sent:
		case <-limit.Done():
		}
	}
}
