package platform_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

// Scenes of planned moves.

var tillUnit = model.Unit{Group: "till"}

// withTill declares a group beside the ledger.
func withTill(till program.Group) way {
	return wayOf(func(c *code) []program.Group { return []program.Group{ledgerPair(c), till} })
}

// A till writes each call and each message to the dictionary, under the context of its role.
type till struct {
	t        *testing.T
	calls    sync.Map     // the ids of the calls that were handled
	messages atomic.Int64 // the number of the latest message
}

func (a *till) Receive(ctx actor.Context) {
	write := func() {
		time.Sleep(5 * time.Millisecond)
		role := app.From(ctx)
		if _, err := role.Dict().Store(role, "till", nil); err != nil {
			a.t.Errorf("the write of %v: %v", ctx.Message(), err)
		}
	}
	switch msg := ctx.Message().(type) {
	case *wrapperspb.StringValue:
		if _, isDouble := a.calls.LoadOrStore(msg.GetValue(), true); isDouble {
			a.t.Errorf("call %s is handled twice", msg.GetValue())
		}
		write()
		ctx.Respond(msg)
	case *wrapperspb.Int64Value:
		if before := a.messages.Swap(msg.GetValue()); msg.GetValue() != before+1 {
			a.t.Errorf("message %d follows %d", msg.GetValue(), before)
		}
		write()
	case *actor.Stopping:
		time.Sleep(time.Duration(app.From(ctx).Epoch()%2) * 100 * time.Millisecond)
	}
}

// customers are 16 callers and a sender on one member. Sent numbers the messages.
func customers(c *cell, member string, pause time.Duration, sent *atomic.Int64) (stop func()) {
	from, _ := c.process(member)
	target, err := from.Active(tillUnit.Group)
	c.want(err == nil, "%v", err)
	var isOver atomic.Bool
	var all sync.WaitGroup
	for caller := range 16 {
		all.Go(func() {
			for ; !isOver.Load(); time.Sleep(pause * time.Duration(4+caller)) {
				if _, err := active.Call[any](context.Background(), target, wrapperspb.String(fmt.Sprint(caller, time.Now()))); err != nil {
					c.t.Errorf("a call from %s: %v", member, err)
				}
			}
		})
	}
	all.Go(func() {
		for ; !isOver.Load(); time.Sleep(pause) {
			from.System.Root.Send(target.Router(), wrapperspb.Int64(sent.Add(1)))
		}
	})
	return func() {
		isOver.Store(true)
		all.Wait()
		time.Sleep(time.Second)
	}
}

func TestCallersNoticeNoPlannedMove(t *testing.T) {
	long.Test(t)
	a := &till{t: t}
	playCell(t, withTill(program.Pair("till", actor.PropsFromFunc(a.Receive)).On("worker")), idle, steady, func(c *cell) {
		var sent atomic.Int64
		for _, member := range []string{"server1", "worker1"} {
			stop := customers(c, member, 25*time.Millisecond, &sent)
			for range 50 {
				_, err := c.Running()[0].Control().Do(context.Background(), model.Wish{What: model.Move, Unit: tillUnit})
				c.want(err == nil, "the switchover: %v", err)
				time.Sleep(100 * time.Millisecond)
			}
			stop()
		}
		for _, part := range []struct {
			customers string
			replaced  []string
		}{{"worker1", servers}, {"server1", workers}} {
			stop := customers(c, part.customers, 80*time.Millisecond, &sent)
			stalled := c.rollOut(next, part.replaced)
			c.want(stalled == nil, "%v", stalled)
			stop()
		}
		c.want(a.messages.Load() == sent.Load(), "%d of %d messages have arrived", a.messages.Load(), sent.Load())
		calls := 0
		for range a.calls.Range {
			calls++
		}
		t.Logf("%d calls, %d messages, %d activations", calls, sent.Load(), c.Activations())
	})
}
