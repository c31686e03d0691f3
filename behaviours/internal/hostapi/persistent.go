package hostapi

import (
	"fmt"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
)

// A persistent actor embeds the Mixin of Proto.Actor's persistence, which keeps its journal under the actor's name.
type persistent interface {
	PersistReceive(proto.Message)
	Recovering() bool
}

// RefusePersistent is an option for an actor that is spawned under a substitute for its name. The names of its descendants change with
// it. So the producer of any persistent actor among them calls refused, and panics.
func RefusePersistent(refused func()) actor.PropsOption {
	inherit := func(next actor.SpawnFunc) actor.SpawnFunc {
		return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			return next(system, id, props.Clone(RefusePersistent(refused)), parent)
		}
	}
	return func(props *actor.Props) {
		producer := producerOf(props)
		produce := *producer
		*producer = func(system *actor.ActorSystem) actor.Actor {
			made := produce(system)
			if _, is := made.(persistent); is {
				refused()
				panic(fmt.Errorf("the persistent actor %T is not started: its journal goes by its name, "+
					"which an abandoned actor or another group has on this member", made))
			}
			return made
		}
		props.Configure(actor.WithSpawnMiddleware(inherit), DeferProducerPanic)
	}
}
