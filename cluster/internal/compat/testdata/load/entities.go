package main

import (
	"context"
	"fmt"
	"sync"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/node"
)

const keys = 64

type account struct {
	genserver.Defaults
	balance int64
}

func (a *account) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&a.balance) }

func (a *account) HandleCall(_ *genserver.Context, _ genserver.From, request any) genserver.Return {
	a.balance += request.(*wrapperspb.Int64Value).GetValue()
	return genserver.Reply(wrapperspb.Int64(a.balance))
}

// groups has the accounts of each member that runs entities, so that every caller reaches both releases.
var groups sync.Map

func accountsOn(n *node.Node, member string) *entity.Group {
	group, _ := groups.LoadOrStore(member, entity.In("accounts-"+member, n.Active))
	return group.(*entity.Group)
}

func init() {
	apps["account"] = entity.App(genserver.Props(func() genserver.Server { return &account{} }), entity.Config{})
	deposit = func(ctx context.Context, n *node.Node, number int, id string) {
		key, one := fmt.Sprint(number%keys), wrapperspb.Int64(1)
		for _, member := range []string{"b", "c"} {
			must(entity.Call[*wrapperspb.Int64Value](ctx, accountsOn(n, member), key, one))
			for range 2 {
				must(entity.CallOnce[*wrapperspb.Int64Value](ctx, accountsOn(n, member), key, id, one))
			}
		}
	}
	balance = func(ctx context.Context, n *node.Node) string {
		var sum int64
		for key := range keys {
			for _, member := range []string{"b", "c"} {
				sum += must(entity.Call[*wrapperspb.Int64Value](ctx, accountsOn(n, member), fmt.Sprint(key), wrapperspb.Int64(0))).GetValue()
			}
		}
		return fmt.Sprint(sum)
	}
}
