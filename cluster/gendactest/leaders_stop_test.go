package gendactest

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
)

// A numbered request appends to the list of its sender.
type numbered struct {
	Sender string
	N      int
}

// Each sender numbers its casts and calls in one sequence. All must be applied once, and in that order.
func TestTheOrderlyStopOfAServerCostsNoCastOrCall(t *testing.T) {
	numbers := replicated.Of("numbers", func(all *map[string][]int, n numbered) (int, error) {
		if *all == nil {
			*all = map[string][]int{}
		}
		(*all)[n.Sender] = append((*all)[n.Sender], n.N)
		return 0, nil
	})
	inScene(t, serversAndOne, func(s scene) {
		var sent sync.Map // of []int, by sender
		send := func(ctx context.Context, from *Member, sender string, isCall func(n int) bool) {
			var all []int
			for n := 0; ctx.Err() == nil; n++ {
				if isCall(n) {
					_, err := numbers.Call(s.ctx, from.System(), numbered{sender, n})
					s.is(err, nil)
				} else {
					s.is(numbers.Cast(s.ctx, from.System(), numbered{sender, n}), nil)
				}
				all = append(all, n)
				time.Sleep(700 * time.Microsecond)
			}
			sent.Store(sender, all)
		}
		for round, stopped := range threeServers {
			leader := stopped
			if round == 2 { // a follower stops
				leader = threeServers[0]
			}
			s.lead("numbers", leader)
			ctx, cancel := context.WithTimeout(s.ctx, 300*time.Millisecond)
			var load sync.WaitGroup
			for _, name := range slices.Concat(threeServers[:round], threeServers[round+1:], []string{"worker1"}) {
				from := s.named(name)
				for _, callEvery := range []int{1, 7, 10_000} {
					load.Go(func() {
						send(ctx, from, fmt.Sprint(round, name, "/", callEvery), func(n int) bool { return n%callEvery == callEvery-1 })
					})
				}
			}
			time.Sleep(50 * time.Millisecond)
			s.restart((*Member).leave, numbers, stopped)
			load.Wait()
			cancel()
		}
		s.is(numbers.Read(s.ctx, s.named("worker1").System(), func(all *map[string][]int) {
			for sender, want := range sent.Range {
				if got := (*all)[sender.(string)]; !slices.Equal(got, want.([]int)) {
					t.Errorf("%s: %d of %d have arrived; in their order: %v", sender, len(got), len(want.([]int)), slices.IsSorted(got))
				}
			}
		}), nil)
	}, Leaders(numbers), Latency(time.Millisecond))
}

func TestTheOrderlyStopOfAMemberFailsNoCallToItsEntities(t *testing.T) {
	q := &quarry{}
	inQuarry(t, q, entity.Config{}, func(_, from *Member, labourers *entity.Group) {
		var load sync.WaitGroup
		for i := range 16 {
			load.Go(func() {
				for key := keyInFirstUnit(fmt.Sprint(i, "-")); !from.dead.Load(); time.Sleep(time.Millisecond) {
					_ = q.send(context.Background(), labourers, key, chore{}, i%2 == 0)
				}
			})
		}
		time.Sleep(20 * time.Millisecond)
		from.leave()
		load.Wait()
		time.Sleep(time.Second)
		if missing, errs := q.missing(t, labourers), q.failures(); missing > 0 || len(errs) > 0 {
			t.Errorf("%d are missing, and %d have failed: %v", missing, len(errs), errs[:min(1, len(errs))])
		}
	})
}
