package main

import (
	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
)

// A unitActor is the application under measurement with -actors. It runs only while its instance is active.
type unitActor struct {
	unit unit
	role *app.Context
}

func (a *unitActor) Receive(ctx actor.Context) {
	var err error
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		a.role = app.From(ctx)
		err = a.unit.Start(a.role, app.Start{Role: app.Active, Epoch: a.role.Epoch()})
	case *emptypb.Empty:
		ctx.Respond(ctx.Message())
	case *wrapperspb.StringValue:
		count, _ := a.role.Dict().UpdateCounter(a.role, msg.GetValue(), 1) // the customer takes zero for a failure
		ctx.Respond(wrapperspb.Int64(count))
	case *actor.Stopping:
		_, err = a.unit.Stop(a.role)
	}
	if err != nil {
		panic(err) // the instance fails
	}
}

// constructorOf returns an application whose instances are copies of u, or actors that have one.
func constructorOf(name string, u unit, asActor bool) func() app.App {
	if asActor {
		return app.Props(name, actor.PropsFromProducer(func() actor.Actor { return &unitActor{unit: u} }))
	}
	return func() app.App { return new(u) }
}
