package process

import (
	"log/slog"
	"slices"

	"github.com/asynkron/protoactor-go/actor"
)

// A headTap stands before the head of a pool, and reads what the workers tell their parent.
type headTap struct {
	actor.Process
	pool *pool
}

// SendSystemMessage keeps a worker's failure from the head, which would restart that worker alone.
func (t *headTap) SendSystemMessage(pid *actor.PID, msg any) {
	switch msg := msg.(type) {
	case *actor.Failure:
		t.pool.workerFailed(msg)
		return
	case *actor.Terminated:
		t.pool.workerEnded(msg.GetWho())
	}
	t.Process.SendSystemMessage(pid, msg)
}

type poolWorker struct {
	ctx   actor.Context // only for the worker's own turn
	ended chan struct{} // closed when the worker has ended
}

func (p *pool) addWorker(worker actor.Context) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.workers[worker.Self()], p.wasEmptied = poolWorker{worker, make(chan struct{})}, false
}

func (p *pool) workerEnded(worker *actor.PID) {
	p.mu.Lock()
	known, ours := p.workers[worker]
	delete(p.workers, worker)
	p.wasEmptied = p.wasEmptied || (ours && len(p.workers) == 0)
	last := p.wasEmptied && p.pid != nil // during the spawn, more may follow
	p.mu.Unlock()
	if !ours {
		return
	}
	if last {
		p.stopWith(ErrUnknown)
	}
	close(known.ended)
}

// workerFailed runs in the turn of the worker that has panicked.
func (p *pool) workerFailed(failure *actor.Failure) {
	if p.reason() != nil { // the parent hears only of the first reason
		p.System.Logger().Warn("a worker has panicked after its pool began to stop",
			slog.String("actor", failure.Who.GetId()), slog.Any("panic", failure.Reason))
	}
	p.stopWith(reasonOf(failure.Reason))
	p.mu.Lock()
	worker, ours := p.workers[failure.Who]
	p.mu.Unlock()
	if ours {
		resumeStop(worker.ctx, failure.Message)
	}
	p.System.Root.Stop(failure.Who) // the head may be waiting for room in that worker's mailbox
}

// resumeStop goes on with a stop that a panic has cut short. Proto.Actor would neither stop the actor's children nor report its end.
// The cause is the message that the actor was handling.
func resumeStop(failed actor.Context, cause any) {
	_, wasStopping := cause.(*actor.Stop)
	_, lostChild := cause.(*actor.Terminated)
	tell := func(to *actor.PID, msg any) {
		proc, _ := failed.ActorSystem().ProcessRegistry.Get(to)
		proc.SendSystemMessage(to, msg)
	}
	switch children := failed.Children(); {
	case len(children) == 0 && (wasStopping || lostChild):
		tell(failed.Self(), &actor.Watch{Watcher: failed.Parent()}) // an actor that is stopping answers at once
	case wasStopping:
		for _, child := range slices.Backward(children) {
			tell(child, &actor.Stop{})
		}
	}
}
