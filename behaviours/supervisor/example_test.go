package supervisor_test

import (
	"context"
	"fmt"
	"log"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A fragile server crashes at any cast.
type fragile struct{ genserver.Defaults }

func (fragile) HandleCast(*genserver.Context, any) genserver.Return { panic("a bug") }

func Example() {
	system, started := actor.NewActorSystem(), make(chan *actor.PID, 2)
	defer supervisor.Subscribe(system, func(e supervisor.Event) {
		if e.What == supervisor.Started {
			started <- e.PID
		}
	})()
	worker := genserver.Props(func() genserver.Server { return fragile{} })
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
