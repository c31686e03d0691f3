package active_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A narrowLink refuses all plain messages while it is full.
type narrowLink struct {
	link
	isFull *atomic.Bool
}

func (l narrowLink) CarryLean(address string, flow quota.Flow, head, body []byte) error {
	if flow.Kind == quota.Messages && l.isFull.Load() {
		return quota.ErrLinkFull
	}
	return l.Carry(address, slices.Concat(head, body))
}

func TestARouterKeepsWhatAFullLinkRefuses(t *testing.T) {
	for sent, fits := range map[int]bool{2000: true, 5000: false} {
		actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
			process.QuotaOf(here).SetLimit(1 << 20)
			there := actorstest.System()
			here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
			out, back := narrowLink{make(link, 1<<17), new(atomic.Bool)}, narrowLink{make(link, 4096), new(atomic.Bool)}
			defer close(out.link)
			defer close(back.link)
			go out.deliver(process.Connect(there, back), "here:1")
			go back.deliver(process.Connect(here, out), "there:1")
			c, routers := &cluster{system: there, next: make(chan struct{})}, &active.Routers{}
			defer routers.Close()
			router := active.New(here, "till/app", c, routers).Router()
			var got []int64
			c.choose(&activation{epoch: 1})
			c.receive(1, func(msg any) { got = append(got, msg.(*wrapperspb.Int64Value).GetValue()) })
			out.isFull.Store(true)
			for n := range sent {
				here.Root.Send(router, wrapperspb.Int64(int64(n)))
			}
			actorstest.Sleep(10 * time.Second)
			out.isFull.Store(false)
			actorstest.Sleep(time.Second)
			if refused := process.QuotaOf(here).Refused(); (len(got) == sent) != fits || !slices.IsSorted(got) || int(refused) != sent-len(got) {
				t.Errorf("of %d messages, %d have arrived and %d count as refused; in order: %v", sent, len(got), refused, slices.IsSorted(got))
			}
			c.now.leave()
		})
	}
}

func TestALongBacklogComesBackOverAFullLink(t *testing.T) {
	const backlog = 70_000
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		there := actorstest.System()
		here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
		out, back := make(link, 2*backlog), narrowLink{make(link, 2*backlog), new(atomic.Bool)}
		defer close(out)
		defer close(back.link)
		back.isFull.Store(true)
		go out.deliver(process.Connect(there, back), "here:1")
		go back.deliver(process.Connect(here, out), "there:1")
		leaving := &departure.Departure{}
		role := leavingRole{context.WithValue(t.Context(), departure.Key{}, leaving)}
		shut := doors.Open(there, "till/app", 1, role, there.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {})))
		c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		c.choose(&activation{epoch: 1})
		router := active.New(here, "till/app", firstThere{c}, routers).Router()
		for n := range backlog {
			here.Root.Send(router, wrapperspb.Int64(int64(n)))
		}
		actorstest.Sleep(time.Second)
		leaving.BeginDrain()
		shut()
		var got []int64
		c.receive(2, func(msg any) { got = append(got, msg.(*wrapperspb.Int64Value).GetValue()) })
		actorstest.Sleep(5 * time.Second)
		if len(got) != backlog || !slices.IsSorted(got) {
			t.Errorf("%d messages have reached the successor; in order: %v", len(got), slices.IsSorted(got))
		}
	})
}
