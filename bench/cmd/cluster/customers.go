package main

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
)

// During a drain, each member that calls also has customers. Each customer has a counter in the dictionary, which the unit's actor raises for
// each request, and answers with. So the customer sees a request that is lost, done twice, or out of order.

const (
	wordCustomers = "customers" // after wordCall: the customers of that unit begin
	wordDismiss   = "dismiss"   // answered with the requests that went wrong, and with all requests

	callingCustomers = 8 // on each member, beside one that sends
	customerPause    = 10 * time.Millisecond
)

// customers are those of one unit on one member.
type customers struct {
	target          *active.Target
	work            sync.WaitGroup
	isOver          atomic.Bool
	requests, wrong atomic.Uint32
}

func startCustomers(ctx context.Context, target *active.Target) *customers {
	c := &customers{target: target}
	prefix := fmt.Sprint("bench/", target.System().Address(), "/", clock(), "/")
	for i := range callingCustomers {
		c.work.Go(func() { c.call(ctx, wrapperspb.String(fmt.Sprint(prefix, i))) })
	}
	c.work.Go(func() { c.send(ctx, wrapperspb.String(prefix+"sender")) })
	return c
}

func (c *customers) call(ctx context.Context, counter *wrapperspb.StringValue) {
	for n := int64(1); !c.isOver.Load() && wait(ctx, customerPause) == nil; n++ {
		answer, err := active.Call[any](ctx, c.target, counter)
		c.judge(n, answer, err)
	}
}

// send goes through the router, and does not wait for one answer before its next message.
func (c *customers) send(ctx context.Context, counter *wrapperspb.StringValue) {
	for n := int64(1); !c.isOver.Load() && wait(ctx, customerPause) == nil; n++ {
		future := c.target.System().Root.RequestFuture(c.target.Router(), counter, answerWithin/2)
		c.work.Go(func() {
			answer, err := future.Result()
			c.judge(n, answer, err)
		})
	}
}

// judge counts a customer's nth request. After one that was lost or doubled, all later ones are wrong too.
func (c *customers) judge(n int64, answer any, err error) {
	c.requests.Add(1)
	if count, _ := answer.(*wrapperspb.Int64Value); count.GetValue() != n {
		c.wrong.Add(1)
		slog.Warn("a request went wrong", slog.String("what", fmt.Sprintf("number %d got %v", n, answer)), slog.Any("err", err))
	}
}

func (c *customers) stop() record {
	c.isOver.Store(true)
	c.work.Wait()
	return record{kind: wrote, unit: c.wrong.Load(), value: uint64(c.requests.Load())}
}
