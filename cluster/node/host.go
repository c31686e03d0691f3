package node

import (
	"fmt"
	"log/slog"
	"reflect"
	"time"
	_ "unsafe" // hostSpawner needs it

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
)

// supportedHosts are the versions of Proto.Actor that the release check runs.
const supportedHosts = "v0.0.0-20240822202345-3c0e61ca19c9 or v0.0.0-20260118094027-288962e52f3f"

// A hostField is a private field of Proto.Actor that the packages hostfields and hostapi use.
type hostField struct {
	owner reflect.Type
	name  string
	want  reflect.Type
}

func hostFields(system *actor.ActorSystem) []hostField {
	props := reflect.TypeFor[actor.Props]()
	return []hostField{
		{props, "spawner", reflect.TypeFor[actor.SpawnFunc]()},
		{props, "producer", reflect.TypeFor[actor.ProducerWithActorSystem]()},
		{props, "mailboxProducer", reflect.TypeFor[actor.MailboxProducer]()},
		{props, "receiverMiddleware", reflect.TypeFor[[]actor.ReceiverMiddleware]()},
		{props, "receiverMiddlewareChain", reflect.TypeFor[actor.ReceiverFunc]()},
		{props, "spawnMiddleware", reflect.TypeFor[[]actor.SpawnMiddleware]()},
		{props, "spawnMiddlewareChain", reflect.TypeFor[actor.SpawnFunc]()},
		{reflect.TypeFor[actor.PID](), "p", reflect.TypeFor[*actor.Process]()},
		{reflect.TypeFor[actor.ActorProcess](), "mailbox", reflect.TypeFor[actor.Mailbox]()},
		{reflect.TypeFor[actor.ActorProcess](), "dead", reflect.TypeFor[int32]()},
		{reflect.TypeFor[persistence.Mixin](), "providerState", reflect.TypeFor[persistence.ProviderState]()},
		{reflect.TypeFor[persistence.Mixin](), "name", reflect.TypeFor[string]()},
		{reflect.TypeFor[eventstream.EventStream](), "subscriptions", reflect.TypeFor[[]*eventstream.Subscription]()},
		{contextType(system), "self", reflect.TypeFor[*actor.PID]()},
	}
}

// contextType returns the private struct behind an actor's context. The actor that shows it runs in the calling goroutine.
func contextType(system *actor.ActorSystem) (found reflect.Type) {
	root := actor.NewRootContext(system, nil)
	show := func(c actor.Context) { found = reflect.Indirect(reflect.ValueOf(c)).Type() }
	root.Stop(root.Spawn(actor.PropsFromFunc(show, actor.WithDispatcher(actor.NewSynchronizedDispatcher(1)))))
	return found
}

// hostSpawner is the private variable that package hostapi wraps; nil if Proto.Actor has none.
//
//go:linkname hostSpawner github.com/asynkron/protoactor-go/actor.defaultSpawner
var hostSpawner actor.SpawnFunc

func checkHost(fields []hostField, spawner actor.SpawnFunc) error {
	const unsupported = "node: this version of Proto.Actor is not supported: %s; build with github.com/asynkron/protoactor-go " + supportedHosts
	if spawner == nil {
		return fmt.Errorf(unsupported, "package actor has no variable defaultSpawner")
	}
	for _, f := range fields {
		if have, _ := f.owner.FieldByName(f.name); have.Type != f.want {
			return fmt.Errorf(unsupported, fmt.Sprintf("%v has no field %s of type %v", f.owner, f.name, f.want))
		}
	}
	return nil
}

// watchForRemote reports a remote of Proto.Actor that is started after the member. Such a remote adds a resolver, and then replaces the
// system's address. If that was the address among members, the member cannot go on.
func (n *Node) watchForRemote(address string, resolvers int) {
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for resolversOf(n.system) == resolvers || addressOf(n.system) == address {
		select {
		case <-look.C:
		case <-n.Done():
			return
		}
	}
	err := fmt.Errorf("node: Proto.Actor's remote was started at %s after the member: start it first, and give its system as Config.System", addressOf(n.system))
	if n.cfg.System == nil {
		n.core.Fail(err)
		return
	}
	n.cfg.Logger.Error("other processes cannot answer the actors that are older than the remote", slog.Any("err", err))
}

// resolversOf and addressOf read what Proto.Actor writes without a lock.
//
//go:norace
func resolversOf(system *actor.ActorSystem) int { return len(system.ProcessRegistry.RemoteHandlers) }

//go:norace
func addressOf(system *actor.ActorSystem) string { return system.ProcessRegistry.Address }
