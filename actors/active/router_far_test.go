package active_test

import (
	"slices"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A link carries frames one way.
type link chan []byte

func (l link) Carry(_ string, frame []byte) error {
	l <- frame
	return nil
}

func (l link) deliver(to *process.Port, from string) {
	for frame := range l {
		to.Arrived(from, frame)
	}
}

// across runs f with a router on one member and the activations on another. Each activation appends the numbers it receives to got.
func across(t *testing.T, f func(c *cluster, send func(from, to int), start func(epoch uint64), got *[]int)) {
	t.Helper()
	actorstest.Run(t, func(_ *testing.T, here *actor.ActorSystem) {
		there := actorstest.System()
		here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
		out, back := make(link, 1<<17), make(link, 4096)
		defer close(out)
		defer close(back)
		go out.deliver(process.Connect(there, back), "here:1")
		go back.deliver(process.Connect(here, out), "there:1")
		c, routers := &cluster{system: there, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		router := active.New(here, "till/app", c, routers).Router()
		var got []int
		send := func(from, to int) {
			for n := from; n < to; n++ {
				here.Root.Send(router, wrapperspb.Int64(int64(n)))
			}
		}
		start := func(epoch uint64) {
			c.receive(epoch, func(sent any) { got = append(got, int(sent.(*wrapperspb.Int64Value).GetValue())) })
		}
		f(c, send, start, &got)
	})
}

// TestARouterWaitsForAMemberThatLearnsLateOfItsActivation, at the first start and at a move.
func TestARouterWaitsForAMemberThatLearnsLateOfItsActivation(t *testing.T) {
	across(t, func(c *cluster, send func(from, to int), start func(uint64), got *[]int) {
		for n, epoch := range []uint64{1, 2} {
			c.choose(&activation{epoch: epoch})
			send(2*n, 2*n+2)
			actorstest.Sleep(time.Second)
			start(epoch)
			actorstest.Sleep(time.Second)
			c.now.leave()
		}
		if !slices.Equal(*got, []int{0, 1, 2, 3}) {
			t.Errorf("arrived: %v", *got)
		}
	})
}

// TestARouterPassesOnABurstThatItCouldNotKeep, also before it has heard from the other member.
func TestARouterPassesOnABurstThatItCouldNotKeep(t *testing.T) {
	across(t, func(_ *cluster, send func(from, to int), start func(uint64), got *[]int) {
		start(1)
		send(0, 3000)
		actorstest.Sleep(time.Second)
		if len(*got) != 3000 || !slices.IsSorted(*got) {
			t.Errorf("%d of 3000 arrived; in order: %v", len(*got), slices.IsSorted(*got))
		}
	})
}

func TestARouterKeepsABurstForAMemberThatHasNotBegunToStart(t *testing.T) {
	for _, sent := range []int{1025, 70_000} {
		across(t, func(c *cluster, send func(from, to int), start func(uint64), got *[]int) {
			c.choose(&activation{epoch: 1})
			send(0, 1)
			actorstest.Sleep(time.Millisecond)
			send(1, sent)
			actorstest.Sleep(time.Second)
			start(1)
			actorstest.Sleep(time.Second)
			if len(*got) != sent || !slices.IsSorted(*got) {
				t.Errorf("%d of %d arrived; in order: %v", len(*got), sent, slices.IsSorted(*got))
			}
		})
	}
}

func TestARouterPassesOnMoreThanItCanKeepBeforeItsKnockIsAnswered(t *testing.T) {
	const sent = 5000
	actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
		process.QuotaOf(here).SetLimit(1 << 20)
		there, unlink := linkedTo(here, time.Millisecond)
		defer unlink()
		c, routers := &cluster{system: there, next: make(chan struct{})}, &active.Routers{}
		defer routers.Close()
		router := active.New(here, "till/app", c, routers).Router()
		got := 0
		c.receive(1, func(any) { got++ })
		for n := range sent {
			here.Root.Send(router, wrapperspb.Int64(int64(n)))
		}
		actorstest.Sleep(time.Second)
		if got != sent {
			t.Errorf("%d of %d arrived", got, sent)
		}
	})
}
