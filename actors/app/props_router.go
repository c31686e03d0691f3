package app

import (
	"reflect"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A childRouter is a router of protoactor that ends with its parent. By itself it would only say so, and keep its name and its workers.
type childRouter struct {
	actor.Process
	system    *actor.ActorSystem
	isStopped atomic.Bool // by its parent
}

// tieRouter makes a childRouter of pid, if that is a router which package process has not taken over.
func tieRouter(system *actor.ActorSystem, pid *actor.PID) (tied bool) {
	id := pid.GetId()
	if proc, _ := system.ProcessRegistry.GetLocal(id); reflect.TypeOf(proc).String() == "*router.process" {
		system.ProcessRegistry.LocalPIDs.GetBucket(id).Set(id, &childRouter{Process: proc, system: system})
		return true
	}
	return false
}

// SendUserMessage routes a message. A PID remembers a router for ever, so after the stop a message goes to the router that has the name by now.
func (r *childRouter) SendUserMessage(pid *actor.PID, envelope any) {
	defer func() {
		if r.isStopped.Load() && recover() != nil { // the stop has taken the last worker
			r.system.DeadLetter.SendUserMessage(pid, envelope)
		}
	}()
	r.recipient(pid, envelope).SendUserMessage(pid, envelope)
}

func (r *childRouter) recipient(pid *actor.PID, envelope any) actor.Process {
	if !r.isStopped.Load() {
		return r.Process
	}
	holder, _ := r.system.ProcessRegistry.GetLocal(pid.GetId())
	next, isRouter := holder.(*childRouter)
	if !isRouter || staysInTree(envelope) {
		return r.system.DeadLetter
	}
	return next.Process
}

// SendSystemMessage turns the parent's Stop into a real one, which blocks until the workers have ended.
func (r *childRouter) SendSystemMessage(pid *actor.PID, msg any) {
	if _, stops := msg.(*actor.Stop); stops {
		r.isStopped.Store(true)
		go r.stopAfterWorkers(pid)
		return
	}
	r.Process.SendSystemMessage(pid, msg)
}

// stopAfterWorkers waits as a parent does for any child. The router's own Stop gives up after 10 s, and frees only one of its two names.
// The parent's next spawn of that router would then block for ever.
func (r *childRouter) stopAfterWorkers(pid *actor.PID) {
	head := r.system.NewLocalPID(pid.GetId() + "/router")
	proc, _ := r.system.ProcessRegistry.Get(head)
	ended := actor.NewFuture(r.system, -1)
	proc.SendSystemMessage(head, &actor.Watch{Watcher: ended.PID()})
	hasEnded := make(chan error, 1)
	go func() { hasEnded <- ended.Wait() }() // a worker that hangs is abandoned with its tree, which ends the wait
	for waits := true; waits; {
		proc.Stop(head)
		select {
		case <-hasEnded:
			waits = false
		case <-time.After(time.Second): // a late Restart of the parent's strategy undoes a Stop
		}
	}
	r.Stop(pid)
}
