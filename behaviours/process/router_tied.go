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
	phase atomic.Int32 // a routerPhase
}

// A routerPhase changes once. A second stop would find the head stopping, take that for its end, and free the router's name too early.
type routerPhase = int32

const (
	routerRuns    routerPhase = iota
	routerStopped             // by a Stop or a Poison
	routerEnding              // by end
)

func (r *tiedRouter) enter(phase routerPhase) (isFirst bool) {
	return r.phase.CompareAndSwap(routerRuns, phase)
}

// successor returns the router that has the name after this one, or nil.
func (r *tiedRouter) successor(steersLife bool) *tiedRouter {
	if phase := r.phase.Load(); phase == routerRuns || (phase == routerStopped && steersLife) {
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
	case isPill:
		r.stop(pid, func() { r.Proxy.SendUserMessage(pid, envelope) })
	case r.IsSpawned() && r.phase.Load() != routerEnding:
		route(r.System, r.Proxy, pid, envelope)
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
		if r.phase.Load() == routerRuns { // a late Restart would revive the head
			r.Head.SendSystemMessage(r.HeadPID, msg)
		}
	}
}

// Stop implements actor.Process.
func (r *tiedRouter) Stop(pid *actor.PID) {
	if next := r.successor(true); next != nil {
		next.Stop(pid)
		return
	}
	r.stop(pid, func() { r.Proxy.Stop(pid) })
}

// stop leaves the first stop to the proxy, if that is ready for it.
func (r *tiedRouter) stop(pid *actor.PID, byProxy func()) {
	if !r.IsSpawned() {
		r.end(pid)
	} else if r.enter(routerStopped) {
		byProxy()
	}
}

// end stops the router, and does not wait.
func (r *tiedRouter) end(pid *actor.PID) {
	if r.enter(routerEnding) {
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
