package gendactest

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

func TestTheOrderlyStopOfAServerCostsAWorkerNoCastOrCall(t *testing.T) {
	numbers := replicated.Of("numbers", func(all *[]int, n int) (int, error) {
		if n >= 0 {
			*all = append(*all, n)
		}
		return len(*all), nil
	})
	inScene(t, serversAndOne, func(s scene) {
		worker := s.named("worker1").System()
		var ctx context.Context
		var (
			load sync.WaitGroup
			sent []int
		)
		during := func(f func()) {
			load.Go(func() {
				for ; ctx.Err() == nil; time.Sleep(2 * time.Millisecond) {
					f()
				}
			})
		}
		for _, name := range threeServers {
			s.lead("numbers", name)
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(s.ctx, time.Second)
			during(func() {
				s.is(numbers.Cast(s.ctx, worker, len(sent)), nil)
				sent = append(sent, len(sent))
			})
			during(func() {
				_, err := numbers.Call(s.ctx, worker, -1)
				s.is(err, nil)
			})
			time.Sleep(100 * time.Millisecond)
			s.restart((*Member).leave, numbers, name)
			load.Wait()
			cancel()
		}
		s.is(numbers.Read(s.ctx, worker, func(all *[]int) {
			if !slices.Equal(*all, sent) {
				t.Errorf("%d of %d casts have arrived; in their order: %v", len(*all), len(sent), slices.IsSorted(*all))
			}
		}), nil)
	}, Leaders(numbers), Latency(time.Millisecond))
}
