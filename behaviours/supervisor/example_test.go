package supervisor_test

import (
	"context"
	"fmt"
	"log"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A fragile server says when it starts, and crashes at any cast.
type fragile struct {
	genserver.Defaults
	started chan<- *actor.PID
}

func (f fragile) Init(ctx *genserver.Context) error {
	f.started <- ctx.Self()
	return nil
}

func (fragile) HandleCast(*genserver.Context, any) genserver.Return { panic("a bug") }

func Example() {
	system, started := actor.NewActorSystem(), make(chan *actor.PID, 2)
	worker := genserver.Props(func() genserver.Server { return fragile{started: started} })
	pid, err := supervisor.StartWait(context.Background(), system.Root, supervisor.Spec{
		Strategy: supervisor.OneForOne,
		Children: []supervisor.Child{{ID: "worker", Props: worker}},
	}, "shop")
	if err != nil {
		log.Fatal(err)
	}
	genserver.Cast(system.Root, <-started, "work")
	fmt.Println("started again:", (<-started).GetId())
	if err := system.Root.StopFuture(pid).Wait(); err != nil {
		log.Fatal(err)
	}
	// Output: started again: shop/worker
}
