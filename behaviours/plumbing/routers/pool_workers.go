package routers

import (
	"fmt"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/reasons"
)

// A headTap stands before the head of a pool, and reads what the workers tell their parent.
type headTap struct {
	actor.Process
	pool *Pool
}

// SendSystemMessage keeps a worker's failure from the head, which may be waiting for room in that worker's mailbox.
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

// AddWorker is called before a worker starts.
func (p *Pool) AddWorker(worker *actor.PID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.workers[worker], p.wasEmptied = make(chan struct{}), false
}

func (p *Pool) workerEnded(worker *actor.PID) {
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
		p.stopWith(reasons.ErrUnknown)
	}
	close(ended)
}

// workerFailed applies the strategy that the head has. It runs in the turn of the worker.
func (p *Pool) workerFailed(failure *actor.Failure) {
	stack, reason := p.runtime.PanicError(failure.Reason)
	worker := failedWorker{pool: p, reason: reason, stack: stack}
	_, failsStart := failure.Message.(*actor.Started) // in a restart, the message is the Restart
	switch {
	case p.Reason() != nil: // the parent hears only of the first reason
		p.System.Logger().Warn("a worker has panicked after its pool began to stop",
			slog.String("actor", failure.Who.GetId()), slog.Any("panic", failure.Reason))
		worker.StopChildren(failure.Who)
	case failsStart:
		worker.StopChildren(failure.Who)
	default:
		actor.DefaultSupervisorStrategy().HandleFailure(p.System, worker, failure.Who, failure.RestartStats, failure.Reason, failure.Message)
	}
}

// A failedWorker carries out what Proto.Actor's default strategy decides. That strategy only restarts and stops.
type failedWorker struct {
	actor.Supervisor
	pool   *Pool
	reason error
	stack  fmt.Stringer
}

// RestartChildren implements actor.Supervisor.
func (w failedWorker) RestartChildren(workers ...*actor.PID) {
	system, pid := w.pool.System, workers[0]
	system.Logger().Warn("a worker has panicked, and restarts",
		slog.String("actor", pid.GetId()), slog.Any("panic", w.reason), slog.String("stack", w.stack.String()))
	proc, _ := system.ProcessRegistry.Get(pid)
	proc.SendSystemMessage(pid, &actor.Restart{})
}

// StopChildren ends the whole pool, which would otherwise shrink in silence.
func (w failedWorker) StopChildren(workers ...*actor.PID) {
	w.pool.stopWith(w.reason)
	w.pool.System.Root.Stop(workers[0])
}
