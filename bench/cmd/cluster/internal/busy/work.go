package busy

import (
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A speed is the number of steps that a free processor computes in a millisecond.
type speed int64

// result keeps the compiler from leaving the steps out.
var result atomic.Uint64

//go:noinline
func (s speed) compute(d time.Duration) {
	x := uint64(d)
	for range int64(s) * int64(d) / int64(time.Millisecond) {
		x = x*6364136223846793005 + 1
	}
	result.Store(x)
}

// measureSpeed takes the best of many short runs, of which one is likely to have had its processor throughout.
func measureSpeed() (best speed) {
	const steps speed = 500_000
	for range 100 {
		began := time.Now()
		steps.compute(time.Millisecond)
		best = max(best, steps*speed(time.Millisecond)/speed(time.Since(began)))
	}
	return best
}

// A burst is the work of a tree: each child gets a number of messages, and computes for each.
type burst struct {
	Children, Messages int
	Each               time.Duration
}

// begin starts a burst. The answer is the time that the burst has taken.
type begin struct{}

// receive is the top actor of the tree.
func (b burst) receive(c actor.Context, s speed) {
	if _, begins := c.Message().(begin); !begins {
		return
	}
	began, caller := time.Now(), c.Sender()
	var handled atomic.Int64
	child := actor.PropsFromFunc(func(c actor.Context) {
		if work, is := c.Message().(time.Duration); is {
			s.compute(work)
			if handled.Add(1) == int64(b.Children*b.Messages) {
				c.Send(caller, time.Since(began))
			}
		}
	})
	for range b.Children {
		pid := c.Spawn(child)
		for range b.Messages {
			c.Send(pid, b.Each)
		}
	}
}

// runBare prints the time that a burst takes without gendac.
func (b burst) runBare(s speed) error {
	root := actor.NewActorSystem().Root
	top := root.Spawn(actor.PropsFromFunc(func(c actor.Context) { b.receive(c, s) }))
	took, err := root.RequestFuture(top, begin{}, patience).Result()
	fmt.Print(took)
	return err
}
