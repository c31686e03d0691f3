package hostapi

import (
	"fmt"
	"reflect"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
)

// supportedHosts are the versions of Proto.Actor that the release check runs.
const supportedHosts = "v0.0.0-20240822202345-3c0e61ca19c9 or v0.0.0-20260118094027-288962e52f3f"

// A hostField is a private field of Proto.Actor that this package uses.
type hostField struct {
	owner reflect.Type
	name  string
	want  reflect.Type
}

// Check returns an error unless Proto.Actor has each private field that this package uses.
func Check(system *actor.ActorSystem) error { return checkFields(hostFields(system)) }

func hostFields(system *actor.ActorSystem) []hostField {
	props, context := reflect.TypeFor[actor.Props](), contextType(system)
	extras := reflect.TypeFor[*struct{}]()
	if f, has := context.FieldByName("extras"); has && f.Type.Kind() == reflect.Pointer {
		extras = f.Type
	}
	return []hostField{
		{props, "spawner", reflect.TypeFor[actor.SpawnFunc]()},
		{props, "producer", reflect.TypeFor[actor.ProducerWithActorSystem]()},
		{props, "mailboxProducer", reflect.TypeFor[actor.MailboxProducer]()},
		{props, "receiverMiddleware", reflect.TypeFor[[]actor.ReceiverMiddleware]()},
		{props, "receiverMiddlewareChain", reflect.TypeFor[actor.ReceiverFunc]()},
		{props, "spawnMiddleware", reflect.TypeFor[[]actor.SpawnMiddleware]()},
		{props, "spawnMiddlewareChain", reflect.TypeFor[actor.SpawnFunc]()},
		{props, "onInit", reflect.TypeFor[[]func(actor.Context)]()},
		{reflect.TypeFor[actor.PID](), "p", reflect.TypeFor[*actor.Process]()},
		{reflect.TypeFor[actor.ActorProcess](), "mailbox", reflect.TypeFor[actor.Mailbox]()},
		{reflect.TypeFor[actor.ActorProcess](), "dead", reflect.TypeFor[int32]()},
		{reflect.TypeFor[persistence.Mixin](), "providerState", reflect.TypeFor[persistence.ProviderState]()},
		{reflect.TypeFor[persistence.Mixin](), "name", reflect.TypeFor[string]()},
		{reflect.TypeFor[eventstream.EventStream](), "subscriptions", reflect.TypeFor[[]*eventstream.Subscription]()},
		{hostMailbox.Elem(), "userMailbox", reflect.TypeFor[userQueue]()},
		{context, "self", reflect.TypeFor[*actor.PID]()},
		{context, "props", reflect.TypeFor[*actor.Props]()},
		{context, "extras", extras},
		{extras.Elem(), "stash", reflect.TypeFor[stash]()},
	}
}

// contextType returns the private struct behind an actor's context. The actor that shows it runs in the calling goroutine.
func contextType(system *actor.ActorSystem) (found reflect.Type) {
	root := actor.NewRootContext(system, nil)
	show := func(c actor.Context) { found = reflect.Indirect(reflect.ValueOf(c)).Type() }
	root.Stop(root.Spawn(actor.PropsFromFunc(show, actor.WithDispatcher(actor.NewSynchronizedDispatcher(1)))))
	return found
}

// hasMethodsOf compares a type with an interface by their methods, since a private one cannot be named here. It is true for the same
// interface, and for a pointer that implements it.
func hasMethodsOf(have, want reflect.Type) bool {
	if have == nil || want.Kind() != reflect.Interface || !have.Implements(want) {
		return false
	}
	return have.Kind() == reflect.Pointer || have.Kind() == reflect.Interface && want.Implements(have)
}

func checkFields(fields []hostField) error {
	for _, f := range fields {
		if have, _ := f.owner.FieldByName(f.name); have.Type != f.want && !hasMethodsOf(have.Type, f.want) {
			return fmt.Errorf("this version of Proto.Actor is not supported: %v has no field %s of type %v; build with github.com/asynkron/protoactor-go %s",
				f.owner, f.name, f.want, supportedHosts)
		}
	}
	return nil
}
