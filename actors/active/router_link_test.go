package active_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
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
