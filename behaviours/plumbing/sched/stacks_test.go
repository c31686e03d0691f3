package sched

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

func TestOnlyHandlersThatComputeHoldOthers(t *testing.T) {
	system := actor.NewActorSystem()
	defer system.Shutdown()
	var begun sync.WaitGroup
	spawn := func(computes bool, run func(handler func())) {
		for range 4 {
			begun.Add(1)
			system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
				if _, is := c.Message().(*actor.Started); is {
					run(func() {
						begun.Done()
						for computes && t.Context().Err() == nil {
							clock()
						}
						<-t.Context().Done()
					})
				}
			}))
		}
	}
	awaitHeld := func(when string, lanes []*Lane, want []int) {
		begun.Wait()
		for end := time.Now().Add(time.Minute); ; time.Sleep(ms) { // a handler that has begun may not wait yet
			nextLook.Store(0)
			v := checkedVerdict(round{delay: 80 * ms, handlers: slices.Repeat([]int{4}, len(lanes)), processors: 1, lease: time.Second}, lanes)
			if v.open > 0 && slices.Equal(v.heavy, want) {
				return
			}
			if time.Now().After(end) {
				t.Fatalf("%s: %+v", when, v)
			}
		}
	}
	waits, computes := &Lane{Gate: &Gate{}}, &Lane{Gate: &Gate{}}
	spawn(false, waits.Run)
	spawn(true, func(handler func()) { handler() })
	awaitHeld("beside busy actors that are not ours", []*Lane{waits}, nil)
	spawn(true, computes.Run)
	awaitHeld("beside another application", []*Lane{waits, computes}, []int{1})
}
