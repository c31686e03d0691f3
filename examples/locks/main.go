// Locks is a lock server. Each process wants the lock "door", which is free again when its holder is gone. Start three, and kill the holder.
package main

import (
	"cmp"
	"context"
	"log"
	"maps"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

type request struct{ Lock, Owner string } // without a Lock, it releases all locks of the Owner

func apply(holders *map[string]string, r request) (holder string, _ error) {
	if r.Lock == "" {
		maps.DeleteFunc(*holders, func(_, owner string) bool { return owner == r.Owner })
		return "", nil
	}
	(*holders)[r.Lock] = cmp.Or((*holders)[r.Lock], r.Owner)
	return (*holders)[r.Lock], nil
}

func release(who genleader.Member) request { return request{Owner: who.String()} }

var locks = replicated.Of("locks", apply).OnDown(release)

func run(ctx context.Context, n *node.Node) error {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		holder, err := locks.Call(ctx, n.System(), request{"door", n.Self().String()})
		log.Printf("the door is held by %s (error: %v)", holder, err)
	}
	return nil
}

func main() { program.Program{Cluster: "locks", Leaders: program.Leaders{locks}, Run: run}.Main() }
