// With the race detector, this example would make CI compile all of gendac once more.
//go:build !race

package active_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

func echo(c actor.Context) {
	if word, is := c.Message().(*wrapperspb.StringValue); is {
		c.Respond(wrapperspb.String(word.GetValue() + " from " + app.From(c).Member()))
	}
}

func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	demo := program.Program{Cluster: "demo", Groups: []program.Group{program.Pair("echo", actor.PropsFromFunc(echo))}}
	n := startAlone(ctx, demo) // a main function calls demo.Main() instead, and gets n in Program.Run
	target, err := n.Active("echo")
	if err != nil {
		log.Fatal(err)
	}
	reply, err := active.Call[*wrapperspb.StringValue](ctx, target, wrapperspb.String("hello")) // waits until a member is active
	fmt.Println(reply.GetValue(), err)
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// hello from solo <nil>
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
