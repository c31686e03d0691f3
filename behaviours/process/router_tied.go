package process

import (
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

// WithTiedRouter makes a router of protoactor end with its plain parent. By itself the router would only say so, and keep its name and
// its workers. Every router of an application has this option; programs have no use for it.
func WithTiedRouter() actor.PropsOption {
	return hostapi.Front(func(router *hostapi.Router) actor.Process {
		if _, isTied := router.Proxy.(*tiedRouter); isTied {
			return router.Proxy
		}
		return &tiedRouter{Router: router}
	}).Option
}

// A tiedRouter is a router of WithTiedRouter. Unlike a pool, it keeps protoactor's rules: it restarts single workers, and Stop and Poison
// block until they have ended.
//
// A PID remembers a router for ever, so a stopped router passes messages on to its namesake. After end, that goes for stops and watches too:
// in protoactor the router would have outlasted its parent's restart.
type tiedRouter struct {
	*hostapi.Router
	isStopped atomic.Bool // by a Stop or a Poison
	isEnding  atomic.Bool // by end
}

// successor returns the router that has the name after this one, or nil.
func (r *tiedRouter) successor(steersLife bool) *tiedRouter {
	if passesOn := r.isEnding.Load() || (r.isStopped.Load() && !steersLife); !passesOn {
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
	switch next := r.successor(isPill); {
	case next != nil:
		next.SendUserMessage(pid, envelope)
	case r.IsSpawned() && !r.isEnding.Load():
		if isPill {
			r.isStopped.Store(true)
		}
		route(r.System, r.Proxy, pid, envelope)
	case isPill:
		r.end(pid)
	default:
		refuseUnrouted(r.System, pid, envelope)
	}
}

// SendSystemMessage turns the parent's Stop into a real one.
func (r *tiedRouter) SendSystemMessage(pid *actor.PID, msg any) {
	if next := r.successor(true); next != nil {
		next.SendSystemMessage(pid, msg)
		return
	}
	switch msg.(type) {
	case *actor.Stop:
		r.end(pid)
	case *actor.Watch, *actor.Unwatch:
		r.Proxy.SendSystemMessage(pid, msg)
	default:
		if !r.isEnding.Load() && !r.isStopped.Load() { // a late Restart would revive the head
			r.Head.SendSystemMessage(r.HeadPID, msg)
		}
	}
}

// Stop implements actor.Process.
func (r *tiedRouter) Stop(pid *actor.PID) {
	switch next := r.successor(true); {
	case next != nil:
		next.Stop(pid)
	case r.IsSpawned():
		r.isStopped.Store(true)
		r.Proxy.Stop(pid)
	default:
		r.end(pid)
	}
}

// end stops the router, and does not wait.
func (r *tiedRouter) end(pid *actor.PID) {
	if !r.isEnding.Swap(true) {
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
