// Existing is a Proto.Actor program that has gained a cluster: one of three processes has the till, and all of them use it. Start one in
// each of three terminals, and kill -9 the one that says that it has the till:
//
//	go run ./examples/existing a1 8121
//	go run ./examples/existing b1 8122
//	go run ./examples/existing w1 8123
//
// It keeps its own main function, so it uses node.Start and app.Props. In a new program, prefer program.Pair, as examples/failover does.
package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const cluster = `
cluster: shop
members: {a1: {addr: "127.0.0.1:7121"}, b1: {addr: "127.0.0.1:7122"}, w1: {addr: "127.0.0.1:7123", witness: true}}
applications: {till: {failover: fast}}
groups: [{name: till, members: [a1, b1], pair: {active: [till]}}]
`

// The messages between members are plain structs. Proto.Actor's own remote still needs protobuf.
type (
	pay   struct{ Cents int64 }
	total struct{ Cents int64 }
)

type till struct{ taken int64 }

func (t *till) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		fmt.Println("the till is here, in process", os.Getpid())
	case *pay:
		t.taken += msg.Cents
		ctx.Respond(total{t.taken})
	case *wrapperspb.Int64Value: // from a client that is no member
		t.taken += msg.GetValue()
		ctx.Respond(wrapperspb.Int64(t.taken))
	}
}

func main() {
	name := os.Args[1]
	port, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	system := actor.NewActorSystem()
	remote.NewRemote(system, remote.Configure("127.0.0.1", port)).Start()
	props := actor.PropsFromProducer(func() actor.Actor { return &till{} })

	// Before, this was: pid, err := system.Root.SpawnNamed(props, "till")
	pid, err := join(name, system, app.Registry{"till": app.Props("till", props)})
	if err != nil {
		log.Fatal(err)
	}
	for ; ; time.Sleep(time.Second) {
		taken, err := system.Root.RequestFuture(pid, &pay{Cents: 1}, 5*time.Second).Result()
		fmt.Println(name, "pays 1; taken so far:", taken, err)
	}
}

// join makes the system a member of the cluster, and returns a PID that leads to the till, wherever that is.
func join(name string, system *actor.ActorSystem, apps app.Registry) (*actor.PID, error) {
	process.RegisterTypes(pay{}, total{})
	what, err := spec.Parse([]byte(cluster))
	if err != nil {
		return nil, err
	}
	n, err := node.Start(node.Config{Name: name, Spec: what, Apps: apps, System: system, InMemory: true})
	if err != nil {
		return nil, err
	}
	active, err := n.Active("till")
	if err != nil {
		return nil, err
	}
	return active.Router(), nil
}
