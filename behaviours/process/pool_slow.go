package process

import (
	"cmp"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/journal"
)

// slowEnd is the time for which protoactor's Stop and Poison wait for a router.
const slowEnd = 10 * time.Second

// A SlowRouter is a router that has been ending for 10 s, and is still waited for.
type SlowRouter struct {
	PID    *actor.PID // the very pointer that its spawn has returned
	Since  time.Time  // when the 10 s were over
	Reason error      // why it is to end
}

// SlowRouters returns the slow ones among the routers that this package has spawned. A member raises an alarm for them; programs have no
// use for it.
func SlowRouters(system *actor.ActorSystem) (all []SlowRouter) {
	for key, since := range planeOf(system).slowPools.Range {
		p := key.(*pool)
		p.mu.Lock()
		all = append(all, SlowRouter{PID: cmp.Or(p.pid, p.name), Since: since.(time.Time), Reason: cmp.Or(p.reason(), ErrShutdown)})
		p.mu.Unlock()
	}
	return all
}

// warnOfSlowEnd logs once if the pool has not ended in time, and enters it among the SlowRouters.
func (p *pool) warnOfSlowEnd() {
	p.warning.Do(func() {
		time.AfterFunc(slowEnd, func() {
			p.mu.Lock()
			isSlow := !p.isOver && !p.isAbandoned
			if isSlow {
				p.plane.slowPools.Store(p, time.Now())
			}
			p.mu.Unlock()
			if isSlow {
				p.System.Logger().Warn("a router that is to end is still busy",
					slog.String("actor", p.ID), slog.Any("reason", cmp.Or(p.reason(), ErrShutdown)))
			}
		})
	})
}

func (p *pool) abandon() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isAbandoned = true
	for worker := range p.workers {
		journal.Of(worker).Close()
	}
	p.plane.slowPools.Delete(p)
}
