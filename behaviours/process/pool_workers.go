package process

import (
	"log/slog"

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

func (p *pool) addWorker(worker *actor.PID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.workers[worker], p.wasEmptied = make(chan struct{}), false
}

func (p *pool) workerEnded(worker *actor.PID) {
	p.mu.Lock()
	ended, ours := p.workers[worker]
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
	close(ended)
}

func (p *pool) workerFailed(failure *actor.Failure) {
	if p.reason() != nil { // the parent hears only of the first reason
		p.System.Logger().Warn("a worker has panicked after its pool began to stop",
			slog.String("actor", failure.Who.GetId()), slog.Any("panic", failure.Reason))
	}
	p.stopWith(reasonOf(failure.Reason))
	p.System.Root.Stop(failure.Who) // the head may be waiting for room in that worker's mailbox
}
