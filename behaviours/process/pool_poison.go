package process

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

var promptPill = &actor.PoisonPill{}

// PromptPoisonPill returns the PoisonPill that ends the top actor of an application; programs have no use for it. A router waits for its
// queued broadcasts at any other pill, but not at this one.
func PromptPoisonPill() *actor.PoisonPill { return promptPill }

// LimitStall implements hostapi.Pool.
func (p *pool) LimitStall(limit time.Duration) { p.stallLimit.Store(int64(limit)) }

// poisonLimit is the time for which protoactor's Poison waits for a router.
const poisonLimit = 10 * time.Second

// endBehindBacklog carries out a Poison.
func (p *pool) endBehindBacklog() {
	warning := time.AfterFunc(poisonLimit, func() {
		p.System.Logger().Warn("a poisoned router is still busy, and refuses messages", slog.String("actor", p.ID))
	})
	context.AfterFunc(p.running, func() { warning.Stop() })
	broadcasting, allSent := context.WithTimeout(p.running, touchAtMost)
	go func() {
		defer allSent()
		_ = Touch(broadcasting, p.System, p.HeadPID)
	}()
	if stalls(broadcasting, poisonLimit, func() uint64 { return hostapi.Taken(p.Head) }) {
		p.System.Logger().Warn("a poisoned router stops, and drops the broadcasts that still wait", slog.String("actor", p.ID))
	}
	p.poisonWorkers()
	if limit := time.Duration(p.stallLimit.Load()); limit > 0 && stalls(p.running, limit, p.takenByWorkers) {
		p.stopWithParent(slices.Collect(maps.Keys(p.liveWorkers())))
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
	for worker, ended := range workers {
		go p.poisonUntil(ended, worker) // a worker with a full mailbox must not hold up the pills of other workers
	}
}

// poisonUntil repeats the pill if the worker has got past its place in the queue, since a mailbox may drop messages. An earlier repeat
// would push a job out of such a mailbox.
func (p *pool) poisonUntil(ended <-chan struct{}, worker *actor.PID) {
	proc, _ := p.System.ProcessRegistry.Get(worker)
	for place := uint64(0); ; {
		if hostapi.Taken(proc) >= place {
			p.System.Root.Poison(worker)
			place = hostapi.Accepted(proc) + 2 // past the pill, even if the worker has dequeued a message that is not counted yet
		}
		select {
		case <-ended:
			return
		case <-p.running.Done():
			return
		case <-time.After(poisonLimit):
		}
	}
}

// takenByWorkers changes whenever a worker begins a message, or ends.
func (p *pool) takenByWorkers() (sum uint64) {
	for worker := range p.liveWorkers() {
		proc, _ := p.System.ProcessRegistry.Get(worker)
		sum += hostapi.Taken(proc)
	}
	return sum
}

// stalls returns true when a count has stood still for the time of limit, or false when ctx ends.
func stalls(ctx context.Context, limit time.Duration, count func() uint64) bool {
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for before, since := count(), time.Now(); time.Since(since) < limit; {
		select {
		case <-ctx.Done():
			return false
		case <-look.C:
		}
		if now := count(); now != before {
			before, since = now, time.Now()
		}
	}
	return true
}

// stopWithParent lets abandoned workers go on with their backlogs until the pool's parent has ended.
func (p *pool) stopWithParent(workers []*actor.PID) {
	p.mu.Lock()
	parent := p.parent
	p.mu.Unlock()
	p.plane.monitor(watcher{ref: p.plane.newRef(), pid: parent, proc: &orphans{p.System, workers}}, parent)
}

// orphans are abandoned workers, which the one Down of a monitor stops.
type orphans struct {
	system  *actor.ActorSystem
	workers []*actor.PID
}

// SendUserMessage takes the Down.
func (o *orphans) SendUserMessage(*actor.PID, any) {
	for _, worker := range o.workers {
		if proc, lives := o.system.ProcessRegistry.Get(worker); lives {
			proc.Stop(worker)
		}
	}
}

// SendSystemMessage implements actor.Process.
func (*orphans) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (*orphans) Stop(*actor.PID) {}
