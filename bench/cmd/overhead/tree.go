package main

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router" //nolint:depguard // a pool is what users put at the top of a pair
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// The top actor answers each of these orders when its work is done.
type (
	stream int      // two children exchange so many messages
	grow   int      // so many idle children start
	prune  struct{} // all children stop
)

// A greeting is answered with itself.
type greeting struct{ Text string }

func init() { process.RegisterTypes(greeting{}, stream(0), grow(0), prune{}) }

var treeProps = actor.PropsFromProducer(func() actor.Actor { return &top{} })

// A pool and a server answer every request with itself.
var (
	poolProps = router.NewRoundRobinPool(4, actor.WithFunc(func(c actor.Context) {
		if text, is := c.Message().(*wrapperspb.StringValue); is {
			c.Respond(text)
		}
	}))
	serverProps = genserver.Props(func() genserver.Server { return server{} })
)

type server struct{ genserver.Defaults }

// HandleCall implements genserver.Server.
func (server) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	return genserver.Reply(req)
}

type top struct {
	notes  int64
	caller *actor.PID // waits for the end of all children
}

func (t *top) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *wrapperspb.StringValue, greeting:
		c.Respond(msg)
	case *wrapperspb.Int64Value:
		t.notes++
	case *emptypb.Empty:
		c.Respond(wrapperspb.Int64(t.notes))
		t.notes = 0
	case stream:
		t.caller = c.Sender()
		spawnPlayers(c, int(msg))
	case grow:
		c.Forward(c.Spawn(actor.PropsFromFunc(spawnIdlers)))
	case prune:
		t.caller = c.Sender()
		for _, child := range c.Children() {
			c.Stop(child)
		}
	case *actor.Terminated:
		if len(c.Children()) == 0 {
			c.Send(t.caller, note)
		}
	}
}

// spawnPlayers spawns two children that pass balls to each other, and end after n messages in all.
func spawnPlayers(c actor.Context, n int) {
	type ball struct{}
	balls := min(batch, n/2)
	var players [2]*actor.PID
	for i := range players {
		left := n / 2
		players[i] = c.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if _, is := c.Message().(ball); !is {
				return
			}
			if left > balls {
				c.Send(players[1-i], ball{})
			}
			if left--; left == 0 {
				c.Stop(c.Self())
			}
		}))
	}
	for i := range 2 * balls {
		c.Send(players[i%2], ball{})
	}
}

func spawnIdlers(c actor.Context) {
	n, grows := c.Message().(grow)
	if !grows {
		return
	}
	caller := c.Sender()
	var started atomic.Int64
	idler := actor.PropsFromFunc(func(c actor.Context) {
		if _, starts := c.Message().(*actor.Started); starts && started.Add(1) == int64(n) {
			c.Send(caller, note)
		}
	})
	for range n {
		c.Spawn(idler)
	}
}
