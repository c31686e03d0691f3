package active

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// lingerFor is the time by which a sender's member may lag behind the graceful stop of the active's member.
const lingerFor = time.Second

// Linger is for a member whose instances have stopped, before it closes its links; programs have no use for it. It waits a second if routers
// of other members may still send to those instances, or if its own routers keep messages. It takes at most a quarter of the time of ctx.
func (all *Routers) Linger(ctx context.Context, system *actor.ActorSystem) {
	if !expectsRouters(system) && !all.keepMessages() {
		return
	}
	wait := lingerFor
	if deadline, has := ctx.Deadline(); has {
		wait = min(wait, time.Until(deadline)/4)
	}
	select {
	case <-time.After(wait):
	case <-ctx.Done():
	}
}

func expectsRouters(system *actor.ActorSystem) bool {
	doors.Lock()
	defer doors.Unlock()
	for d := range standing {
		if d.system == system && d.hasRouters {
			return true
		}
	}
	return false
}

func (all *Routers) keepMessages() bool {
	all.mu.Lock()
	routers := slices.Collect(maps.Values(all.all))
	all.mu.Unlock()
	return slices.ContainsFunc(routers, (*router).keepsMessages)
}

func (r *router) keepsMessages() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.waiting) > 0 || !r.box.isEmpty()
}
