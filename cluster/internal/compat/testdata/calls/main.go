// Calls is a member, with the flags of gendac node, that calls an app actor and a wallet of its own for as long as it runs. It repeats each
// deposit until it has a reply, and logs "deposited KEY BALANCE", or "WRONG" if a deposit is lost or doubled.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

type Wallet struct{ Balance int }

type Deposit struct {
	entity.Returns[int]
	Cents int
}

func deposit(_ *entity.Entity, w *Wallet, d Deposit) (int, error) {
	w.Balance += d.Cents
	return w.Balance, nil
}

func reply(ctx actor.Context) {
	if text, is := ctx.Message().(*wrapperspb.StringValue); is {
		ctx.Respond(text)
	}
}

func call(ctx context.Context, n *node.Node) error {
	key := rand.Text()
	for round := 1; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		target, err := n.Active("reply")
		if err != nil {
			continue
		}
		id := fmt.Sprint(round)
		echo, errEcho := active.Call[*wrapperspb.StringValue](ctx, target, wrapperspb.String(id))
		balance, err := entity.AskOnce(ctx, entity.In("wallets", n.Active), key, id, Deposit{Cents: 1})
		switch {
		case errEcho != nil || err != nil:
		case echo.GetValue() != id || balance != round:
			fmt.Fprintln(os.Stderr, "WRONG in round", round, echo, balance)
		default:
			fmt.Fprintln(os.Stderr, "deposited", key, balance)
			round++
		}
	}
	return nil
}

func main() {
	program.Program{
		Cluster:  "rolling",
		Entities: []*entity.Kind{entity.Of("wallets", entity.OnCall(deposit))},
		Groups:   []program.Group{program.Singleton("reply", actor.PropsFromFunc(reply))},
		Run:      call,
	}.Main()
}
