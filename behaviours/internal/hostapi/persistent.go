package hostapi

import (
	"fmt"
	"path"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
)

// A persistent actor embeds the Mixin of Proto.Actor's persistence, which keeps its journal under the actor's name.
type persistent interface {
	PersistReceive(proto.Message)
	Recovering() bool
}

// RefusePersistent is an option for an actor that is spawned under a substitute for its name. The producer of any actor that OnPersistent
// finds calls refused, and panics.
func RefusePersistent(refused func(why error)) actor.PropsOption {
	return OnPersistent(func(made actor.Actor) {
		why := fmt.Errorf("the persistent actor %T is not started: its journal goes by its name, "+
			"which an abandoned actor or another group has on this member", made)
		refused(why)
		panic(why)
	})
}

// OnPersistent is an option that finds the persistent actors whose journals depend on an actor's name: that actor, and its named
// descendants. Their producers call found.
func OnPersistent(found func(actor.Actor)) actor.PropsOption {
	inherit := func(next actor.SpawnFunc) actor.SpawnFunc {
		return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			if isNamed := !strings.HasPrefix(path.Base(id), "$"); isNamed {
				props = props.Clone(OnPersistent(found))
			}
			return next(system, id, props, parent)
		}
	}
	return func(props *actor.Props) {
		producer := producerOf(props)
		produce := *producer
		*producer = func(system *actor.ActorSystem) actor.Actor {
			made := produce(system)
			if _, is := made.(persistent); is {
				found(made)
			}
			return made
		}
		props.Configure(actor.WithSpawnMiddleware(inherit), DeferProducerPanic)
	}
}
