package process

import (
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

// asChild is the option of every spawn by this package.
func asChild(props *actor.Props) {
	props.Configure(hostapi.DeferProducerPanic, hostapi.PrimeMailbox, hostapi.Front(newPool).Option)
}

// A spawnRecord finds out what one spawn has made: an actor, or a router.
type spawnRecord struct {
	self *actor.PID // the child's PID; nil for a router, and if a spawn function has ignored the Props
}

// note is called before each actor of the spawn starts. It reports whether that actor is the child itself.
func (r *spawnRecord) note(made actor.Context) bool {
	if id, belowHead := strings.CutSuffix(made.Parent().GetId(), hostapi.HeadSuffix); belowHead {
		if p := poolAt(made.ActorSystem(), id); p != nil {
			p.addWorker(made.Self())
			return false
		}
	}
	if r.self != nil {
		return false
	}
	r.self = made.Self()
	return true
}

// router returns the pool if the spawn that has returned pid has made a router. The caller must then call attach.
func (r *spawnRecord) router(system *actor.ActorSystem, pid *actor.PID) *pool {
	if r.self != nil {
		return nil
	}
	hostapi.Front(newPool).Adopt(system, pid) // spawn middleware may have replaced the Props
	return poolAt(system, pid.GetId())
}

func poolAt(system *actor.ActorSystem, id string) *pool {
	proc, _ := system.ProcessRegistry.GetLocal(id)
	return poolOf(proc)
}
