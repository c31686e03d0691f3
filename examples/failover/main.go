// Failover starts a cluster of three processes, kills the one that runs an actor, and shows the actor going on in another.
//
//	go run ./examples/failover
//
// With any flag, such as --discovery local, it is one member of that cluster.
package main

import (
	"fmt"
	"log"
	"os"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/guard"
	"github.com/gendac/gendac/cluster/program"
)

func billing(ctx actor.Context) {
	if _, is := ctx.Message().(*actor.Started); is {
		role := app.From(ctx)
		fmt.Printf("billing runs on %s in epoch %d: %v\n", role.Member(), role.Epoch(), app.StartOf(ctx))
	}
}

var exchange = program.Program{Cluster: "failover", Groups: []program.Group{
	program.Pair("billing", actor.PropsFromFunc(billing)),
}}

func main() {
	guard.Init()
	if len(os.Args) > 1 {
		exchange.Run = sayWhenComplete
		exchange.Main()
	}
	if err := demonstrate(); err != nil {
		log.Fatal(err)
	}
}
