package hostapi

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// stoppableHead is an option for the Props of a router's head, after the one that chooses its mailbox. The head sends a broadcast within
// Receive, so the full mailbox of a hung routee would keep the router from ever ending.
func stoppableHead(props *actor.Props) {
	produce, mailbox := *producerOf(props), newHeadMailbox((*mailboxOf(props))())
	*producerOf(props) = func(system *actor.ActorSystem) actor.Actor { return head{produce(system), mailbox} }
	*mailboxOf(props) = func() actor.Mailbox { return mailbox }
}

// sendLimit is how long a head goes on waiting at full mailboxes after a Stop or a Poison. It ends within the 10 s for which those wait.
const sendLimit = 9 * time.Second

// A headMailbox knows whether the end of its head is overdue.
type headMailbox struct {
	actor.Mailbox
	patience  context.Context // ends when a Stop or a Poison has waited for sendLimit
	giveUp    func()
	isStopped atomic.Bool
	courier   courier
}

func newHeadMailbox(inner actor.Mailbox) *headMailbox {
	m := &headMailbox{Mailbox: inner}
	m.patience, m.giveUp = context.WithCancel(context.Background())
	return m
}

// PostSystemMessage implements actor.Mailbox.
func (m *headMailbox) PostSystemMessage(msg any) {
	if _, stops := msg.(*actor.Stop); stops && !m.isStopped.Swap(true) {
		time.AfterFunc(sendLimit, m.giveUp)
	}
	m.Mailbox.PostSystemMessage(msg)
}

// headMailbox returns one that belongs to no head if the user's own spawn function has made the router.
func (r *Router) headMailbox() *headMailbox {
	if m, isOurs := MailboxOf(r.Head).(*headMailbox); isOurs {
		return m
	}
	return newHeadMailbox(nil)
}

// Hurry has the head leave its sends to the background after sendLimit, unless the timer is stopped.
func (r *Router) Hurry() *time.Timer { return time.AfterFunc(sendLimit, r.headMailbox().giveUp) }

// Poison sends each worker a pill, behind what the head has left to the background. It waits only briefly for room in a mailbox.
func (r *Router) Poison(workers []*actor.PID) {
	var pills []send
	for _, worker := range workers {
		pills = append(pills, send{worker, func() { r.System.Root.Poison(worker) }})
	}
	r.headMailbox().courier.take(pills).await()
}

// A head waits for the sends of each message, which keeps their order. When its end is overdue, it leaves them to the courier. If that is
// so after a Stop, it makes dead letters of later messages.
type head struct {
	actor.Actor
	mailbox *headMailbox
}

// Receive implements actor.Actor.
func (h head) Receive(ctx actor.Context) {
	if _, starts := ctx.Message().(*actor.Started); starts { // the router keeps this context, and routes through it
		h.Actor.Receive(ctx)
		return
	}
	out := &outbox{Context: ctx}
	h.Actor.Receive(out)
	switch isOverdue := h.mailbox.patience.Err() != nil; {
	case len(out.sends) == 0:
	case isOverdue && h.mailbox.isStopped.Load():
		ctx.ActorSystem().DeadLetter.SendUserMessage(ctx.Self(), &actor.MessageEnvelope{Message: ctx.Message(), Sender: ctx.Sender()})
	case isOverdue:
		h.mailbox.courier.take(out.sends)
	default:
		h.await(out)
	}
}

func (h head) await(out *outbox) {
	flushed := out.flush()
	select {
	case panicked := <-flushed:
		if panicked != nil {
			panic(panicked)
		}
	case <-h.mailbox.patience.Done():
		courier, count := &h.mailbox.courier, int64(len(out.sends))
		begun := min(out.begun.Swap(count), count)
		if begun > 0 { // later sends to that recipient have to follow the one that is under way
			courier.take([]send{{out.sends[begun-1].to, func() { <-flushed }}})
		}
		courier.take(out.sends[begun:]).await()
	}
}

// An outbox collects what a head sends during one message.
type outbox struct {
	actor.Context
	sends []send
	begun atomic.Int64 // how many of sends flush has taken on
}

// Send implements actor.Context.
func (o *outbox) Send(to *actor.PID, msg any) {
	o.sends = append(o.sends, send{to, func() { o.Context.Send(to, msg) }})
}

// RequestWithCustomSender implements actor.Context.
func (o *outbox) RequestWithCustomSender(to *actor.PID, msg any, sender *actor.PID) {
	o.sends = append(o.sends, send{to, func() { o.Context.RequestWithCustomSender(to, msg, sender) }})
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
			o.sends[next-1].post()
		}
	}()
	return sent
}
