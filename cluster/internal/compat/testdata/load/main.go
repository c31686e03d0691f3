// Load FILE NAME is a member that calls the units and entities of all members from many goroutines, and writes transactions. It checks each
// reply, prints "loaded", and after a line of input prints the totals that the cluster has.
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
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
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

var apps = app.Registry{
	"echo":    func() app.App { return echoer{} },
	"account": entity.OfProps("", genserver.Props(func() genserver.Server { return &account{} }), entity.Config{}).App(),
}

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

func deposit(ctx context.Context, n *node.Node, number int, id string) {
	key, one := fmt.Sprint(number%keys), wrapperspb.Int64(1)
	for _, member := range []string{"b", "c"} {
		must(entity.Call[*wrapperspb.Int64Value](ctx, accountsOn(n, member), key, one))
		for range 2 {
			must(entity.CallOnce[*wrapperspb.Int64Value](ctx, accountsOn(n, member), key, id, one))
		}
	}
}

func balance(ctx context.Context, n *node.Node) string {
	var sum int64
	for key := range keys {
		for _, member := range []string{"b", "c"} {
			sum += must(entity.Call[*wrapperspb.Int64Value](ctx, accountsOn(n, member), fmt.Sprint(key), wrapperspb.Int64(0))).GetValue()
		}
	}
	return fmt.Sprint(sum)
}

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
