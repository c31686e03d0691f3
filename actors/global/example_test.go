package global_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	demo := program.Program{Cluster: "demo"}

	// A main function calls demo.Main() instead, and Program.Run gets n.
	cfg, err := demo.Config(ctx)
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
	if err := n.Control().AwaitVersion(ctx, 1); err != nil {
		log.Fatal(err)
	}
	ledger := n.System().Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
	fmt.Println(n.Names().Register(ctx, "ledger", ledger))
	found, known := n.Names().WhereIs("ledger") // on any member
	fmt.Println(known, found.Equal(ledger))
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// <nil>
	// true true
}
