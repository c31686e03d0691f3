package active

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/doors"
)

// lingerFor is how long a member that stops gracefully still answers the knocks of routers.
const lingerFor = time.Second

// Linger is for a member whose instances have stopped, before it closes its links; programs have no use for it. It tells the routers of other
// members that have sent to those instances, and waits for their answers. It then stays a second if there are such routers, or if its own keep
// messages. It stays on while those wait for a planned move on another member. It takes at most half of the time of ctx.
func (all *Routers) Linger(ctx context.Context, system *actor.ActorSystem) {
	if deadline, has := ctx.Deadline(); has {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	hasFarRouters := doors.SayFarewells(ctx, system)
	for stays := hasFarRouters || all.has((*router).keepsMessages); stays; stays = all.has((*router).awaitsMove) {
		select {
		case <-time.After(lingerFor):
		case <-ctx.Done():
			return
		}
	}
}

func (all *Routers) has(such func(*router) bool) bool {
	all.mu.Lock()
	routers := slices.Collect(maps.Values(all.all))
	all.mu.Unlock()
	return slices.ContainsFunc(routers, such)
}

func (r *router) keepsMessages() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.waiting) > 0 || !r.box.isEmpty()
}

// awaitsMove reports whether messages wait for an instance of another member that is still stopping, or has just stopped.
func (r *router) awaitsMove() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isFar && len(r.waiting) > 0 && time.Since(r.move.seenAt) < lingerFor
}
