//go:build !race

package process_test

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/behaviours/process"
)

func TestARouterWithoutRouteesRefusesMessagesFromAnyMember(t *testing.T) {
	runFar(t, func(t *testing.T, _ *world, a, b *actor.ActorSystem) {
		empty := b.Root.Spawn(router.NewRoundRobinGroup())
		defer b.Root.Stop(empty)
		pid := actor.NewPID(empty.GetAddress(), empty.GetId())
		for _, from := range []*actor.ActorSystem{a, b} {
			if _, err := process.Call[any](t.Context(), from, pid, text("call")); !errors.Is(err, process.ErrNoProc) {
				t.Errorf("a call from %s: %v", from.Address(), err)
			}
		}
		if err := a.Root.RequestFuture(pid, text("request"), time.Second).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
			t.Errorf("a request: %v", err)
		}
	})
}

func TestASlowCallToAPoolIsNotFollowedUpAtAnotherWorker(t *testing.T) {
	runFar(t, func(t *testing.T, _ *world, a, _ *actor.ActorSystem) {
		pid, _ := process.StartWait(t.Context(), a.Root, router.NewRoundRobinPool(2, actor.WithFunc(func(c actor.Context) {
			if call, is := c.Message().(*process.Request); is {
				time.Sleep(3 * time.Second)
				process.Respond(call.From, 1, nil)
			}
		})), "pool")
		defer a.Root.Stop(pid)
		if _, err := process.Call[int](t.Context(), a, pid, 1); err != nil {
			t.Error(err)
		}
	})
}
