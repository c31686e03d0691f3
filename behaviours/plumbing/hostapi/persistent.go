package hostapi

import (
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to guard the journals of users' actors
	"google.golang.org/protobuf/proto"
)

// IsPersistent reports whether an actor embeds the Mixin of Proto.Actor's persistence.
func IsPersistent(a actor.Actor) bool {
	_, is := a.(interface {
		PersistReceive(proto.Message)
		Recovering() bool
	})
	return is
}

// A Mixin points into the Mixin of one actor.
type Mixin struct {
	Provider *persistence.ProviderState // the provider is nil until persistence.Using has seen Started
	Name     *string                    // the name of the journal
}

// MixinOf returns false for an actor without a Mixin.
func MixinOf(a actor.Actor) (Mixin, bool) {
	if !IsPersistent(a) {
		return Mixin{}, false
	}
	mixin := embeddedMixin(reflect.ValueOf(a))
	if !mixin.CanAddr() {
		return Mixin{}, false
	}
	return Mixin{Provider: pointerTo[persistence.ProviderState](mixin.FieldByName("providerState")), Name: pointerTo[string](mixin.FieldByName("name"))}, true
}

// embeddedMixin searches through embedded structs, pointers and interfaces. It returns the zero Value if there is no Mixin.
func embeddedMixin(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	if v.Kind() != reflect.Struct {
		return reflect.Value{}
	}
	if v.Type() == reflect.TypeFor[persistence.Mixin]() {
		return v
	}
	for field, value := range v.Fields() {
		_, leadsOn := field.Type.MethodByName("Recovering")
		_, pointerLeadsOn := reflect.PointerTo(field.Type).MethodByName("Recovering")
		if field.Anonymous && (leadsOn || pointerLeadsOn) {
			return embeddedMixin(value)
		}
	}
	return reflect.Value{}
}

// OnPersistent is an option that finds the persistent actors among an actor and its named descendants. Their producers call found.
func OnPersistent(found func()) actor.PropsOption {
	return func(props *actor.Props) {
		producer := producerOf(props)
		produce := *producer
		*producer = func(system *actor.ActorSystem) actor.Actor {
			made := produce(system)
			if IsPersistent(made) {
				found()
			}
			return made
		}
		props.Configure(ForNamedChildren(OnPersistent(found)), DeferProducerPanic)
	}
}

// PrecedeMiddleware puts first before the receiver middleware of Props. It leaves alone those that have none, and so lack persistence.Using.
// It wraps the user's chain, because a new chain would reset the state that the actors of one Props share.
func PrecedeMiddleware(props *actor.Props, first actor.ReceiverMiddleware) {
	if own, chain := middlewareOf(props), receiverChainOf(props); len(*own) > 0 {
		*own, *chain = slices.Concat([]actor.ReceiverMiddleware{first}, *own), first(*chain)
	}
}

// PrecedeSpawnMiddleware puts first before the spawn middleware of Props, whose chain it wraps likewise.
func PrecedeSpawnMiddleware(props *actor.Props, first actor.SpawnMiddleware) {
	own, chain := spawnMiddlewareOf(props), spawnChainOf(props)
	if len(*own) == 0 {
		props.Configure(actor.WithSpawnMiddleware(first))
		return
	}
	*own, *chain = slices.Concat([]actor.SpawnMiddleware{first}, *own), first(*chain)
}

// ForNamedChildren gives an option to the children whose names the user has chosen. No journal can depend on the names of the others.
func ForNamedChildren(option actor.PropsOption) actor.PropsOption {
	return actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc {
		return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			if isNamed := !strings.HasPrefix(path.Base(id), "$"); isNamed {
				props = props.Clone(option)
			}
			return next(system, id, props, parent)
		}
	})
}
