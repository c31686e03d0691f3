package app

import (
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app/internal/hostfields"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// SlowActors returns the routers that have been ending for 10 s, and the persistent actors that are down for lack of their names. One that
// is in no tree of Props has no Instance. A member raises the alarm actor-slow for them; programs have no use for it.
func SlowActors(system *actor.ActorSystem) (slow []Hang) {
	add := func(pid *actor.PID, since time.Time, why string) {
		switch g := guardBehind(pid); {
		case g == nil:
			slow = append(slow, Hang{Since: since, Why: why})
		case !g.tree.stopping.Load(): // the stop of a tree has alarms of its own
			slow = append(slow, Hang{Instance: g.role().Instance(), Since: since, Why: why})
		}
	}
	for _, lapse := range supervisor.Lapses(system) {
		if g := guardBehind(lapse.Supervisor); g != nil && g.tree.stopping.Load() {
			supervisor.DismissLapses(system, lapse.Name)
		}
		why := "although its predecessor has ended"
		if lapse.IsHeld {
			why = "because its predecessor still hangs"
		}
		add(lapse.Supervisor, lapse.Since, "actor "+lapse.Name+" is down "+why)
	}
	for _, router := range process.SlowRouters(system) {
		why := "router " + router.PID.GetId() + " is slow to stop"
		if process.EndingOf(router.Reason) == process.Abnormal && !errors.Is(router.Reason, process.ErrUnknown) {
			why += " after a worker's failure"
		}
		add(router.PID, router.Since, why)
	}
	return slow
}

// guardBehind returns the guard of the tree that has pinned a PID, or nil.
func guardBehind(pid *actor.PID) *mailGuard {
	switch pinned := hostfields.Pinned(pid).(type) {
	case *treeActor:
		return pinned.guard
	case *treeRouter:
		return pinned.guard
	}
	return nil
}
