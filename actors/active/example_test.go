package active_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type echo struct{ app.Defaults }

func (echo) Start(*app.Context, app.Start) error { return nil }

func (echo) Receive(ctx *app.Context, msg any) {
	if call, is := msg.(*process.Request); is {
		process.Respond(call.From, wrapperspb.String("hello from "+ctx.Member()), nil)
	}
}

func Example() {
	what, err := spec.Parse([]byte(`{cluster: demo, members: {solo: {}}, applications: {echo: {}}, groups: [{name: echo, run: [echo]}]}`))
	if err != nil {
		log.Fatal(err)
	}
	n, err := node.Start(node.Config{
		Name: "solo", Spec: what, InMemory: true,
		Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(),
		Apps: app.Registry{"echo": func() app.App { return echo{} }},
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	target, err := n.Active("echo")
	if err != nil {
		log.Fatal(err)
	}
	reply, err := active.Call[*wrapperspb.StringValue](ctx, target, wrapperspb.String("hello")) // waits until a member is active
	fmt.Println(reply.GetValue(), err)
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output: hello from solo <nil>
}
