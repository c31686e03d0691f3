package process

import (
	"context"
	"log/slog"
	"time"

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

// SendUserMessage makes a dead letter of what an abandoned worker sends to its former parent.
func (t *headTap) SendUserMessage(pid *actor.PID, msg any) {
	t.pool.mu.Lock()
	hasEnded := t.pool.headEnded
	t.pool.mu.Unlock()
	if hasEnded {
		t.pool.System.DeadLetter.SendUserMessage(pid, msg)
		return
	}
	t.Process.SendUserMessage(pid, msg)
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
	p.tellWatchers()
}

func (p *pool) workerFailed(failure *actor.Failure) {
	if p.reason() != nil { // the parent hears only of the first reason
		p.System.Logger().Warn("a worker has panicked after its pool began to stop",
			slog.String("actor", failure.Who.GetId()), slog.Any("panic", failure.Reason))
	}
	p.harm()
	p.stopWith(reasonOf(failure.Reason))
	p.System.Root.Stop(failure.Who) // the head may be waiting for room in that worker's mailbox
}

// LimitWait implements hostapi.Pool.
func (p *pool) LimitWait(limit time.Duration) {
	context.AfterFunc(p.unharmed, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !p.isOver {
			p.overdue = time.AfterFunc(limit, func() {
				p.abandonWorkers()
				time.AfterFunc(headLimit, p.escalate)
			})
		}
	})
}

// abandonWorkers lets the head end without its workers, so that the next pool gets the name.
func (p *pool) abandonWorkers() {
	for worker := range p.liveWorkers() {
		p.System.Logger().Warn("a busy worker of a stopping pool is abandoned", slog.String("actor", worker.GetId()))
		if proc, exists := p.System.ProcessRegistry.Get(worker); exists {
			p.plane.fire(proc, ErrKilled)
		}
		p.Head.SendSystemMessage(p.HeadPID, &actor.Terminated{Who: worker})
	}
}

// headLimit is ample for the end of a head that has no workers left.
const headLimit = 5 * time.Second

// escalate reports a pool that has still not ended as failed. Its supervisor then abandons it, as it does any child that does not stop.
func (p *pool) escalate() {
	p.mu.Lock()
	isOver := p.isOver
	p.mu.Unlock()
	if parent, exists := p.System.ProcessRegistry.Get(p.parent); exists && !isOver {
		parent.SendSystemMessage(p.parent, &actor.Failure{Who: p.pid, Reason: p.reason(), RestartStats: actor.NewRestartStatistics()})
	}
}
