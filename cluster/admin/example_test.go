package admin_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

type idle struct{ app.Defaults }

func (idle) Start(*app.Context, app.Start) error { return nil }

// A client asks a member where its units run. It could as well be in another program.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	till := program.Singleton("till", func() app.App { return idle{} })
	demo := program.Program{Cluster: "demo", Groups: []program.Group{till}}
	n := startAlone(ctx, demo) // a main function calls demo.Main() instead, and gets n in Program.Run

	if err := n.Control().AwaitActive(ctx, model.Unit{Group: "till"}); err != nil { // a new cluster needs a moment to start its units
		log.Fatal(err)
	}

	client := admin.Client{Addr: n.Admin()}
	status, err := client.Status(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.Groups[0].Name, "is active on", status.Groups[0].Active)
	if err := n.Stop(ctx, node.Force()); err != nil {
		log.Fatal(err)
	}
	// Output:
	// till is active on solo
}

// startAlone stands in for Program.Main, which never returns. It runs a cluster of one member, in memory.
func startAlone(ctx context.Context, p program.Program) *node.Node {
	cfg, err := p.Config(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cfg.Name, cfg.Type = "solo", "server"
	cfg.Bind = "127.0.0.1:0"
	cfg.Admin = "127.0.0.1:0"
	cfg.InMemory, cfg.Bootstrap = true, true
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	return n
}
