// Versions DIRECTORY RELEASE starts a cluster of one member, calls a replicated group and an entity, and exits without a stop. The release is
// first, second or retyped.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const file = `
cluster: fair
members: {a: {addr: "127.0.23.14:7231"}}
applications: {visits: {}}
groups: [{name: visits, copies: 2, run: [visits]}]
`

type (
	counter struct{ Count int64 }
	sale    struct{ Tickets int64 }
	visit   struct{ entity.Returns[int64] }
)

func sellAt(price int64) func(*counter, sale) (int64, error) {
	return func(c *counter, s sale) (int64, error) {
		c.Count += price * s.Tickets
		if s.Tickets == 0 {
			return price, nil
		}
		return c.Count, nil
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	sales, price := replicated.Of("sales", sellAt(1), sellAt(100)), int64(100)
	visits := entity.Of("visits", entity.OnCall(func(_ *entity.Entity, c *counter, _ visit) (int64, error) {
		c.Count++
		return c.Count, nil
	}))
	switch os.Args[2] {
	case "first":
		sales, price = replicated.Of("sales", sellAt(1)), 1
	case "retyped":
		visits = entity.Of("visits", entity.OnCall(func(*entity.Entity, *struct{ Count string }, visit) (int64, error) { return 0, nil }))
	}
	n := must(node.Start(node.Config{
		Name: "a", Spec: must(spec.Parse([]byte(file))), DataDir: os.Args[1],
		Apps: app.Registry{"visits": visits.App()}, Leaders: []genleader.Declaration{sales},
	}))
	for err := n.Ready(ctx); err != nil; err = n.Ready(ctx) {
		if strings.Contains(err.Error(), "Accept") || ctx.Err() != nil {
			fmt.Println(err)
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	for must(sales.Call(ctx, n.System(), sale{})) != price {
		time.Sleep(50 * time.Millisecond)
	}
	fmt.Printf("sold %d, visits %d\n", must(sales.Call(ctx, n.System(), sale{1})), must(entity.Ask(ctx, entity.In("visits", n.Active), "ann", visit{})))
	time.Sleep(time.Second) // the types are recorded in the background
}
