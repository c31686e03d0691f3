package app

import (
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/process"
)

// farFutureWaits is for how long a future of another member counts as open. Its timeout is not known here.
const farFutureWaits = 30 * time.Second

// An openFuture is a RequestFuture that a front has got through a router. A planned stop waits for its answer, as for that of a call.
type openFuture struct {
	system     *actor.ActorSystem
	pid        *actor.PID
	since      time.Time
	isAnswered atomic.Bool
}

// awaitAnswerTo returns the sender that the actor gets to see. For a future of another member, that is a copy which notices the answer.
func (g *mailGuard) awaitAnswerTo(future *actor.PID) *actor.PID {
	f := &openFuture{system: g.tree.system, pid: future}
	if !process.IsLocal(f.system, future) {
		f.since = time.Now()
		future = &actor.PID{Address: future.GetAddress(), Id: future.GetId(), RequestId: future.GetRequestId()}
		hostapi.Pin(future, f)
	}
	g.role().departure.Await(f)
	return future
}

// Waits implements departure.Caller.
func (f *openFuture) Waits() bool {
	if f.since.IsZero() { // a future of this member leaves the registry at its end
		_, waits := f.system.ProcessRegistry.GetLocal(f.pid.GetId())
		return waits
	}
	return !f.isAnswered.Load() && time.Since(f.since) < farFutureWaits
}

func (f *openFuture) proc() actor.Process {
	proc, _ := f.system.ProcessRegistry.Get(f.pid)
	return proc
}

// SendUserMessage implements actor.Process.
func (f *openFuture) SendUserMessage(_ *actor.PID, msg any) {
	f.proc().SendUserMessage(f.pid, msg)
	f.isAnswered.Store(true)
}

// SendSystemMessage implements actor.Process.
func (f *openFuture) SendSystemMessage(_ *actor.PID, msg any) { f.proc().SendSystemMessage(f.pid, msg) }

// Stop implements actor.Process.
func (f *openFuture) Stop(*actor.PID) { f.proc().Stop(f.pid) }
