package routers

import (
	"cmp"
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/plumbing/reasons"
)

// slowEnd is the time for which protoactor's Stop and Poison wait for a router.
const slowEnd = 10 * time.Second

// slowPools has the time at which each *Pool became slow.
var slowPools sync.Map

// A Slow is a router that has been ending for 10 s, and is still waited for.
type Slow struct {
	PID    *actor.PID // the very pointer that its spawn has returned
	Since  time.Time  // when the 10 s were over
	Reason error      // why it is to end
}

// AllSlow returns the slow pools of a system, for which a member raises an alarm.
func AllSlow(system *actor.ActorSystem) (all []Slow) {
	for key, since := range slowPools.Range {
		p := key.(*Pool)
		if p.System != system {
			continue
		}
		p.mu.Lock()
		all = append(all, Slow{PID: cmp.Or(p.pid, p.name), Since: since.(time.Time), Reason: cmp.Or(p.Reason(), reasons.ErrShutdown)})
		p.mu.Unlock()
	}
	return all
}

// warnOfSlowEnd logs once if the pool has not ended in time, and enters it among slowPools.
func (p *Pool) warnOfSlowEnd() {
	p.warning.Do(func() {
		time.AfterFunc(slowEnd, func() {
			p.mu.Lock()
			isSlow := !p.isOver && !p.isAbandoned
			if isSlow {
				slowPools.Store(p, time.Now())
			}
			p.mu.Unlock()
			if isSlow {
				p.System.Logger().Warn("a router that is to end is still busy",
					slog.String("actor", p.ID), slog.Any("reason", cmp.Or(p.Reason(), reasons.ErrShutdown)))
			}
		})
	})
}

// Abandon says that the parent no longer waits for the pool, and closes the journals of its workers.
func (p *Pool) Abandon() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isAbandoned = true
	for worker := range p.workers {
		journal.Of(worker).Close()
	}
	slowPools.Delete(p)
}
