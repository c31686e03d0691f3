package agent

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// spawnLifting spawns an actor of package process that hands each message to lift.
func spawnLifting(system *actor.ActorSystem, lift func(actor.Context)) *actor.PID {
	return system.Root.Spawn(process.Props(func(actor.Context) process.Machine[int, int, int] {
		return process.Machine[int, int, int]{Lift: func(ctx actor.Context) (int, bool) { lift(ctx); return 0, false }}
	}))
}

// Controllers that are slow get one wave at a time. One that hangs, or has ended, costs the others a bounded time.
func TestAFanOutGoesInWavesAndKeepsItsOrder(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		const hanging, gone, slow, pause = 0, 1, time.Millisecond, time.Second
		var (
			mu         sync.Mutex
			busy, most int
			got        = make([][]int, 10*waveSize)
			pids       []*actor.PID
		)
		for i := range got {
			pids = append(pids, spawnLifting(system, func(ctx actor.Context) {
				n, is := ctx.Message().(int)
				if !is {
					return
				}
				mu.Lock()
				busy++
				most, got[i] = max(most, busy), append(got[i], n)
				mu.Unlock()
				if time.Sleep(slow); i == hanging && n == 1 {
					time.Sleep(time.Minute)
				}
				mu.Lock()
				busy--
				mu.Unlock()
			}))
		}
		system.Root.Stop(pids[gone])
		synctest.Wait()
		var p pacer
		sender := spawnLifting(system, func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				for n := range 2 {
					for _, pid := range pids {
						p.send(ctx, pid, n+1)
					}
				}
			case waveAnswer:
				p.answered(ctx, func() time.Duration { return pause })
			case nextWave:
				p.next(ctx, func(*actor.PID) bool { return true })
			}
		})
		time.Sleep(pause)
		mu.Lock()
		if len(got[waveSize]) > 0 {
			t.Error("the second wave has not waited for its pause")
		}
		mu.Unlock()
		time.Sleep(2*wavePatience + 20*slow + 18*pause)
		mu.Lock()
		for i := gone + 1; i < len(got); i++ {
			if !slices.Equal(got[i], []int{1, 2}) {
				t.Errorf("controller %d got %v", i, got[i])
			}
		}
		if most > waveSize+1 {
			t.Errorf("%d controllers were busy at once", most)
		}
		mu.Unlock()
		time.Sleep(2 * time.Minute)
		for _, pid := range append(pids, sender) {
			system.Root.Stop(pid)
		}
	})
}

func TestWavesPauseOnlyForALateRenewal(t *testing.T) {
	const ms = time.Millisecond
	for left, want := range map[time.Duration]time.Duration{900 * ms: 0, 700 * ms: 0, 500 * ms: 100 * ms, 30 * ms: 30 * ms, 0: 0, -ms: 0} {
		if got := pauseForRenewal(left, time.Second); got != want {
			t.Errorf("with %v left: %v, want %v", left, got, want)
		}
	}
}
