package genserver_test

import (
	"context"
	"fmt"
	"log"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genserver"
)

type tally struct {
	genserver.Defaults
	sum int
}

func (t *tally) HandleCall(_ *genserver.Context, _ genserver.From, request any) genserver.Return {
	t.sum += request.(int)
	return genserver.Reply(t.sum)
}

func Example() {
	ctx, system := context.Background(), actor.NewActorSystem()
	pid, err := genserver.StartWait(ctx, system.Root, genserver.Props(func() genserver.Server { return &tally{} }), "")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(genserver.Call[int](ctx, system, pid, 2))
	fmt.Println(genserver.Call[int](ctx, system, pid, 3))
	if err := genserver.StopWait(ctx, system, pid, nil); err != nil {
		log.Fatal(err)
	}
	// Output:
	// 2 <nil>
	// 5 <nil>
}
