// Exchange runs two roles as pairs of supervision trees. Start it three times. Then kill one, or run "gendac switchover billing".
package main

import (
	"fmt"
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/program"
)

type meter struct{ seconds int }

func (m *meter) Receive(ctx actor.Context) {
	switch role := app.From(ctx); ctx.Message().(type) {
	case *actor.Started:
		m.seconds, _ = strconv.Atoi(string(app.TakeHandover(ctx))) // zero after a crash, which leaves no handover
		ctx.SetReceiveTimeout(time.Second)
	case *actor.ReceiveTimeout:
		m.seconds++
		fmt.Println(role.Instance(), "on", role.Member(), "in epoch", role.Epoch(), "has", m.seconds, "since", app.StartOf(ctx))
		ctx.SetReceiveTimeout(time.Second)
	case *actor.Stopping:
		app.HandOver(ctx, []byte(strconv.Itoa(m.seconds)))
	}
}

func main() {
	meters := actor.PropsFromProducer(func() actor.Actor { return &meter{} })
	tree := supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "meter", Props: meters}}})
	program.Program{Cluster: "exchange", Groups: []program.Group{
		program.Pair("billing", tree).On("bill"),
		program.Pair("routing", tree).On("route"),
	}}.Main()
}
