// Package grain runs the grains of Proto.Actor's cluster as entities, one kind at a time. Generated grains and their clients stay as they are.
//
//	router := grain.NewRouter(config)                     // before cluster.New(system, config)
//	apps := app.Registry{"hello": grain.App(kind, entity.Config{})}
//	router.Move("Hello", entity.In("hello", n.Active))    // n has the same actor system
//
// Only programs that import this package link Proto.Actor's cluster. To move a kind that is in use, see Router.
package grain

import (
	"errors"
	"fmt"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
)

// App makes an application that runs each grain of a kind as an entity. The key of the entity is the identity of the grain. The member's actor
// system needs a cluster.Cluster, which does not have to be started.
//
// Use it only for grains that you already have; for new code, prefer entity.Of.
//
// The grain keeps its state as before. Give its context to entity.From for the fencing token, the baggage and durable messages.
func App(kind *cluster.Kind, config entity.Config) func() app.App {
	if kind == nil {
		panic("grain: App(nil, ...): give the kind, such as NewHelloKind(...)")
	}
	props := kind.Props.Clone(actor.WithReceiverMiddleware(identify(kind.Kind)), actor.WithSenderMiddleware(wrapErrors))
	newHost := entity.OfProps("", props, config).App() // a unit takes the name of its group from the specification
	return func() app.App { return host{newHost()} }
}

type host struct{ app.App }

// Start implements app.App.
func (h host) Start(ctx *app.Context, s app.Start) error {
	if !hasCluster(ctx.System()) {
		return errors.New("grain: the member's actor system has no cluster.Cluster: pass the system of cluster.New as node.Config.System")
	}
	return h.App.Start(ctx, s)
}

func hasCluster(system *actor.ActorSystem) bool {
	return system.Extensions.Get((&cluster.Cluster{}).ExtensionID()) != nil
}

// identify gives a grain its identity, which the kind's own middleware reads after Started.
func identify(kind string) actor.ReceiverMiddleware {
	return func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			_, starts := envelope.Message.(*actor.Started)
			if full, is := c.(actor.Context); is && starts {
				cluster.SetClusterIdentity(c, cluster.NewClusterIdentity(entity.From(full).Key(), kind))
			}
			next(c, envelope)
		}
	}
}

// errorURL marks a reply that holds a cluster.GrainErrorResponse. Of a Go error, an entity's reply would keep only the text.
const errorURL = "gendac/grain-error"

func wrapErrors(next actor.SenderFunc) actor.SenderFunc {
	return func(c actor.SenderContext, target *actor.PID, envelope *actor.MessageEnvelope) {
		failure, isFailure := envelope.Message.(*cluster.GrainErrorResponse)
		if isFailure && target.GetRequestId() != 0 { // only the sender of an entity's call has a request id
			if data, err := proto.Marshal(failure); err == nil {
				envelope = &actor.MessageEnvelope{Header: envelope.Header, Sender: envelope.Sender, Message: &anypb.Any{TypeUrl: errorURL, Value: data}}
			}
		}
		next(c, target, envelope)
	}
}

// unwrapError undoes wrapErrors.
func unwrapError(reply any) (any, error) {
	wrapped, is := reply.(*anypb.Any)
	if !is || wrapped.GetTypeUrl() != errorURL {
		return reply, nil
	}
	failure := &cluster.GrainErrorResponse{}
	if err := proto.Unmarshal(wrapped.GetValue(), failure); err != nil {
		return nil, fmt.Errorf("grain: the grain's error is not readable: %w", err)
	}
	return failure, nil
}
