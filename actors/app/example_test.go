// With the race detector, this example would make CI compile all of gendac once more.
//go:build !race

package app_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

// An ordinary actor becomes an application. It is spawned on the member that is active, and From gives it its role.
func Example() {
	greeting := make(chan string, 1)
	greeter := actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(*actor.Started); is {
			role := app.From(c)
			role.Go(func() error {
				starts, err := role.Dict().UpdateCounter(role, "starts", 1) // refused if another member has become active
				greeting <- fmt.Sprintf("%s is active, start %d", role.Member(), starts)
				return err
			})
		}
	})
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	demo := program.Program{Cluster: "demo", Groups: []program.Group{program.Pair("greeter", greeter)}}
	n := startAlone(ctx, demo) // a main function calls demo.Main() instead, and gets n in Program.Run
	fmt.Println(<-greeting)
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// solo is active, start 1
}

// startAlone stands in for Program.Main, which never returns. It runs a cluster of one member, in memory. Calls wait until it is ready.
func startAlone(ctx context.Context, p program.Program) *node.Node {
	cfg, err := p.Config(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cfg.Name, cfg.Type = "solo", "server"
	cfg.Bind = "127.0.0.1:0"
	cfg.InMemory, cfg.Bootstrap = true, true
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	return n
}
