package process_test

import (
	"context"
	"fmt"
	"log"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A plain Proto.Actor actor answers a call with Respond.
func Example() {
	system := actor.NewActorSystem()
	pid := system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		if call, is := ctx.Message().(*process.Request); is {
			process.Respond(call.From, 2*call.Body.(int), nil)
		}
	}))
	fmt.Println(process.Call[int](context.Background(), system, pid, 21))
	if err := system.Root.StopFuture(pid).Wait(); err != nil {
		log.Fatal(err)
	}
	// Output: 42 <nil>
}
