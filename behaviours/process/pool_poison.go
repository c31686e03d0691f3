package process

import (
	"context"
	"fmt"

	"github.com/asynkron/protoactor-go/actor"
)

var promptPill = &actor.PoisonPill{}

// PromptPoisonPill returns the PoisonPill that ends the top actor of an application; programs have no use for it. A router waits for its
// queued broadcasts at any other pill, but not at this one.
func PromptPoisonPill() *actor.PoisonPill { return promptPill }

// endBehindBacklog carries out a Poison.
func (p *pool) endBehindBacklog() {
	p.warnOfSlowEnd()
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
	for worker := range workers {
		go p.System.Root.Poison(worker) // a worker with a full mailbox must not hold up the pills of other workers
	}
}

// asksForRoutees reports whether a message is the one that a poisoned router still answers. With it, a program finds the busy workers.
func asksForRoutees(msg any) bool { return fmt.Sprintf("%T", msg) == "*router.GetRoutees" }
