package app

import (
	"context"
	"errors"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A supervisor ends if its persistent child cannot get its name. Below the top, that need not fail the application: a plain parent may
// ignore the end, and a supervisor restarts it for ever. So it raises an alarm. A restart of the application would start the child
// beside its predecessor, which may still write.

// A givingUp is such an end.
type givingUp struct {
	system           *actor.ActorSystem
	supervisor, name string
	holder           actor.Process // the abandoned actor that had the name
}

// givenUp has the Hang of each givingUp, until that is over or its role has ended.
var givenUp sync.Map

// noteGivingUp takes the exit reason of an actor that has stopped.
func (a *treeActor) noteGivingUp(reason error) {
	var held interface{ HeldName() string }
	if a.isTop || !errors.As(reason, &held) {
		return
	}
	role, end := a.guard.role(), givingUp{system: a.guard.tree.system, supervisor: a.pid.GetId(), name: held.HeldName()}
	end.holder, _ = end.system.ProcessRegistry.GetLocal(end.name)
	why := "actor " + end.name + " is down because its supervisor has given up on its hung predecessor"
	if _, isKnown := givenUp.LoadOrStore(end, Hang{Instance: role.Instance(), Since: time.Now(), Why: why}); !isKnown {
		context.AfterFunc(role, func() { givenUp.Delete(end) })
	}
}

// lasts reports whether the name is still held, or the supervisor's parent lives on without it. One without a chosen name has no
// recognisable successor.
func (g givingUp) lasts() bool {
	holder, isHeld := g.system.ProcessRegistry.GetLocal(g.name)
	if isHeld && holder == g.holder {
		return true
	}
	_, isBack := g.system.ProcessRegistry.GetLocal(g.supervisor)
	_, hasParent := g.system.ProcessRegistry.GetLocal(path.Dir(g.supervisor))
	return hasParent && !isBack && !strings.HasPrefix(path.Base(g.supervisor), "$")
}

func givenUpIn(system *actor.ActorSystem) (hangs []Hang) {
	for key, hang := range givenUp.Range {
		switch end := key.(givingUp); {
		case end.system != system:
		case end.lasts():
			hangs = append(hangs, hang.(Hang))
		default:
			givenUp.Delete(end)
		}
	}
	return hangs
}
