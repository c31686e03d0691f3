// Fair is a lock server whose callers wait for their turn. A lock expires, and comes with a fencing token. Start three, and kill the holder.
package main

import (
	"context"
	"errors"
	"log"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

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
	Token uint64    // higher than that of every earlier holder
	Until time.Time // the expiry, in the group's time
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
		e.Withdraw(r.Release, errExpired) // the holder may not have collected its grant yet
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

// hold waits for the lock, and calls work with a context that ends before the lock expires.
func hold(ctx context.Context, system *actor.ActorSystem, work func(ctx context.Context, token uint64)) error {
	held, err := locks.Call(ctx, system, request{Lock: "door"})
	if err != nil {
		return err
	}
	deadline, err := locks.Deadline(ctx, system, held.Until)
	holding, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if err == nil && holding.Err() == nil {
		work(holding, held.Token)
	}
	_, releaseErr := locks.Call(ctx, system, request{"door", held.Token}) // after an error, the lock expires
	return errors.Join(err, releaseErr)
}

func work(ctx context.Context, token uint64) {
	log.Printf("holding the door with token %d", token)
	select {
	case <-time.After(time.Second):
	case <-ctx.Done():
	}
}

func run(ctx context.Context, n *node.Node) error {
	for ctx.Err() == nil {
		if err := hold(ctx, n.System(), work); err != nil {
			log.Print(err)
			time.Sleep(time.Second)
		}
	}
	return nil
}

func main() { program.Program{Cluster: "fair", Leaders: program.Leaders{locks}, Run: run}.Main() }
