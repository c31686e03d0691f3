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
type tiedRouter struct {
	*hostapi.Router
	isEnding atomic.Bool // end was called
}

// SendUserMessage routes a message. A PID remembers a router for ever, so after the end a message goes to the router that has the name by now.
func (r *tiedRouter) SendUserMessage(pid *actor.PID, envelope any) {
	_, isPill := actor.UnwrapEnvelopeMessage(envelope).(*actor.PoisonPill)
	switch {
	case r.IsSpawned() && !r.isEnding.Load():
		r.route(pid, envelope)
	case isPill:
		r.end(pid)
	default:
		r.passOn(pid, envelope)
	}
}

func (r *tiedRouter) route(pid *actor.PID, envelope any) {
	defer func() {
		if r.isEnding.Load() && recover() != nil { // the end has taken the last worker
			r.passOn(pid, envelope)
		}
	}()
	r.Proxy.SendUserMessage(pid, envelope)
}

func (r *tiedRouter) passOn(pid *actor.PID, envelope any) {
	holder, _ := r.System.ProcessRegistry.GetLocal(r.ID)
	if next, isTied := holder.(*tiedRouter); isTied && next != r {
		next.SendUserMessage(pid, envelope)
	} else if call, isCall := actor.UnwrapEnvelopeMessage(envelope).(*Request); isCall {
		call.Refuse(pid)
	} else {
		r.System.DeadLetter.SendUserMessage(pid, envelope)
	}
}

// SendSystemMessage turns the parent's Stop into a real one.
func (r *tiedRouter) SendSystemMessage(pid *actor.PID, msg any) {
	switch msg.(type) {
	case *actor.Stop:
		r.end(pid)
	case *actor.Watch, *actor.Unwatch:
		r.Proxy.SendSystemMessage(pid, msg)
	default:
		if !r.isEnding.Load() {
			r.Head.SendSystemMessage(r.HeadPID, msg)
		}
	}
}

// Stop implements actor.Process.
func (r *tiedRouter) Stop(pid *actor.PID) {
	if r.IsSpawned() {
		r.Proxy.Stop(pid)
		return
	}
	r.end(pid)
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
