package sched

import (
	"sync"
	"testing"
	"time"
)

func TestAHoldIsShortIfTheStacksAreTooManyToRead(t *testing.T) {
	var idle sync.WaitGroup
	defer idle.Wait()
	over := make(chan struct{})
	defer close(over)
	for range mostStacks {
		idle.Go(func() { <-over })
	}
	for held, holds := range map[time.Duration]bool{blindHold / 2: true, blindHold: false} {
		v := checkedVerdict(round{delay: 100 * time.Millisecond, handlers: []int{10}, processors: 1, lease: time.Second, held: held}, []*Lane{{}})
		if v.holdsAny() != holds {
			t.Errorf("after %v, the verdict is %+v", held, v)
		}
	}
}
