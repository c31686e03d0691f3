package unit

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestPollingLeavesSystemdTimeForItsJobs(t *testing.T) {
	for _, c := range []struct {
		units  int
		answer time.Duration
	}{{1, time.Millisecond}, {8, 5 * time.Millisecond}, {8, 60 * time.Millisecond}, {3, 300 * time.Millisecond}} {
		synctest.Test(t, func(t *testing.T) {
			var busy time.Duration
			var all sync.WaitGroup
			systemd, began := make(chan struct{}, 1), time.Now()
			for range c.units {
				all.Go(func() {
					poll(func() bool {
						systemd <- struct{}{}
						time.Sleep(c.answer)
						busy += c.answer
						<-systemd
						return time.Since(began) > time.Minute
					})
				})
			}
			all.Wait()
			if took := time.Since(began); busy > took*4/5 {
				t.Errorf("%d units, %v an answer: systemd has answered for %v of %v", c.units, c.answer, busy, took)
			}
		})
	}
}
