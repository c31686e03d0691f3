package routers

import (
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// WithTie makes a router of protoactor end with its plain parent. By itself the router would only say so, and keep its name and
// its workers. Every router of an application has this option.
func WithTie() actor.PropsOption {
	return hostapi.Front(func(router *hostapi.Router) actor.Process {
		if _, isTied := router.Proxy.(*tiedRouter); isTied {
			return router.Proxy
		}
		return &tiedRouter{Router: router}
	}).Option
}

// A tiedRouter is a router of WithTie. Unlike a pool, it keeps protoactor's rules: it restarts single workers, Stop and Poison
// block until they have ended, and without routees it panics in the sender.
//
// A PID remembers a router for ever, and in protoactor the router would have outlasted its parent's restart. So after end, the router passes
// everything on to its namesake, and refuses messages while it has none.
type tiedRouter struct {
	*hostapi.Router
	// isStopping is set by the first stop of any kind. A second one would find the head stopping, take that for the head's end, and free the
	// router's name too early.
	isStopping atomic.Bool
	isEnding   atomic.Bool // end was called
}

// successor returns the router that has the name after this one's end, or nil.
func (r *tiedRouter) successor() *tiedRouter {
	if !r.isEnding.Load() {
		return nil
	}
	holder, _ := r.System.ProcessRegistry.GetLocal(r.ID)
	if next, _ := holder.(*tiedRouter); next != r {
		return next
	}
	return nil
}

// SendUserMessage routes a message.
func (r *tiedRouter) SendUserMessage(pid *actor.PID, envelope any) {
	_, isPill := actor.UnwrapEnvelopeMessage(envelope).(*actor.PoisonPill)
	switch next := r.successor(); {
	case next != nil:
		next.SendUserMessage(pid, envelope)
	case isPill:
		r.stop(pid, func() { r.Proxy.SendUserMessage(pid, envelope) })
	case r.IsSpawned() && !r.isEnding.Load():
		r.route(pid, envelope)
	default:
		refuseUnrouted(r.System, pid, envelope)
	}
}

func (r *tiedRouter) route(pid *actor.PID, envelope any) {
	defer func() {
		if r.isEnding.Load() && recover() != nil { // the end has taken the last worker
			refuseUnrouted(r.System, pid, envelope)
		}
	}()
	r.Proxy.SendUserMessage(pid, envelope)
}

// SendSystemMessage turns the parent's Stop into a real one.
func (r *tiedRouter) SendSystemMessage(pid *actor.PID, msg any) {
	if next := r.successor(); next != nil {
		next.SendSystemMessage(pid, msg)
		return
	}
	switch msg.(type) {
	case *actor.Stop:
		r.end(pid)
	case *actor.Watch, *actor.Unwatch:
		r.Proxy.SendSystemMessage(pid, msg)
	default:
		if !r.isStopping.Load() { // a late Restart would revive the head
			r.Head.SendSystemMessage(r.HeadPID, msg)
		}
	}
}

// Stop implements actor.Process.
func (r *tiedRouter) Stop(pid *actor.PID) {
	if next := r.successor(); next != nil {
		next.Stop(pid)
		return
	}
	r.stop(pid, func() { r.Proxy.Stop(pid) })
}

// stop leaves the first stop to the proxy, if that is ready for it.
func (r *tiedRouter) stop(pid *actor.PID, byProxy func()) {
	if !r.IsSpawned() {
		r.end(pid)
	} else if !r.isStopping.Swap(true) {
		byProxy()
	}
}

// end stops the router, and does not wait.
func (r *tiedRouter) end(pid *actor.PID) {
	r.isEnding.Store(true)
	if !r.isStopping.Swap(true) {
		go r.stopAfterWorkers(pid)
	}
}

// stopAfterWorkers waits as a parent does for any child. The proxy's own Stop gives up after 10 s, and frees only one of the two names.
// The parent's next spawn of that router would then fail.
func (r *tiedRouter) stopAfterWorkers(pid *actor.PID) {
	<-r.Spawned
	ended := actor.NewFuture(r.System, -1)
	r.Head.SendSystemMessage(r.HeadPID, &actor.Watch{Watcher: ended.PID()})
	hasEnded := make(chan error, 1)
	go func() { hasEnded <- ended.Wait() }() // a worker that hangs is abandoned with its tree, which ends the wait
	for waits := true; waits; {
		r.Head.Stop(r.HeadPID)
		select {
		case <-hasEnded:
			waits = false
		case <-time.After(time.Second): // a late Restart of the parent's strategy undoes a Stop
		}
	}
	r.Proxy.Stop(pid)
}
