package grain_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	hello "github.com/asynkron/protoactor-go/protobuf/protoc-gen-go-grain/test/reenter"
	"go.opentelemetry.io/otel/baggage"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/grain"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A greeter implements the generated interface hello.Hello.
type greeter struct{}

func (greeter) Init(cluster.GrainContext)           {}
func (greeter) Terminate(cluster.GrainContext)      {}
func (greeter) ReceiveDefault(cluster.GrainContext) {}

func (greeter) Dowork(_ *hello.DoworkRequest, ctx cluster.GrainContext) (*hello.DoworkResponse, error) {
	if ctx.MessageHeader().Get("token") == "" {
		return nil, cluster.NewGrainErrorResponse(cluster.ErrorReason_UNAUTHENTICATED, "no token").WithMetadata(map[string]string{"realm": "shop"})
	}
	return &hello.DoworkResponse{Message: fmt.Sprint(ctx.Identity(), " ", ctx.MessageHeader().Get("token"), " ", baggage.FromContext(entity.From(ctx).Context()))}, nil
}

// SayHello asks another grain, and answers when that has.
func (greeter) SayHello(req *hello.SayHelloRequest, respond func(*hello.SayHelloResponse), onError func(error), ctx cluster.GrainContext) error {
	work, err := hello.GetHelloGrainClient(ctx.Cluster(), req.GetName()).DoworkFuture(&hello.DoworkRequest{}, cluster.WithContext(ctx))
	if err != nil {
		return err
	}
	ctx.ReenterAfter(work, func(result any, err error) {
		if failure, is := result.(error); is || err != nil {
			onError(errors.Join(failure, err))
			return
		}
		respond(&hello.SayHelloResponse{})
	})
	return nil
}

// In this program the only kind has moved, so Proto.Actor's cluster is not started. A program with grains already has a main function and an
// actor system, so it calls node.Start. For new code, prefer entity.Of and package program.
func Example() {
	system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
	config := cluster.Configure("shop", nil, nil, nil, cluster.WithRequestTimeout(time.Minute))
	router := grain.NewRouter(config)
	grains := cluster.New(system, config)

	what, err := spec.Parse([]byte("{cluster: shop, members: {a1: {}}, applications: {hello: {}}, groups: [{name: hello, copies: 2, run: [hello]}]}"))
	if err != nil {
		log.Fatal(err)
	}
	apps := app.Registry{"hello": grain.App(hello.NewHelloKind(func() hello.Hello { return greeter{} }, time.Minute), entity.Config{})}
	n, err := node.Start(node.Config{
		Name: "a1", Spec: what, Apps: apps, System: system, Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(), InMemory: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	ann := hello.GetHelloGrainClient(grains, "ann")
	_, err = ann.Dowork(&hello.DoworkRequest{})
	fmt.Println(errors.Is(err, active.ErrNobody))
	router.Move("Hello", entity.In("hello", n.Active))

	bags, _ := baggage.Parse("tenant=acme")
	ctx := baggage.ContextWithBaggage(context.Background(), bags)
	sign := func(next actor.SenderFunc) actor.SenderFunc {
		return func(c actor.SenderContext, target *actor.PID, envelope *actor.MessageEnvelope) {
			envelope.SetHeader("token", "by-middleware")
			next(c, target, envelope)
		}
	}
	for _, options := range [][]cluster.GrainCallOption{
		{grain.WithContext(entity.WithHeader(ctx, "token", "by-context"))},
		{cluster.WithContext(actor.NewRootContext(system, map[string]string{"token": "by-root"})), grain.WithContext(ctx)},
		{cluster.WithContext(actor.NewRootContext(system, nil, sign)), grain.WithContext(ctx)},
	} {
		reply, err := ann.Dowork(&hello.DoworkRequest{}, options...)
		fmt.Println(reply.GetMessage(), err)
	}
	_, err = ann.SayHello(&hello.SayHelloRequest{Name: "bob"}) // bob's error, which ann passes on
	fmt.Println(cluster.Reason(err), cluster.FromError(err).GetMetadata())
	fmt.Println(n.Stop(ctx, node.Force()))
	// Output:
	// true
	// ann by-context tenant=acme <nil>
	// ann by-root tenant=acme <nil>
	// ann by-middleware tenant=acme <nil>
	// UNAUTHENTICATED map[realm:shop]
	// <nil>
}
