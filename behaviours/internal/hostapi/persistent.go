package hostapi

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
)

// A persistent actor embeds the Mixin of Proto.Actor's persistence, which keeps its journal under the actor's name.
type persistent interface {
	PersistReceive(proto.Message)
	Recovering() bool
}

// RefusePersistent is an option for an actor that is spawned beside an abandoned namesake. The producer of a persistent actor calls refused,
// and panics. That goes for the named descendants too.
func RefusePersistent(refused func(why error)) actor.PropsOption {
	return OnPersistent(func(made actor.Actor) {
		why := fmt.Errorf("the persistent actor %T is not started: its journal goes by its name, which an abandoned actor has", made)
		refused(why)
		panic(why)
	})
}

// OnPersistent is an option that finds the persistent actors among an actor and its named descendants. Their producers call found.
func OnPersistent(found func(actor.Actor)) actor.PropsOption {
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
		props.Configure(forNamedChildren(func(string) actor.PropsOption { return OnPersistent(found) }), DeferProducerPanic)
	}
}

// precedeMiddleware puts first before the receiver middleware of Props. It leaves alone those that have none, and so lack persistence.Using.
func precedeMiddleware(props *actor.Props, first actor.ReceiverMiddleware) {
	own := middlewareOf(props)
	if len(*own) == 0 {
		return
	}
	all := slices.Concat([]actor.ReceiverMiddleware{first}, *own)
	*own = nil
	props.Configure(actor.WithReceiverMiddleware(all...))
}

// forNamedChildren gives an option to the children whose names the user has chosen. No journal can depend on the names of the others.
func forNamedChildren(option func(parentID string) actor.PropsOption) actor.PropsOption {
	return actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc {
		return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			if isNamed := !strings.HasPrefix(path.Base(id), "$"); isNamed {
				props = props.Clone(option(parent.Self().GetId()))
			}
			return next(system, id, props, parent)
		}
	})
}
