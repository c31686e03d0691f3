package hostapi

import (
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A send gives one message to one recipient. It blocks while that has a full mailbox.
type send struct {
	to   *actor.PID
	post func()
}

// A courier makes the sends of a router that is to end. It keeps their order for each recipient, and no recipient holds up another.
type courier struct {
	mu     sync.Mutex
	queues map[recipient][]func() // a recipient has an entry while a goroutine works for it
}

type recipient struct{ address, id string }

// take queues sends.
func (c *courier) take(sends []send) receipt {
	done := make(receipt, len(sends))
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.queues == nil {
		c.queues = map[recipient][]func(){}
	}
	for _, s := range sends {
		to := recipient{s.to.GetAddress(), s.to.GetId()}
		queue, isServed := c.queues[to]
		c.queues[to] = append(queue, func() {
			defer func() {
				_ = recover() // a router without routees panics in its sender, and this sender is ending
				done <- struct{}{}
			}()
			s.post()
		})
		if !isServed {
			go c.serve(to)
		}
	}
	return done
}

// A receipt gets a value for each send that is made. Its capacity is their number.
type receipt chan struct{}

// await waits up to postLimit for all sends.
func (r receipt) await() {
	limit := time.After(postLimit)
	for range cap(r) {
		select {
		case <-r:
		case <-limit:
			return
		}
	}
}

func (c *courier) serve(to recipient) {
	for posts := c.next(to); len(posts) > 0; posts = c.next(to) {
		for _, post := range posts {
			post()
		}
	}
}

// next empties the queue of a recipient. If that was empty already, its goroutine has to end.
func (c *courier) next(to recipient) []func() {
	c.mu.Lock()
	defer c.mu.Unlock()
	posts := c.queues[to]
	if c.queues[to] = nil; len(posts) == 0 {
		delete(c.queues, to)
	}
	return posts
}
