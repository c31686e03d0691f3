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
		open := checkedAllowance(round{delay: 100 * time.Millisecond, handlers: 10, processors: 1, lease: time.Second, held: held})
		if (open == 0) != holds {
			t.Errorf("after %v, handlers may begin for %v", held, open)
		}
	}
}
