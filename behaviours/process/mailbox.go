package process

import (
	"reflect"
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// WithMailbox chooses the queue of an actor made with Props. Do not use actor.WithMailbox: the actor would lose
// Machine.Stop and Machine.Ready, and would not answer calls that are queued when it ends. By default an actor has this
// package's unbounded queue, which supports neither protoactor's mailbox middleware nor its MessageBatch.
func WithMailbox(producer actor.MailboxProducer) actor.PropsOption {
	return actor.WithMailbox(func() actor.Mailbox { return &mailbox{foreign: hostapi.NewCell(producer())} })
}

func withOwnMailbox() actor.PropsOption {
	return actor.WithMailbox(func() actor.Mailbox { return &mailbox{} })
}

// mailbox stands between the queue and protoactor's actor context, because protoactor silently drops messages that are
// queued when an actor stops.
type mailbox struct {
	foreign    actor.Mailbox // a queue that is not ours, or nil
	dispatcher actor.Dispatcher
	lanes      // unless foreign
	actor.MessageInvoker
	ctx actor.Context

	who     alive        // the incarnation, as of the last system message
	last    reflect.Type // of the last message
	handled uint64

	restarts uint32
	drained  bool
	directives
	touches []any // held back until the machine is ready
	probes  []*actor.Touch
}

var (
	_ hostapi.SelfStarting = (*mailbox)(nil)
	_ actor.MessageInvoker = (*mailbox)(nil)
)

// FinishesStops implements hostapi.SelfStarting. With WithMailbox the actor may be a plain one, whose stop this mailbox does not follow.
func (m *mailbox) FinishesStops() bool { return m.foreign == nil }

// IsDefault implements hostapi.SelfStarting.
func (m *mailbox) IsDefault() bool {
	_, isOwn := m.dispatcher.(dispatcher)
	return isOwn && m.foreign == nil
}

// contentsOf returns a message as it was sent.
func contentsOf(msg any) any {
	if parcel, is := msg.(hostapi.Parcel); is {
		return parcel.Contents()
	}
	return msg
}

// PostUserMessage queues a message. An exit signal does not wait behind messages.
func (m *mailbox) PostUserMessage(msg any) {
	if exit, ok := msg.(*Exited); ok {
		msg = &exitSignal{exit: exit}
		m.PostSystemMessage(msg)
	}
	m.queue(msg)
}

func (m *mailbox) queue(msg any) {
	if m.foreign != nil {
		m.foreign.PostUserMessage(msg)
		return
	}
	m.begin(m.postUser(msg))
}

// PostSystemMessage queues a system message.
func (m *mailbox) PostSystemMessage(msg any) {
	switch msg.(type) {
	case *actor.ResumeMailbox:
		m.PostSystemMessage(resumed{})
	case *actor.Stop:
		m.noteStop()
	}
	if m.foreign != nil {
		m.foreign.PostSystemMessage(msg)
		return
	}
	m.begin(m.postSystem(msg))
}

// RegisterHandlers puts the mailbox between the queue and the actor.
func (m *mailbox) RegisterHandlers(invoker actor.MessageInvoker, d actor.Dispatcher) {
	m.MessageInvoker, m.dispatcher = invoker, d
	m.ctx, _ = invoker.(actor.Context)
	if m.foreign != nil {
		m.foreign.RegisterHandlers(m, d)
	}
}

// Start lets the actor handle its messages, the first of which is queued by now.
func (m *mailbox) Start() {
	if m.foreign != nil {
		m.foreign.Start()
		return
	}
	m.begin(m.start())
}

// UserMessageCount returns how many messages wait, or a little more.
func (m *mailbox) UserMessageCount() int {
	if m.foreign != nil {
		return m.foreign.UserMessageCount()
	}
	return m.count()
}

// waiting is how many messages wait, exactly. It is for the actor's own turn.
func (m *mailbox) waiting() int {
	if m.foreign != nil {
		return m.foreign.UserMessageCount()
	}
	return m.exact()
}

func (m *mailbox) begin(wake bool) {
	if !wake {
		return
	}
	if d, ours := m.dispatcher.(dispatcher); ours && !d.large {
		go m.workFresh() // as our dispatcher does, with one allocation less
		return
	}
	m.dispatcher.Schedule(m.work)
}

// resident returns the present incarnation, if it is one of ours.
func (m *mailbox) resident() (alive, bool) {
	if m.ctx == nil {
		return nil, false
	}
	a, ok := m.ctx.Actor().(alive)
	if ok {
		m.who = a
		a.lifeOf().showIn(&m.begun)
		a.lifeOf().drains = true
		m.escalates = m.escalates || a.lifeOf().escalates
	}
	return a, ok
}

// InvokeUserMessage passes messages on, except those that wait until the actor is ready and those that are too late.
func (m *mailbox) InvokeUserMessage(msg any) {
	a := m.who
	if a == nil {
		if signal, ok := msg.(*exitSignal); ok {
			msg = signal.exit
		}
		m.MessageInvoker.InvokeUserMessage(msg)
		return
	}
	if l := a.lifeOf(); l.phase >= ended {
		if cell, is := m.ctx.(*hostapi.Cell); !is || !cell.Reclaim(msg) {
			refuse(l, msg)
		}
		if l.phase == buried {
			m.forget(l)
		}
		return
	}
	defer m.catch(a, msg)
	if signal, ok := msg.(*exitSignal); ok {
		if !signal.handle(m.ctx, a.lifeOf()) {
			return
		}
		msg = signal.exit
	}
	sent := contentsOf(msg)
	switch body := actor.UnwrapEnvelopeMessage(sent).(type) {
	case *actor.Touch:
		if !m.probed(body) {
			m.touches = append(m.touches, msg)
		}
	case *followUp: // for plain actors
	default:
		m.handled++
		m.fed = true
		m.last = typeOf(sent)
		m.MessageInvoker.InvokeUserMessage(msg)
	}
	m.answerTouches(a)
}

// InvokeSystemMessage offers a stop to the machine first. When the actor is gone it resumes the queue, which a panic
// has suspended, so that the rest of it can be refused.
func (m *mailbox) InvokeSystemMessage(msg any) {
	a, ok := m.resident()
	if !ok {
		if _, ours := msg.(resumed); !ours {
			m.MessageInvoker.InvokeSystemMessage(msg)
		}
		return
	}
	defer m.catch(a, nil)
	switch msg := msg.(type) {
	case *actor.Stop:
		if m.escalate(a) || m.deferStop(a) {
			return
		}
		m.stopping = true
	case resumed:
		m.resume(a.lifeOf())
		return
	case *exitSignal:
		msg.handle(m.ctx, a.lifeOf())
		return
	case *probe:
		m.probes = append(m.probes, msg.touch)
		Respond(msg.from, m.inspect(a), nil)
		return
	case *actor.Restart:
		if m.stopping || m.mustEnd { // protoactor would revive the actor, perhaps without its name
			return
		}
		m.restarting, m.fed = true, false
		m.restarts++
	case *actor.Watch:
		if l := a.lifeOf(); l.phase == buried { // a late watcher gets the reason, too
			l.plane.markEnding(l.proc, l.reason)
			defer m.forget(l)
		}
	}
	m.MessageInvoker.InvokeSystemMessage(msg)
	if now, ok := m.resident(); ok { // after a restart another
		a = now
	}
	m.answerTouches(a)
	if a.lifeOf().phase == buried && !m.drained {
		m.drained = true
		m.PostSystemMessage(&actor.ResumeMailbox{})
		m.forget(a.lifeOf())
	}
}

// probed says whether a touch belongs to a probe, and so was answered with it.
func (m *mailbox) probed(touch *actor.Touch) bool {
	i := slices.Index(m.probes, touch)
	if i < 0 {
		return false
	}
	m.probes = slices.Delete(m.probes, i, i+1)
	return true
}

func (m *mailbox) answerTouches(a alive) {
	if len(m.touches) == 0 {
		return
	}
	l, held := a.lifeOf(), m.touches
	switch {
	case l.phase == buried:
		m.touches = nil
		for _, msg := range held {
			refuse(l, msg)
		}
	case l.phase == live && a.ready():
		m.touches = nil
		for _, msg := range held {
			m.MessageInvoker.InvokeUserMessage(msg)
		}
	}
}

// refuse reports a message that came too late, to its sender or as a dead letter.
func refuse(l *life, msg any) {
	msg = contentsOf(msg)
	switch body := actor.UnwrapEnvelopeMessage(msg).(type) {
	case *Request:
		l.refuse(body)
	case *actor.Touch:
		l.refuseTouch(msg)
	case TopicDelivery:
		refuseDelivery(l.plane.system, l.self, body, msg)
	case *fired, *Down, *Exited, *exitSignal, *followUp, actor.AutoReceiveMessage: // nobody's loss
	default:
		l.plane.system.DeadLetter.SendUserMessage(l.self, msg)
	}
}

// catch ends the incarnation after a panic outside the machine's functions: in middleware, or in a function that
// protoactor's ReenterAfter calls.
func (m *mailbox) catch(a alive, msg any) {
	v := recover()
	if v == nil {
		return
	}
	a.lifeOf().begin(m.ctx) // unless it has
	failure, ok := v.(*PanicError)
	if !ok {
		failure = &PanicError{Value: v, Stack: TakeStack()}
	}
	switch {
	case a.fail(failure):
	case a.lifeOf().nursed && len(m.ctx.Children()) == 0:
		m.ctx.Stop(a.lifeOf().self) // its supervisor would do so, and reads the reason when it is gone
	case m.mustEnd && !m.stopping && !a.lifeOf().nursed:
		m.ctx.Stop(a.lifeOf().self)
	default:
		m.EscalateFailure(failure, msg)
	}
}

// forget drops the reason of the end when no queued call can need it any more: a call that watches may learn of the end
// before its request is refused.
func (m *mailbox) forget(l *life) {
	if m.waiting() <= 0 {
		l.plane.unmarkEnding(l.proc)
	}
}
