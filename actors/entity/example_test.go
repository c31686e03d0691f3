package entity_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/member/memory"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// Deposit adds to a wallet, and returns its balance.
type Deposit struct {
	entity.Returns[int64]
	Cents int64
}

func init() { entity.Register[Deposit]("wallet.Deposit") }

type wallet struct {
	genserver.Defaults
	balance int64
}

func (w *wallet) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&w.balance) }

func (w *wallet) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	deposit := req.(Deposit)
	w.balance += deposit.Cents
	return deposit.Reply(w.balance)
}

// Each key has its own wallet, and a payment that is repeated under its id counts once.
func Example() {
	what, err := spec.Parse([]byte(`{cluster: demo, members: {solo: {}}, applications: {wallet: {}}, groups: [{name: wallets, copies: 4, run: [wallet]}]}`))
	if err != nil {
		log.Fatal(err)
	}
	props := genserver.Props(func() genserver.Server { return &wallet{} })
	n, err := node.Start(node.Config{
		Name: "solo", Spec: what, InMemory: true,
		Bind: "127.0.0.1:0", Discovery: memory.NewBoard().Discovery(),
		Apps: app.Registry{"wallet": entity.App(props, entity.Config{})},
	})
	if err != nil {
		log.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := n.Control().AwaitActive(ctx, model.Unit{}); err != nil {
		log.Fatal(err)
	}

	wallets := entity.In("wallets", n.Active)
	for _, payment := range []struct{ key, id string }{{"ann", "p1"}, {"ann", "p1"}, {"ann", "p2"}, {"bob", "p3"}} {
		balance, err := entity.AskOnce(ctx, wallets, payment.key, payment.id, Deposit{Cents: 50})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(payment.id, payment.key, balance)
	}

	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// p1 ann 50
	// p1 ann 50
	// p2 ann 100
	// p3 bob 50
}
