package genstatem_test

import (
	"context"
	"fmt"
	"log"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genstatem"
)

// A turnstile lets one person through for each coin. Its data counts the coins.
func Example() {
	type gate = genstatem.Context[string, int]
	turnstile := genstatem.Spec[string, int]{
		Init: func(g *gate) genstatem.Result[string] { return g.Next("locked") },
		States: map[string]genstatem.State[string, int]{
			"locked": {On: func(g *gate, e genstatem.Event) genstatem.Result[string] {
				if e.Content != "coin" {
					return g.Keep(genstatem.Reply(e.From, "pay first"))
				}
				g.Data++
				return g.Next("open", genstatem.Reply(e.From, fmt.Sprint("coin ", g.Data)))
			}},
			"open": {On: func(g *gate, e genstatem.Event) genstatem.Result[string] {
				return g.Next("locked", genstatem.Reply(e.From, "come in"))
			}},
		},
	}
	ctx, system := context.Background(), actor.NewActorSystem()
	pid, err := genstatem.StartWait(ctx, system.Root, genstatem.Props(turnstile), "")
	if err != nil {
		log.Fatal(err)
	}
	for _, event := range []string{"push", "coin", "push"} {
		fmt.Println(genstatem.Call[string](ctx, system, pid, event))
	}
	if err := genstatem.StopWait(ctx, system, pid, nil); err != nil {
		log.Fatal(err)
	}
	// Output:
	// pay first <nil>
	// coin 1 <nil>
	// come in <nil>
}
