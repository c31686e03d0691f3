package app

import (
	"errors"
	"runtime"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// receive decides what becomes of a message, before the user's middleware sees it. A message of the life cycle counts only if Proto.Actor has
// made it. One from the mailbox has been forwarded by another actor.
func (a *treeActor) receive(msg any, isNested bool) {
	body := actor.UnwrapEnvelopeMessage(msg)
	now := a.giveWay(body)
	a.guard.tree.lane.Run(func() {
		switch body.(type) {
		case actor.SystemMessage, actor.AutoReceiveMessage:
			if isNested {
				a.receiveLifeCycle(msg, body)
			} else {
				a.receiveLifeCycle(msg, nil)
			}
		case actor.AutoRespond, actor.MessageBatch:
			a.receiveAutomatic(msg, body, now)
		case promotion:
			a.promote()
		default:
			a.receiveWork(msg, body, now)
		}
	})
	if a.isRestless.Load() && a.backlog() <= 0 {
		a.isRestless.Store(false)
	}
	a.guard.tree.stir()
	runtime.KeepAlive(a)
}

// receiveLifeCycle delivers a message that needs no role. Event is the step of the actor's life that it tells of, or nil.
func (a *treeActor) receiveLifeCycle(msg, event any) {
	g := a.guard
	a.progress()
	a.showName()
	defer a.hideName()
	if event != nil {
		a.keptMail().showName()
		defer func() { a.keptMail().hideName() }()
	}
	switch event := event.(type) {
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
		a.deliver(msg, nil)
		a.promote()
		return
	case *actor.Restarting:
		if a.isSoleTop() {
			g.fail(a.pid.GetId(), errors.New("app: the actor's supervision would have restarted it, because of a panic or of a failure below it"))
		}
	case *actor.Stopping:
		a.beginToKeep()
		a.inheritedMail().release()
		a.stoppingAt.Store(new(time.Now()))
		a.leaveVacancy()
		defer a.childless.Store(true)
	case *actor.Stopped:
		a.leaveVacancy()
		a.countDropped(a.backlog())
		a.ended.Store(true)
		a.keptMail().noteEnd()
		if a.isSoleTop() && a.cell.IsMailbox() {
			g.endedTop.Store(a)
		}
		defer g.tree.remove(a)
		defer func() { // a behaviour may end at this message
			if behaviour, is := a.ctx.Actor().(process.Terminator); is && behaviour.HasTerminatePanicked() {
				a.notePanicInStop()
			}
		}()
		if a.pid.GetId() == g.name.id {
			g.releaseName()
		}
	case *actor.Terminated:
		if strings.HasSuffix(event.GetWho().GetId(), unbornSuffix) {
			return
		}
	}
	a.deliver(msg, nil)
}

// receiveAutomatic takes a message that protoactor answers or unpacks by itself. A Touch and the end of PubSub's batch carry no work, and
// are answered without the role too. Any other is work.
func (a *treeActor) receiveAutomatic(msg, body any, now time.Duration) {
	_, isTouch := body.(*actor.Touch)
	_, isAnswered := body.(actor.AutoRespond)
	envelope, hasEnvelope := msg.(*actor.MessageEnvelope)
	mayHaveStamp := hasEnvelope && a.isFront()
	if isTouch && mayHaveStamp && !a.guard.claimAt(envelope, a.postedStamp(envelope), now) {
		return
	}
	endsDelivery := isBatch(body) && isAnswered
	if isTouch || endsDelivery || process.IsInternal(body) {
		a.receiveLifeCycle(msg, nil)
		return
	}
	a.receiveWork(msg, body, now)
}

// receiveWork gives a plain actor that takes calls their bodies. A message without an envelope has not come through the door.
func (a *treeActor) receiveWork(msg, body any, now time.Duration) {
	envelope, hasEnvelope := msg.(*actor.MessageEnvelope)
	call, isCall := body.(*process.Request)
	switch b := a.guard.tree.backlog.Load(); {
	case hasEnvelope && a.isFront() && a.keepsOut(envelope, now):
	case b != nil && !process.IsInternal(body) && b.skips(a, msg):
		refuse(a.guard.tree.system, a.pid, actor.WrapEnvelope(msg))
	case !a.mayWork(body, now):
		if !a.keep(msg) {
			a.guard.refuseLate(a.pid, actor.WrapEnvelope(msg))
		}
	case isCall && !takesCallsItself(a.ctx.Actor()) && !call.Take():
	case isCall && a.isFront() && !process.KnowsCalls(a.ctx.Actor()):
		whole := actor.WrapEnvelope(msg)
		a.deliver(&actor.MessageEnvelope{Header: whole.Header, Message: call.Body, Sender: whole.Sender}, call)
	default:
		a.deliver(msg, nil)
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
func (a *treeActor) mayWork(msg any, now time.Duration) bool {
	g := a.guard
	if a.isFront() && !process.IsInternal(msg) {
		return g.servesAt(now)
	}
	return !g.isCutOffAt(now) || defersStop(a.ctx.Actor())
}

// deliver has the actor handle a message. Call is the request whose body that is, or nil.
func (a *treeActor) deliver(msg any, call *process.Request) {
	a.call = call
	if call != nil || a.failsTree() {
		defer func() {
			if v := recover(); v != nil && !a.takePanic(v) {
				panic(v) // the actor's supervisor decides what follows
			}
			a.call = nil
		}()
	}
	a.cell.Deliver(msg)
}

// failsTree reports whether a panic of the actor ends its tree at once. Other actors see to their panics themselves.
func (a *treeActor) failsTree() bool { return a.isSoleTop() && !process.KnowsCalls(a.ctx.Actor()) }

// takePanic ends the call under way, and reports whether the panic has failed the tree.
func (a *treeActor) takePanic(v any) bool {
	failure := &process.PanicError{Value: v, Stack: process.TakeStack()}
	if a.call != nil {
		process.Respond(a.call.From, nil, &process.ExitError{Who: a.pid, Reason: failure, Taken: true})
	}
	if a.failsTree() {
		a.guard.fail(a.pid.GetId(), failure)
	}
	return a.failsTree()
}

// PanicInStop implements hostapi.StopWatcher.
func (a *treeActor) PanicInStop(msg, v any) {
	if _, isStop := msg.(*actor.Stopping); isStop {
		a.notePanicInStop()
	}
	if !a.takePanic(v) {
		a.guard.logPanic(a.pid.GetId(), &process.PanicError{Value: v, Stack: process.TakeStack()})
	}
}

// defersStop reports whether an actor needs its messages in order to end, as a supervisor does.
func defersStop(a actor.Actor) bool {
	machine, is := a.(process.StopDeferrer)
	return is && machine.DefersStop()
}
