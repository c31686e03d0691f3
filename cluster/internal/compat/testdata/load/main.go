// Load FILE NAME is a member that calls the units and entities of all members from many goroutines, and writes transactions. It checks each
// reply, prints "loaded", and after a line of input prints the totals that the cluster has. Built with entities.go it needs 55c4398 or a
// later release; without that file it also compiles against 0969cec.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

const callers, rounds = 32, 50

var errRefused = errors.New("refused")

// An echoer answers a text with its member's name before it.
type echoer struct{ app.Defaults }

func (echoer) Start(*app.Context, app.Start) error { return nil }

func (echoer) Receive(ctx *app.Context, msg any) {
	call, is := msg.(*process.Request)
	if !is {
		return
	}
	if text := call.Body.(*wrapperspb.StringValue).GetValue(); text != "" {
		process.Respond(call.From, wrapperspb.String(ctx.Member()+text), nil)
	} else {
		process.Respond(call.From, nil, fmt.Errorf("no text: %w", errRefused))
	}
}

var (
	apps = app.Registry{"echo": func() app.App { return echoer{} }}
	// These two are replaced by entities.go.
	deposit = func(context.Context, *node.Node, int, string) {}
	balance = func(context.Context, *node.Node) string { return "none" }
)

func must[T any](v T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return v
}

func echo(ctx context.Context, n *node.Node, member, text string) {
	target := must(n.Active("on-" + member))
	if reply := must(active.Call[*wrapperspb.StringValue](ctx, target, wrapperspb.String(text))); reply.GetValue() != member+text {
		log.Panicf("%s has answered %.50q with %.50q", member, text, reply.GetValue())
	}
	if _, err := active.Call[any](ctx, target, wrapperspb.String("")); !errors.Is(err, errRefused) {
		log.Panicf("%s has answered no text with %v", member, err)
	}
}

// count adds one to the total, in a transaction that follows one which fails halfway.
func count(ctx context.Context, dict *gdict.Dict, id string) {
	_, err := dict.Txn(ctx, gdict.Then(gdict.UpdateCounter("total", 1000), gdict.CompareAndStore(id, 1, nil)))
	if !errors.Is(err, gdict.ErrConflict) {
		log.Panicf("a transaction that has to fail: %v", err)
	}
	done := must(dict.Txn(ctx, gdict.If(gdict.Missing(id)), gdict.Then(gdict.Store(id, nil), gdict.UpdateCounter("total", 1))))
	if !done.Succeeded || len(done.Results) != 2 || done.Results[1].N < 1 {
		log.Panicf("a transaction has come to %+v", done)
	}
}

func main() {
	process.RegisterError("load/refused", errRefused)
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	name := os.Args[2]
	n := must(node.Start(node.Config{Name: name, Spec: must(spec.Parse(must(os.ReadFile(os.Args[1])))), DataDir: name, Apps: apps}))
	must(0, n.Control().AwaitVersion(ctx, 1))
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for round := range rounds {
				id := fmt.Sprint("done/", name, "/", caller, "/", round)
				for _, member := range []string{"a", "b", "c"} {
					echo(ctx, n, member, id+strings.Repeat("x", caller*round*round))
				}
				count(ctx, n.Dict(), id)
				deposit(ctx, n, caller+round, id)
			}
		})
	}
	all.Wait()
	fmt.Println("loaded")
	input := bufio.NewScanner(os.Stdin)
	input.Scan()
	view := must(n.Dict().Read(ctx, gdict.Linearizable))
	fmt.Printf("total %s, keys %d, balance %s\n", must(view.Fetch("total")).Value, len(view.ToList("done/")), balance(ctx, n))
	input.Scan()
}
