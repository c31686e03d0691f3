// Accounts has one actor for each account, on one member at a time, with its balance in the dictionary. Start three members, each in a
// terminal of its own, and type "ann 50" or "ann -20" into any of them. Then kill one, and go on.
//
//	go run ./examples/accounts examples/accounts/cluster.yaml m1      # and m2, m3
package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"os"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type account struct {
	genserver.Defaults
	balance int64
}

func (a *account) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&a.balance) }

func (a *account) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	next := a.balance + req.(*wrapperspb.Int64Value).GetValue()
	if next < 0 {
		return genserver.ReplyError(errors.New("the balance would be out of range"))
	}
	a.balance = next // it is stored before the caller has the reply
	return genserver.Reply(wrapperspb.Int64(next))
}

func main() {
	if len(os.Args) != 3 {
		log.Fatal("usage: accounts SPECIFICATION MEMBER")
	}
	what, err := spec.Load(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	props := genserver.Props(func() genserver.Server { return &account{} })
	n, err := node.Start(node.Config{Name: os.Args[2], Spec: what, InMemory: true, Apps: app.Registry{"account": entity.App(props, entity.Config{})}})
	if err != nil {
		log.Fatal(err)
	}
	accounts := entity.In("accounts", n.Active)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		name, amount := "", int64(0)
		if _, err := fmt.Sscan(lines.Text(), &name, &amount); err != nil {
			fmt.Println("type a name and an amount:", err)
		} else if balance, err := entity.CallOnce[*wrapperspb.Int64Value](context.Background(), accounts, name, rand.Text(), wrapperspb.Int64(amount)); err != nil {
			fmt.Println(err)
		} else {
			fmt.Println(name, "has", balance.GetValue())
		}
	}
	if err := n.Stop(context.Background(), node.Force()); err != nil {
		log.Fatal(err)
	}
}
