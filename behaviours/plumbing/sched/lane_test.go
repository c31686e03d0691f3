package sched

import (
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Each handler shuts the gate, as one does that computes for longer than the gate is open, and then comes back for more. The test needs real
// time, since that is what Go's locks go by.
func TestHandlersThatHaveWaitedPassTheGateOneByOne(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const handlers = 1000
	lane := &Lane{Gate: &Gate{probeBegan: time.Now()}} // no further probe starts, so only the test opens the gate
	lane.Gate.Protect(func() time.Duration { return time.Second })
	open := func() {
		lane.Gate.mu.Lock()
		defer lane.Gate.mu.Unlock()
		lane.Gate.openUntil.Store(clock() + int64(time.Hour))
		lane.Gate.wakeOldest()
	}
	var begun atomic.Int64
	var isOver atomic.Bool
	var all sync.WaitGroup
	for range handlers {
		all.Go(func() {
			for lane.Wait(); !isOver.Load(); lane.Wait() {
				lane.Gate.openUntil.Store(0)
				begun.Add(1)
			}
		})
	}
	for range 10 {
		time.Sleep(5 * ms)
		open()
	}
	time.Sleep(5 * ms)
	isOver.Store(true)
	if n := begun.Load(); n == 0 || n >= handlers/2 {
		t.Errorf("ten openings have let %d handlers begin", n)
	}
	ended := make(chan struct{})
	go func() {
		all.Wait()
		close(ended)
	}()
	for {
		open()
		select {
		case <-ended:
			return
		case <-time.After(ms):
		}
	}
}
