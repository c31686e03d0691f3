// Books FILE NAME runs a member with two accounts. It answers each line of its input with one line.
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

type books struct{ Debited, Credited int }

var bank = replicated.Of("bank", func(b *books, panics bool) (books, error) {
	b.Debited++
	if panics {
		panic("between debit and credit")
	}
	b.Credited++
	return *b, nil
})

func main() {
	name := os.Args[2]
	n, err := node.Start(node.Config{Name: name, Spec: spec.MustLoad(os.Args[1]), DataDir: name, Unguarded: true, Leaders: []genleader.Declaration{bank}})
	if err != nil {
		panic(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println(do(n, lines.Text()))
	}
}

// do returns by how much the books are off.
func do(n *node.Node, verb string) (off int, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	switch verb {
	case "transfer", "panic":
		_, err = bank.Call(ctx, n.System(), verb == "panic")
	case "cast": // returns how many transfers the cast has made
		before, _ := bank.Call(ctx, n.System(), false)
		_ = bank.Cast(ctx, n.System(), false)
		after, err := bank.Call(ctx, n.System(), false)
		return after.Credited - before.Credited - 1, err
	case "credited":
		err = bank.Read(ctx, n.System(), func(b *books) { off = b.Credited })
		return off, err
	case "lead":
		var g *genleader.Group
		if g, err = bank.Group(ctx, n.System()); err == nil {
			err = g.TransferLeadership(ctx, n.Name())
		}
	}
	if err == nil {
		err = bank.Read(ctx, n.System(), func(b *books) { off = b.Debited - b.Credited })
	}
	return off, err
}
