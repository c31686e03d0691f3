package entity

import (
	"github.com/asynkron/protoactor-go/actor"
)

// SetBudget gives a member that has a unit its limits, in bytes. The function that it returns says how much of them is in use.
func SetBudget(system *actor.ActorSystem, live, work int64) (inUse func() (live, work int64)) {
	var b *budget
	withMember(system, func(m *member) { b = &m.budget })
	b.liveLimit.Store(live)
	b.workLimit.Store(work)
	groups := *b.groups.Load()
	return func() (live, work int64) {
		for _, local := range groups {
			work += local.work.Load()
		}
		return b.live.Load(), work
	}
}
