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

func TestTheGateReadsOnlyAsManyStacksAsTheLeaseBears(t *testing.T) {
	var idle sync.WaitGroup
	defer idle.Wait()
	over := make(chan struct{})
	defer close(over)
	for range mostStacks / 2 {
		idle.Go(func() { <-over })
	}
	defer func() { mayCompute = lookAtStacks }()
	for lease, want := range map[time.Duration]bool{time.Second: false, 10 * time.Second: true} {
		hasRead := false
		mayCompute = func() map[uintptr]int {
			hasRead = true
			return nil
		}
		checkedVerdict(round{delay: time.Second, handlers: []int{100}, processors: 1, lease: lease}, []*Lane{{}})
		if hasRead != want {
			t.Errorf("with a lease of %v, the stacks were read: %t", lease, hasRead)
		}
	}
}
