// Fair is a lock server whose callers wait for their turn. A lock expires, and comes with a fencing token. Start three, and kill the holder.
package main

import (
	"context"
	"errors"
	"log"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

type queues map[string][]uint64 // for each lock the holder's token, and then those of the callers that wait

type request struct {
	Lock    string
	Release uint64 // a token; without one, the caller wants the lock
}

type grant struct {
	Token uint64 // higher than that of every earlier holder
	Until time.Time
}

const expiry = 3 * time.Second

var errExpired = errors.New("the lock has expired")

func apply(e *replicated.Entry[request, grant], all *queues, r request) (grant, error) {
	queue := (*all)[r.Lock]
	at := slices.Index(queue, r.Release)
	switch {
	case r.Release == 0:
		at, queue = len(queue), append(queue, e.Index)
		e.Wait(request{r.Lock, e.Index}) // a caller that gives up leaves the queue
	case at < 0:
		return grant{}, errExpired
	default:
		queue = slices.Delete(queue, at, at+1)
	}
	(*all)[r.Lock] = queue
	if len(queue) == 0 {
		delete(*all, r.Lock)
		e.Cancel(r.Lock)
	} else if at == 0 { // the lock has a new holder
		e.Answer(queue[0], grant{queue[0], e.Time.Add(expiry)}, nil)
		e.After(r.Lock, expiry, request{r.Lock, queue[0]})
	}
	return grant{}, nil
}

var locks = replicated.OfEntries("locks", apply)

func run(ctx context.Context, n *node.Node) error {
	for ctx.Err() == nil {
		held, err := locks.Call(ctx, n.System(), request{Lock: "door"})
		log.Printf("holding the door with token %d (error: %v)", held.Token, err)
		if time.Sleep(time.Second); err == nil {
			_, _ = locks.Call(ctx, n.System(), request{"door", held.Token}) // after an error, the lock expires
		}
	}
	return nil
}

func main() { program.Program{Cluster: "fair", Leaders: program.Leaders{locks}, Run: run}.Main() }
