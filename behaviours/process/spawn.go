package process

import (
	"context"
	"fmt"
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
)

// asChild is the option of every spawn by this package.
func asChild(props *actor.Props) {
	props.Configure(hostapi.DeferProducerPanic, hostapi.WithCellIfPlain, hostapi.Front(newPool).Option)
}

func newPool(router *hostapi.Router) actor.Process {
	return routers.NewPool(router, (*poolRuntime)(planeOf(router.System)))
}

// A poolRuntime implements routers.Runtime.
type poolRuntime plane

func (p *poolRuntime) Touch(ctx context.Context, pid *actor.PID) error {
	return Touch(ctx, p.system, pid)
}

func (p *poolRuntime) Ended(proc actor.Process, reason error) { (*plane)(p).fire(proc, reason) }

func (*poolRuntime) PanicError(reason any) (fmt.Stringer, error) {
	failure, hasStack := reason.(*PanicError)
	if !hasStack {
		failure = &PanicError{Value: reason, Stack: TakeStack()}
	}
	return failure.Stack, failure
}

// A spawnRecord finds out what one spawn has made: an actor, or a router.
type spawnRecord struct {
	self *actor.PID // the child's PID; nil for a router, and if a spawn function has ignored the Props
}

// note is called before each actor of the spawn starts. It reports whether that actor is the child itself.
func (r *spawnRecord) note(made actor.Context) bool {
	if id, belowHead := strings.CutSuffix(made.Parent().GetId(), hostapi.HeadSuffix); belowHead {
		if p := poolAt(made.ActorSystem(), id); p != nil {
			p.AddWorker(made.Self())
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
func (r *spawnRecord) router(system *actor.ActorSystem, pid *actor.PID) *routers.Pool {
	if r.self != nil {
		return nil
	}
	hostapi.Front(newPool).Adopt(system, pid) // spawn middleware may have replaced the Props
	return poolAt(system, pid.GetId())
}

func poolAt(system *actor.ActorSystem, id string) *routers.Pool {
	proc, _ := system.ProcessRegistry.GetLocal(id)
	return routers.PoolOf(proc)
}
