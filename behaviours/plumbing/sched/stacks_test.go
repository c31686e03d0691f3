package sched

import (
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

func TestOnlyHandlersThatComputeHoldOthers(t *testing.T) {
	system := actor.NewActorSystem()
	defer system.Shutdown()
	for _, computes := range []bool{false, true} {
		var begun sync.WaitGroup
		for range 4 {
			begun.Add(1)
			system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
				if _, is := c.Message().(*actor.Started); is {
					begun.Done()
					for computes && t.Context().Err() == nil {
						clock()
					}
					<-t.Context().Done()
				}
			}))
		}
		begun.Wait()
		for end := time.Now().Add(time.Minute); ; time.Sleep(ms) { // a handler that has begun may not wait yet
			nextLook.Store(0)
			open := checkedAllowance(round{delay: 80 * ms, handlers: 4, processors: 1, lease: time.Second})
			if (open == 0) == computes {
				break
			}
			if time.Now().After(end) {
				t.Fatalf("the handlers compute: %t, and the gate opens for %v", computes, open)
			}
		}
	}
}
