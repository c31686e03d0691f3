package app

import (
	"errors"
	"runtime"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/process"
)

// treeMiddleware comes before the user's own, so that those see a message as the actor gets it.
func treeMiddleware(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		c.Get(extensionID).(*treeActor).receive(next, c, envelope)
	}
}

func (a *treeActor) receive(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	now := a.giveWay(envelope.Message)
	a.guard.tree.lane.Run(func() {
		switch envelope.Message.(type) {
		case actor.SystemMessage, actor.AutoReceiveMessage:
			a.receiveLifeCycle(next, c, envelope)
		case actor.AutoRespond, actor.MessageBatch:
			a.receiveAutomatic(next, c, envelope, now)
		case promotion:
			a.promote(next, c)
		default:
			a.receiveWork(next, c, envelope, now)
		}
	})
	if a.isRestless.Load() && a.backlog() <= 0 {
		a.isRestless.Store(false)
	}
	a.guard.tree.stir()
	runtime.KeepAlive(a)
}

func (a *treeActor) receiveLifeCycle(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	g := a.guard
	a.progress()
	a.showName()
	defer a.hideName()
	switch msg := envelope.Message.(type) {
	case *actor.Started:
		if !a.connected.Swap(true) && g.tree.has(halted) { // a restarted router makes workers long after its spawn has returned
			a.proc.Stop(a.pid)
		}
		if a.isTop && g.failure() != nil {
			return // this is the restart, and a stop follows
		}
		a.promoted = false
		a.isStarting.Store(true)
		defer a.isStarting.Store(false)
		a.deliver(next, journal.Attach(c, g.journals), envelope, nil)
		a.promote(next, c)
		return
	case *actor.Restarting:
		if a.isSoleTop() {
			g.fail(a.pid.GetId(), errors.New("app: the actor's supervision would have restarted it, because of a panic or of a failure below it"))
		}
	case *actor.Stopping:
		a.stoppingAt.Store(new(time.Now()))
		a.leaveVacancy()
		defer a.childless.Store(true)
	case *actor.Stopped:
		a.leaveVacancy()
		a.countDropped(a.backlog())
		a.ended.Store(true)
		defer g.tree.remove(a)
		defer func() { // a behaviour may end at this message
			if behaviour, is := c.Actor().(process.Terminator); is && behaviour.HasTerminatePanicked() {
				a.notePanicInStop()
			}
		}()
		if a.backlog() > 0 {
			a.proc.SendSystemMessage(a.pid, &actor.ResumeMailbox{}) // after a panic, so that dispose gets what is left
		}
		if a.pid.GetId() == g.name.id {
			g.releaseName()
		}
	case *actor.Terminated:
		if strings.HasSuffix(msg.GetWho().GetId(), unbornSuffix) {
			return
		}
	}
	a.deliver(next, c, envelope, nil)
}

// receiveAutomatic takes a message that protoactor answers or unpacks by itself. A Touch and the end of PubSub's batch carry no work, and
// are answered without the role too. Any other is work.
func (a *treeActor) receiveAutomatic(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope, now time.Time) {
	_, isTouch := envelope.Message.(*actor.Touch)
	_, isBatch := envelope.Message.(actor.MessageBatch)
	_, isAnswered := envelope.Message.(actor.AutoRespond)
	if isTouch && a.isFront() && !a.guard.claim(envelope, a.postedStamp(envelope)) {
		return
	}
	endsDelivery := isBatch && isAnswered
	if isTouch || endsDelivery || process.IsInternal(envelope.Message) {
		a.receiveLifeCycle(next, c, envelope)
		return
	}
	a.receiveWork(next, c, envelope, now)
}

// receiveWork gives a plain actor that takes calls their bodies.
func (a *treeActor) receiveWork(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope, now time.Time) {
	call, isCall := envelope.Message.(*process.Request)
	switch b := a.guard.tree.backlog.Load(); {
	case a.isFront() && a.keepsOut(envelope):
	case b != nil && !process.IsInternal(envelope.Message) && b.skips(a, envelope):
		refuse(a.guard.tree.system, a.pid, envelope)
	case !a.mayWork(envelope.Message, now):
		a.guard.refuseLate(a.pid, envelope)
	case isCall && !takesCallsItself(c.Actor()) && !call.Take():
	case isCall && a.isFront() && !process.KnowsCalls(c.Actor()):
		a.deliver(next, c, &actor.MessageEnvelope{Header: envelope.Header, Message: call.Body, Sender: envelope.Sender}, call)
	default:
		a.deliver(next, c, envelope, nil)
	}
}

// takesCallsItself reports whether an actor is a behaviour, which may still refuse a call and otherwise calls its Take.
func takesCallsItself(a actor.Actor) bool {
	_, isAnswerer := a.(process.Answerer)
	return !isAnswerer && process.KnowsCalls(a)
}

// isFront reports whether messages from outside of the tree come to the actor.
func (a *treeActor) isFront() bool { return a.isTop || a.callee != nil }

// isSoleTop reports whether the actor's failure is that of the tree. A pool at the top restarts its workers itself.
func (a *treeActor) isSoleTop() bool {
	return a.isTop && !strings.HasSuffix(a.parent.GetId(), "/router")
}

// mayWork is false for the front once the role has ended, and for every actor once a successor may run.
func (a *treeActor) mayWork(msg any, now time.Time) bool {
	g := a.guard
	if a.isFront() && !process.IsInternal(msg) {
		return g.serves()
	}
	return !g.isCutOffAt(now) || defersStop(a.ctx.Actor())
}

// deliver has the actor handle a message. Call is the request whose body that is, or nil.
func (a *treeActor) deliver(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope, call *process.Request) {
	failsTree := a.isSoleTop() && !process.KnowsCalls(c.Actor()) // others see to their panics themselves
	isStopping := a.stoppingAt.Load() != nil                     // protoactor never finishes a stop during which the actor has panicked
	if failsTree || isStopping || call != nil {
		defer func() {
			v := recover()
			if v == nil {
				return
			}
			failure := &process.PanicError{Value: v, Stack: process.TakeStack()}
			if call != nil {
				process.Respond(call.From, nil, &process.ExitError{Who: a.pid, Reason: failure, Taken: true})
			}
			if _, isStop := envelope.Message.(*actor.Stopping); isStop {
				a.notePanicInStop()
			}
			switch {
			case failsTree:
				a.guard.fail(a.pid.GetId(), failure)
			case isStopping:
				a.guard.logPanic(a.pid.GetId(), failure)
			default:
				panic(v) // the actor's supervisor decides what follows
			}
		}()
	}
	next(c, envelope)
}

// defersStop reports whether an actor needs its messages in order to end, as a supervisor does.
func defersStop(a actor.Actor) bool {
	machine, is := a.(process.StopDeferrer)
	return is && machine.DefersStop()
}
