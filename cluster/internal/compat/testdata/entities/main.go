// Entities DIRECTORY REQUEST starts a cluster of one member, deposits 10 under the id REQUEST into 20 accounts with JSON state and 20
// with protobuf state, and prints the balances that they reply. With a third argument, ids last for the default time.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const file = `
cluster: bank
members: {a: {addr: "127.0.23.10:7231"}}
applications: {json: {}, protobuf: {}}
groups: [{name: json, copies: 4, run: [json]}, {name: protobuf, run: [protobuf]}]
`

type jsonAccount struct {
	genserver.Defaults
	state struct{ Deposits []int64 }
}

func (a *jsonAccount) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&a.state) }

func (a *jsonAccount) HandleCall(_ *genserver.Context, _ genserver.From, request any) genserver.Return {
	a.state.Deposits = append(a.state.Deposits, request.(*wrapperspb.Int64Value).GetValue())
	var balance int64
	for _, deposit := range a.state.Deposits {
		balance += deposit
	}
	return genserver.Reply(wrapperspb.Int64(balance))
}

type protobufAccount struct {
	genserver.Defaults
	balance wrapperspb.Int64Value
}

func (a *protobufAccount) Init(ctx *genserver.Context) error {
	return entity.From(ctx).Keep(&a.balance)
}

func (a *protobufAccount) HandleCall(_ *genserver.Context, _ genserver.From, request any) genserver.Return {
	a.balance.Value += request.(*wrapperspb.Int64Value).GetValue()
	return genserver.Reply(wrapperspb.Int64(a.balance.Value))
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	config := entity.Config{Remember: 100 * 365 * 24 * time.Hour} // the recorded replies must outlast the test data
	if len(os.Args) > 3 {
		config.Remember = 0
	}
	n := must(node.Start(node.Config{Name: "a", Spec: must(spec.Parse([]byte(file))), DataDir: os.Args[1], Apps: app.Registry{
		"json":     entity.OfProps("json", genserver.Props(func() genserver.Server { return &jsonAccount{} }), config).App(),
		"protobuf": entity.OfProps("protobuf", genserver.Props(func() genserver.Server { return &protobufAccount{} }), config).App(),
	}}))
	for _, group := range []string{"json", "protobuf"} {
		accounts := entity.In(group, n.Active)
		for i := range 20 {
			reply := must(entity.CallOnce[*wrapperspb.Int64Value](ctx, accounts, fmt.Sprint("customer/", i), os.Args[2], wrapperspb.Int64(10)))
			fmt.Printf("[%d]", reply.GetValue())
		}
		// A group that starts with such replies stores the hours by which they age.
		for config.Remember == 0 && os.Args[2] != "first" {
			if _, has := n.Dict().Find("entity/" + group + "/served"); has {
				break
			}
			time.Sleep(must(50*time.Millisecond, ctx.Err()))
		}
	}
	must(0, n.Stop(ctx, node.Force()))
}
