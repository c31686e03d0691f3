package process

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

var promptPill = &actor.PoisonPill{}

// PromptPoisonPill returns the PoisonPill that ends the top actor of an application; programs have no use for it. A router does not wait for
// its queued broadcasts, as it does at any other pill.
func PromptPoisonPill() *actor.PoisonPill { return promptPill }

// LimitStall implements hostapi.Pool.
func (p *pool) LimitStall(limit time.Duration) { p.stallLimit.Store(int64(limit)) }

// poisonLimit is the time for which protoactor's Poison waits for a router.
const poisonLimit = 10 * time.Second

// endBehindBacklog carries out a Poison. Abandoned workers get no Stop, so they still work off their backlogs.
func (p *pool) endBehindBacklog() {
	broadcasting, allSent := context.WithTimeout(p.running, touchAtMost)
	go func() {
		defer allSent()
		_ = Touch(broadcasting, p.System, p.HeadPID)
	}()
	if stalls(broadcasting, poisonLimit, func() int { return backlogOf(p.Head) }) {
		p.System.Logger().Warn("a poisoned router stops, and drops the broadcasts that still wait", slog.String("actor", p.ID))
	}
	p.poisonWorkers()
	switch limit := time.Duration(p.stallLimit.Load()); {
	case !stalls(p.running, cmp.Or(limit, poisonLimit), p.workLeft):
	case limit == 0:
		p.System.Logger().Warn("a poisoned pool refuses messages, and waits for a busy worker", slog.String("actor", p.ID))
	default:
		p.abandonWorkers()
		p.stopWith(ErrUnknown)
	}
}

// poisonWorkers ends the pool with its last worker, and a group router at once.
func (p *pool) poisonWorkers() {
	workers := p.liveWorkers()
	if len(workers) == 0 {
		p.stopWith(ErrShutdown)
	}
	for worker := range workers {
		go p.System.Root.Poison(worker) // one full mailbox must not hold up the others
	}
}

// workLeft counts the live workers, and the messages that wait for them.
func (p *pool) workLeft() (count int) {
	for worker := range p.liveWorkers() {
		proc, _ := p.System.ProcessRegistry.Get(worker)
		count += 1 + backlogOf(proc)
	}
	return count
}

func backlogOf(proc actor.Process) int {
	if mailbox := hostapi.MailboxOf(proc); mailbox != nil {
		return mailbox.UserMessageCount()
	}
	return 0
}

// stalls returns true when a count has not fallen for the time of limit, or false when ctx ends.
func stalls(ctx context.Context, limit time.Duration, count func() int) bool {
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for before, since := count(), time.Now(); time.Since(since) < limit; {
		select {
		case <-ctx.Done():
			return false
		case <-look.C:
		}
		now := count()
		if now < before {
			since = time.Now()
		}
		before = now
	}
	return true
}
