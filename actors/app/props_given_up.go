package app

import (
	"errors"
	"path"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A supervisor ends if its persistent child cannot get its name. Below the top, that need not fail the application: a plain parent may
// ignore the end, and a supervisor restarts it for ever. So it raises an alarm. A restart of the application would start the child
// beside its predecessor, which may still write.

// A givingUp is such an end.
type givingUp struct {
	tree         *tree
	parent, name string        // the supervisor's parent, and the name that it has waited for
	holder       actor.Process // the abandoned actor that had the name
}

// A lapse is what follows a givingUp.
type lapse struct {
	Hang
	isReplaced atomic.Bool // the parent has started a supervisor since
}

// givenUp has the *lapse of each givingUp, until that is over or its tree stops.
var givenUp sync.Map

// noteGivingUp takes an incarnation that has ended.
func (a *treeActor) noteGivingUp(ended actor.Actor) {
	t := a.guard.tree
	var held interface{ HeldName() string }
	if reason := process.ExitReason(ended); a.isTop || t.stopping.Load() || !errors.As(reason, &held) {
		return
	}
	end := givingUp{tree: t, parent: path.Dir(a.pid.GetId()), name: held.HeldName()}
	end.holder, _ = t.system.ProcessRegistry.GetLocal(end.name)
	known, _ := givenUp.LoadOrStore(end, &lapse{Hang: Hang{Instance: a.guard.role().Instance(), Since: time.Now()}})
	known.(*lapse).isReplaced.Store(false)
}

// noteReplacement takes an incarnation that has started. A parent may give the next supervisor any name.
func (a *treeActor) noteReplacement(started actor.Actor) {
	if !defersStop(started) {
		return
	}
	for key, known := range givenUp.Range {
		if end := key.(givingUp); end.tree == a.guard.tree && end.parent == path.Dir(a.pid.GetId()) {
			known.(*lapse).isReplaced.Store(true)
		}
	}
}

// trouble says what is still wrong. It is empty if nothing is.
func (g givingUp) trouble(isReplaced bool) string {
	holder, isHeld := g.tree.system.ProcessRegistry.GetLocal(g.name)
	_, hasParent := g.tree.system.ProcessRegistry.GetLocal(g.parent)
	switch {
	case isHeld && holder == g.holder:
		return "actor " + g.name + " is down because its predecessor still hangs"
	case hasParent && !isReplaced:
		return "actor " + g.name + " is down although its predecessor has ended; its supervisor has not come back"
	}
	return ""
}

func givenUpIn(system *actor.ActorSystem) (hangs []Hang) {
	for key, known := range givenUp.Range {
		end, l := key.(givingUp), known.(*lapse)
		if end.tree.system != system {
			continue
		}
		hang := l.Hang
		if hang.Why = end.trouble(l.isReplaced.Load()); hang.Why == "" {
			givenUp.Delete(end)
			continue
		}
		hangs = append(hangs, hang)
	}
	return hangs
}

// forgetGivenUp is for a tree that stops. Its stop has alarms of its own.
func (t *tree) forgetGivenUp() {
	for key := range givenUp.Range {
		if key.(givingUp).tree == t {
			givenUp.Delete(key)
		}
	}
}
