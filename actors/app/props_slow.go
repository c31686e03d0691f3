package app

import (
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
	"github.com/gendac/gendac/behaviours/process"
)

func init() {
	hangs.Trees = hungTrees
	hangs.SlowActors = slowActors
	hangs.DownActors = downActors
}

// slowActors is hangs.SlowActors.
func slowActors(system *actor.ActorSystem) (slow []hangs.Hang) {
	for _, router := range routers.AllSlow(system) {
		why := "router " + router.PID.GetId() + " is slow to stop"
		if process.EndingOf(router.Reason) == process.Abnormal && !errors.Is(router.Reason, process.ErrUnknown) {
			why += " after a worker's failure"
		}
		if instance, isStopping := treeBehind(router.PID); !isStopping { // the stop of a tree has alarms of its own
			slow = append(slow, hangs.Hang{Instance: instance, Since: router.Since, Why: why})
		}
	}
	return slow
}

// downAfter is the time after which a write that holds back a successor raises an alarm.
const downAfter = 25 * time.Second

// downActors is hangs.DownActors.
func downActors(system *actor.ActorSystem) (down []hangs.Hang) {
	for _, write := range journal.LateWrites(system) {
		if time.Since(write.Since) >= downAfter {
			why := "actor " + write.Journal + " is down, because a write of its predecessor has not returned"
			down = append(down, hangs.Hang{Instance: write.Instance, Since: write.Since, Why: why})
		}
	}
	return down
}

// treeBehind returns the instance whose tree has pinned a PID, or "".
func treeBehind(pid *actor.PID) (instance string, isStopping bool) {
	switch g := guardBehind(pid); {
	case g == nil:
		return "", false
	case g.tree.has(stopping):
		return "", true
	default:
		return g.role().Instance(), false
	}
}

// guardBehind returns the guard of the tree that has pinned a PID, or nil.
func guardBehind(pid *actor.PID) *mailGuard {
	switch pinned := hostapi.Pinned(pid).(type) {
	case *treeActor:
		return pinned.guard
	case *treeRouter:
		return pinned.guard
	}
	return nil
}
