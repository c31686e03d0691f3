package app

import (
	"runtime"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/sched"
)

// This file has the hooks that a tree gives to the cell of each of its actors.

var _ hostapi.Interceptor = (*treeActor)(nil)

// Post implements hostapi.Interceptor.
func (a *treeActor) Post(msg any, isSystem bool) {
	if _, resumes := msg.(*actor.ResumeMailbox); resumes {
		a.inheritedMail().goOn()
	}
	if !isSystem && a.inheritedMail().putsFirst(msg) {
		return
	}
	if b := a.guard.tree.backlog.Load(); b != nil && (!isSystem || mayBeStep(msg)) {
		b.post(a, msg, isSystem)
		return
	}
	a.cell.Enqueue(msg, isSystem)
	if !isSystem {
		a.Posted()
	}
}

// Posted implements hostapi.Interceptor.
func (a *treeActor) Posted() { a.keptMail().keepOrder() }

// mayBeStep reports whether a system message can be a step of a job, as the start or the end of an actor and a continuation can.
func mayBeStep(msg any) bool {
	switch msg.(type) {
	case probe, actor.MailboxMessage, *actor.Watch, *actor.Unwatch:
		return false
	}
	return true
}

// InvokeUser implements hostapi.Interceptor.
func (a *treeActor) InvokeUser(msg any) {
	g := a.guard
	if a.inheritedMail().postpones(msg) {
		return
	}
	if a.ended.Load() {
		a.dispose(msg)
		return
	}
	if b := g.tree.backlog.Load(); b != nil {
		b.beginTurn(a, msg, false)
		defer b.endTurn(a)
	}
	p, isPosted := msg.(*posted)
	if !isPosted {
		a.receive(msg, false)
		return
	}
	if p.stamp.Ticket == 0 { // claim releases the others
		g.role().departure.Meter.Begin()
	}
	g.posted = p
	a.receive(&p.envelope, false)
	g.posted = nil
}

// InvokeSystem implements hostapi.Interceptor.
func (a *treeActor) InvokeSystem(msg any) {
	if _, stops := msg.(*actor.Stop); stops {
		sched.GrowStack()
	}
	if b := a.guard.tree.backlog.Load(); b != nil && mayBeStep(msg) {
		b.beginTurn(a, msg, true)
		defer b.endTurn(a)
	}
	a.invokeSystem(msg)
}

// InvokeNested implements hostapi.Interceptor.
func (a *treeActor) InvokeNested(msg any) { a.receive(msg, true) }

// invokeSystem and receive keep their receiver in their frames, by which stall.stack finds the actor's goroutine.
func (a *treeActor) invokeSystem(msg any) {
	switch msg := msg.(type) {
	case probe:
		msg()
	case *actor.Started, *actor.Stop, *actor.Restart, *actor.Watch, *actor.Unwatch, *actor.Terminated, *actor.Failure:
		a.cell.DeliverSystem(msg)
		a.keptMail().showName()
	default: // a continuation of ReenterAfter
		a.giveWay(msg)
		defer a.guard.tree.stir()
		if !a.guard.tree.has(abandoned) {
			a.guard.tree.lane.Run(func() { a.cell.DeliverSystem(msg) })
		}
	}
	runtime.KeepAlive(a)
}
