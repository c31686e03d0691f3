package app_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type greeter struct{ app.Defaults }

func (greeter) Start(ctx *app.Context, s app.Start) error {
	starts, err := ctx.Dict().UpdateCounter(ctx, "starts", 1) // refused if another member has become active
	fmt.Printf("%s is %s, start %d\n", ctx.Member(), s.Role, starts)
	return err
}

func Example() {
	what, err := spec.Parse([]byte(`{cluster: demo, members: {solo: {}}, applications: {greeter: {}}, groups: [{name: greeter, run: [greeter]}]}`))
	if err != nil {
		log.Fatal(err)
	}
	n, err := node.Start(node.Config{
		Name: "solo", Spec: what, InMemory: true,
		Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(),
		Apps: app.Registry{"greeter": func() app.App { return greeter{} }},
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := n.Control().AwaitVersion(ctx, 1); err != nil {
		log.Fatal(err)
	}
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output: solo is active, start 1
}
