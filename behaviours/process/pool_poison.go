package process

import (
	"context"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

var promptPill = &actor.PoisonPill{}

// PromptPoisonPill returns the PoisonPill that ends the top actor of an application; programs have no use for it. A router waits for its
// queued broadcasts at any other pill, but not at this one.
func PromptPoisonPill() *actor.PoisonPill { return promptPill }

// poisonLimit is the time for which protoactor's Poison waits for a router.
const poisonLimit = 10 * time.Second

// endBehindBacklog carries out a Poison. It gives up on nothing, since a slow job looks like a hung one. A Stop ends the wait.
func (p *pool) endBehindBacklog() {
	warning := time.AfterFunc(poisonLimit, func() {
		p.System.Logger().Warn("a poisoned router is still busy, and refuses messages", slog.String("actor", p.ID))
	})
	context.AfterFunc(p.running, func() { warning.Stop() })
	broadcasting, cancel := context.WithTimeout(p.running, touchAtMost)
	defer cancel()
	_ = Touch(broadcasting, p.System, p.HeadPID)
	p.poisonWorkers()
}

// poisonWorkers ends the pool with its last worker, and a group router at once.
func (p *pool) poisonWorkers() {
	workers := p.liveWorkers()
	if len(workers) == 0 {
		p.stopWith(ErrShutdown)
	}
	for worker, ended := range workers {
		go p.poisonUntil(ended, worker) // a worker with a full mailbox must not hold up the pills of other workers
	}
}

// poisonUntil repeats the pill for a worker that has run out of messages, since a mailbox may drop it. An earlier repeat would push a job
// out of such a mailbox.
func (p *pool) poisonUntil(ended <-chan struct{}, worker *actor.PID) {
	proc, _ := p.System.ProcessRegistry.Get(worker)
	p.System.Root.Poison(worker)
	for {
		select {
		case <-ended:
			return
		case <-p.running.Done():
			return
		case <-time.After(time.Second):
		}
		if hostapi.IsIdle(proc) {
			p.System.Root.Poison(worker)
		}
	}
}
