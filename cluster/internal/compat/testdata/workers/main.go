// Workers FILE is the only server of a cluster. Workers FILE TYPE SERVER is a thin worker, which has the entities of both types send
// durable messages to each other, and prints "done" when each has arrived once.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const keys, rounds = 8, 10

type (
	account struct{ Paid, Got int }
	credit  struct{}
	look    struct{ entity.Returns[account] }
	pay     struct {
		entity.Returns[int]
		To string
	}
)

func kind(group string) *entity.Kind {
	return entity.Of(group,
		entity.OnCall(func(self *entity.Entity, a *account, p pay) (int, error) {
			a.Paid++
			to := entity.Address{Group: p.To, Key: self.Key()}
			self.Send(to, credit{})
			self.Send(to, credit{}, entity.Named(fmt.Sprint(a.Paid)), entity.After(2500*time.Millisecond)) // only a scanner finds it
			return a.Paid, nil
		}),
		entity.OnCall(func(_ *entity.Entity, a *account, _ look) (account, error) { return *a, nil }),
		entity.OnMessage(func(_ *entity.Entity, a *account, _ credit) error {
			a.Got++
			return nil
		}))
}

func must[T any](v T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return v
}

func transfer(ctx context.Context, n *node.Node, from, to, key string) {
	for round := range 2 * rounds { // each id twice
		if paid := must(entity.AskOnce(ctx, entity.In(from, n.Active), key, fmt.Sprint(round%rounds), pay{To: to})); paid != round%rounds+1 {
			log.Panicf("%s of %s has paid %d times in round %d", key, from, paid, round)
		}
	}
	for must(entity.Ask(ctx, entity.In(to, n.Active), key, look{})).Got != 2*rounds {
		time.Sleep(100 * time.Millisecond)
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Minute)
	defer cancel()
	cfg := node.Config{
		Name: "server", Spec: must(spec.Parse(must(os.ReadFile(os.Args[1])))), InMemory: true,
		Apps: app.Registry{"old": kind("old").App(), "new": kind("new").App()},
	}
	if len(os.Args) > 2 {
		cfg.Name, cfg.Type, cfg.Join, cfg.Bind = os.Args[2]+"1", os.Args[2], os.Args[3:], "127.0.0.1:0"
	}
	n := must(node.Start(cfg))
	if cfg.Type != "" {
		for n.Ready(ctx) != nil && ctx.Err() == nil {
			time.Sleep(100 * time.Millisecond)
		}
		var all sync.WaitGroup
		for key := range keys {
			all.Go(func() { transfer(ctx, n, "old", "new", fmt.Sprint(cfg.Type, key)) })
			all.Go(func() { transfer(ctx, n, "new", "old", fmt.Sprint(cfg.Type, key)) })
		}
		all.Wait()
	}
	fmt.Println("done")
	must(io.Copy(io.Discard, os.Stdin))
}
