package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

type Show struct{ Guests []string }

var errSoldOut = errors.New("sold out")

func book(show *Show, guest string) (seat int, err error) {
	if len(show.Guests) == 2 {
		return 0, errSoldOut
	}
	show.Guests = append(show.Guests, guest)
	return len(show.Guests), nil
}

func Example() {
	show := replicated.Of("show", book)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	theatre := program.Program{Cluster: "theatre", Leaders: program.Leaders{show}}
	n := startAlone(ctx, theatre) // a main function calls theatre.Main() instead, and gets n in Program.Run
	for _, guest := range []string{"ann", "bob", "cy"} {
		fmt.Println(show.Call(ctx, n.System(), guest))
	}
	if err := show.Read(ctx, n.System(), func(s *Show) { fmt.Println(s.Guests) }); err != nil {
		log.Fatal(err)
	}
	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// 1 <nil>
	// 2 <nil>
	// 0 sold out
	// [ann bob]
}

// A LockRequest releases a token. Without one, it asks for the lock.
type LockRequest struct{ Release uint64 }

// lockInTurn keeps a queue of tokens: first the holder's, and then those of the callers that wait.
func lockInTurn(e *replicated.Entry[LockRequest, uint64], queue *[]uint64, r LockRequest) (token uint64, _ error) {
	if r.Release == 0 {
		*queue = append(*queue, e.Index)
		if len(*queue) > 1 {
			e.Wait(LockRequest{Release: e.Index}) // a caller that gives up leaves the queue
		}
		return e.Index, nil
	}
	at := slices.Index(*queue, r.Release)
	if at < 0 {
		return 0, errors.New("unknown token")
	}
	*queue = slices.Delete(*queue, at, at+1)
	if at == 0 && len(*queue) > 0 {
		next := (*queue)[0]
		e.Answer(next, next, nil) // the call at that index returns the index as its token
	}
	return 0, nil
}

// Callers wait for a lock, and get it in turn. To free the lock of a holder that has crashed, add Kind.OnDown, or let the lock expire with
// Entry.After, as examples/locks/fair does.
func ExampleOfEntries() {
	door := replicated.OfEntries("door", lockInTurn)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	n := startAlone(ctx, program.Program{Cluster: "house", Leaders: program.Leaders{door}})
	call := func(r LockRequest) uint64 {
		token, err := door.Call(ctx, n.System(), r)
		if err != nil {
			log.Fatal(err)
		}
		return token
	}

	first := call(LockRequest{})
	second := make(chan uint64)
	go func() { second <- call(LockRequest{}) }() // returns only after the release
	call(LockRequest{Release: first})
	fmt.Println("the next holder has a higher token:", <-second > first)

	if err := n.Stop(ctx, node.Force()); err != nil { // Force: the last member of a cluster in memory takes the state with it
		log.Fatal(err)
	}
	// Output:
	// the next holder has a higher token: true
}

// startAlone stands in for Program.Main, which never returns. It runs a cluster of one member, in memory. Calls wait until it is ready.
func startAlone(ctx context.Context, p program.Program) *node.Node {
	cfg, err := p.Config(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cfg.Name, cfg.Type = "solo", "server"
	cfg.Bind = "127.0.0.1:0"
	cfg.InMemory, cfg.Bootstrap = true, true
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	return n
}
