// Exchange is a telephone switch with an A/B pair of machines for each of two roles. Start it three times. Then kill one, or run
// "gendac switchover billing".
//
// In production it needs four machines, each with --discovery consul. Three of them are the servers too:
//
//	--type server,bill    --type server,bill    --type server,route-a    --type route-b
package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	pb "google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/gdict"
)

var (
	ledgers = actor.PropsFromProducer(func() actor.Actor { return ledger{} })
	meters  = program.App("meter", supervisor.Props(supervisor.Spec{Children: []supervisor.Child{
		{ID: "seconds", Props: actor.PropsFromProducer(func() actor.Actor { return new(meter) })},
	}}))
	exchange = program.Program{Cluster: "exchange", Groups: []program.Group{
		program.Pair("billing", ledgers).Warm().With(meters).On("bill"),                                            // a meter on every pair
		program.Pair("routing", actor.PropsFromFunc(dial)).With(meters).On("route-a", "route-b").Prefer("route-a"), // routing returns to A
		program.Singleton("console", actor.PropsFromFunc(announce)),                                                // once in the cluster
		program.EachMember("fans", actor.PropsFromFunc(announce)),                                                  // on every machine
	}}
)

func main() { exchange.Main() }

// A ledger charges each call once. The dictionary has the charges, and a standby follows them, so it has nothing to load at its promotion.
type ledger map[string]bool

func (l ledger) Receive(ctx actor.Context) {
	switch role := app.From(ctx); msg := ctx.Message().(type) {
	case *actor.Started:
		charges, self := role.Dict().Watch("charges/"), ctx.Self()
		context.AfterFunc(role, charges.Close)
		role.Go(func() error {
			for charge := range charges.Events() {
				role.System().Root.Send(self, charge)
			}
			return charges.Err()
		})
	case gdict.Event:
		if !msg.Synced {
			l[msg.Key] = true
		}
	case *app.Promoted:
		fmt.Println("the ledger on", role.Member(), "takes over with", len(l), "charges")
	case *pb.StringValue: // the id of a call; the reply says whether that is charged
		key := "charges/" + msg.GetValue()
		if !l[key] {
			_, err := role.Dict().StoreIfMissing(role, key, nil)
			l[key] = err == nil || errors.Is(err, gdict.ErrConflict)
		}
		ctx.Respond(pb.Bool(l[key]))
	}
}

// dial has a call charged each second.
func dial(ctx actor.Context) {
	switch ctx.Message().(type) {
	case *actor.Started, *actor.ReceiveTimeout:
		if billing, err := app.From(ctx).Group("billing"); err == nil {
			ctx.Request(billing.Router(), pb.String(time.Now().Format(time.TimeOnly)))
		}
		ctx.SetReceiveTimeout(time.Second)
	}
}

// A meter counts seconds, and hands them over when its pair moves. A crash leaves no handover.
type meter struct{ seconds int }

func (m *meter) Receive(ctx actor.Context) {
	switch role := app.From(ctx); ctx.Message().(type) {
	case *actor.Started:
		m.seconds, _ = strconv.Atoi(string(app.TakeHandover(ctx)))
		ctx.SetReceiveTimeout(time.Second)
	case *actor.ReceiveTimeout:
		m.seconds++
		fmt.Println(role.Instance(), "on", role.Member(), "in epoch", role.Epoch(), "has", m.seconds, "since", app.StartOf(ctx))
		ctx.SetReceiveTimeout(time.Second)
	case *actor.Stopping:
		app.HandOver(ctx, []byte(strconv.Itoa(m.seconds)))
	}
}

func announce(ctx actor.Context) {
	if _, is := ctx.Message().(*actor.Started); is {
		fmt.Println(app.From(ctx).Instance(), "runs on", app.From(ctx).Member())
	}
}
