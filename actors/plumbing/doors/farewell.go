package doors

import (
	"context"
	"errors"
	"log/slog"
	"sync"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/process"
)

// A member that has ended sends nothing back, and a router's member may learn of that end late. So a member that stops tells the routers
// of its closed doors itself, and waits for their answers.

// A Farewell asks a router to send nothing more to the activation of an epoch.
type Farewell struct{ Epoch uint64 }

const farewellName = "active.farewell"

// Carried implements process.Carried.
func (f Farewell) Carried() (as string, body any) { return farewellName, wrapperspb.UInt64(f.Epoch) }

func init() {
	process.CarryAs(farewellName, func(body any) any {
		epoch, _ := body.(*wrapperspb.UInt64Value)
		return Farewell{epoch.GetValue()}
	})
}

// A hostedInstance is an instance on one member.
type hostedInstance struct {
	system   *actor.ActorSystem
	instance string
}

// farRouters has the addresses of the other members whose routers have knocked at an instance's open door, with the epoch of that door.
// It outlasts the door, which a restart replaces. It is guarded by registering.
var farRouters = map[hostedInstance]routersOfEpoch{}

type routersOfEpoch struct {
	epoch     uint64
	addresses map[string]bool
}

// noteRouter ignores a router of the same member.
func noteRouter(at hostedInstance, epoch uint64, address string) {
	if address == at.system.Address() {
		return
	}
	registering.Lock()
	defer registering.Unlock()
	if farRouters[at].addresses == nil || farRouters[at].epoch < epoch {
		farRouters[at] = routersOfEpoch{epoch, map[string]bool{}}
	}
	farRouters[at].addresses[address] = true
}

// farewellsOf returns a farewell for each router that may still send to a closed door of a member.
func farewellsOf(system *actor.ActorSystem) map[*actor.PID]Farewell {
	registering.Lock()
	defer registering.Unlock()
	all := map[*actor.PID]Farewell{}
	for d := range standing {
		if known := farRouters[hostedInstance{system, d.instance}]; d.system == system && known.epoch == d.epoch {
			for address := range known.addresses {
				all[actor.NewPID(address, departure.RouterID(d.instance))] = Farewell{d.epoch}
			}
		}
	}
	return all
}

// SayFarewells tells the routers that may still send to a closed door of a member, and reports whether there are any. It asks each
// twice. A link keeps its order: the first answer comes behind the router's last message, and the second shows that this message is back.
func SayFarewells(ctx context.Context, system *actor.ActorSystem) bool {
	all := farewellsOf(system)
	ctx, cancel := context.WithTimeout(ctx, process.DefaultTimeout)
	defer cancel()
	var calls sync.WaitGroup
	var warning sync.Once
	for router, word := range all {
		calls.Go(func() {
			_, err := process.Call[any](ctx, system, router, word)
			if err == nil {
				_, err = process.Call[any](ctx, system, router, word)
			}
			if errors.Is(err, process.ErrTimeout) {
				warning.Do(func() {
					system.Logger().Warn("this member ends before a router has answered, whose last messages may be lost", slog.String("actor", router.String()))
				})
			}
		})
	}
	calls.Wait()
	return len(all) > 0
}
