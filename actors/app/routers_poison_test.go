//go:build !race

package app_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// endOf returns a function that says after how long an actor has ended, or zero.
func endOf(system *actor.ActorSystem, pid *actor.PID) func() time.Duration {
	var took atomic.Int64
	began := time.Now()
	system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
		switch c.Message().(type) {
		case *actor.Started:
			c.Watch(pid)
		case *actor.Terminated:
			took.Store(int64(time.Since(began)))
		}
	}))
	return func() time.Duration { return time.Duration(took.Load()) }
}

// A warningCount counts the warnings whose text has a word.
type warningCount struct {
	slog.Handler
	word string
	n    atomic.Int64
}

func (*warningCount) Enabled(context.Context, slog.Level) bool { return true }

func (w *warningCount) Handle(_ context.Context, r slog.Record) error {
	if r.Level == slog.LevelWarn && strings.Contains(r.Message, w.word) {
		w.n.Add(1)
	}
	return nil
}

func countWarnings(system *actor.ActorSystem, word string) *atomic.Int64 {
	w := &warningCount{Handler: slog.DiscardHandler, word: word}
	*system.Logger() = *slog.New(w)
	return &w.n
}

func TestAPoisonedPoolWaitsOnlyForWorkersThatGetOn(t *testing.T) {
	slowJobs := slices.Repeat([]time.Duration{20 * time.Second}, 6)
	for name, c := range map[string]struct {
		child    supervisor.Child
		jobs     []time.Duration // of one worker
		ends     time.Duration
		warnings int64
	}{
		"a hung worker":           {jobs: []time.Duration{longJob}, ends: 26 * time.Second, warnings: 1},
		"transient":               {supervisor.Child{Restart: supervisor.Transient}, []time.Duration{longJob}, 26 * time.Second, 1},
		"a long backlog":          {jobs: slowJobs, ends: 2 * time.Minute},
		"a hang behind a backlog": {jobs: append(slowJobs, longJob), ends: 2*time.Minute + 25*time.Second, warnings: 1},
		"a longer Shutdown":       {supervisor.Child{Shutdown: time.Minute}, []time.Duration{longJob}, 62 * time.Second, 1},
		"no limit for a Shutdown": {supervisor.Child{Shutdown: supervisor.Infinity}, []time.Duration{longJob}, longJob, 1},
		"no restart waits for it": {supervisor.Child{Restart: supervisor.Temporary}, []time.Duration{longJob}, longJob, 1},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				warnings := countWarnings(system, "busy worker")
				c.child.ID, c.child.Props = "child", router.NewRoundRobinPool(2, w.slowly)
				stop, _ := spawnWays()["StartWait"](t, system, supervisor.Props(supervisor.Spec{Children: []supervisor.Child{c.child}}))
				defer stop()
				pool := routerIn(system)
				worker, ended := routeesOf(t, system, pool)[0], endOf(system, pool)
				for _, job := range c.jobs {
					system.Root.Send(worker, job)
				}
				system.Root.Send(worker, 1)
				system.Root.Poison(pool)
				if err := system.Root.RequestFuture(pool, 2, time.Second).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
					t.Errorf("a request behind the Poison has %v", err)
				}
				actorstest.Sleep(c.ends + 2*time.Second)
				if took := ended(); (took - c.ends).Abs() > time.Second {
					t.Errorf("the pool has ended after %v, want %v", took, c.ends)
				}
				if c.child.Restart != supervisor.Temporary {
					routeesOf(t, system, pool)
				}
				actorstest.Sleep(longJob)
				if w.handled.Load() != 1 || warnings.Load() != c.warnings {
					t.Errorf("the last job was done %d times, with %d warnings", w.handled.Load(), warnings.Load())
				}
			})
		})
	}
}

func TestThePanicOfAnAbandonedWorkerSparesTheNextPool(t *testing.T) {
	for name, end := range map[string]func(*actor.RootContext, *actor.PID){"Poison": (*actor.RootContext).Poison, "Stop": (*actor.RootContext).Stop} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, w.slowly))
			defer stop()
			pool := routerIn(system)
			system.Root.Send(pool, func() {
				time.Sleep(time.Minute)
				panic("at last")
			})
			actorstest.Sleep(time.Millisecond)
			end(system.Root, pool)
			actorstest.Sleep(40 * time.Second)
			next := routeesOf(t, system, pool)
			actorstest.Sleep(time.Minute)
			if last := routeesOf(t, system, pool); !slices.Equal(last, next) || w.living.Load() != 1 {
				t.Errorf("%s: the workers are %v, want %v, and %d live", name, last, next, w.living.Load())
			}
		})
	}
}

// Whatever a supervised pool has to do at its Poison, each job is done once, and the next pool answers before a hung job is over.
func TestAPoisonedPoolDoesEachJobOnceAndComesBack(t *testing.T) {
	for seed := range uint64(200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				draw := rand.New(rand.NewPCG(seed, 0))
				size, options := 1+draw.IntN(3), []actor.PropsOption{w.slowly}
				if draw.IntN(2) == 0 {
					options = append(options, actor.WithMailbox(semaphore))
				}
				stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(size, options...))
				defer stop()
				pool := routerIn(system)
				workers := routeesOf(t, system, pool)
				var done atomic.Int64
				job := func(takes time.Duration) func() {
					return func() {
						time.Sleep(takes)
						done.Add(1)
					}
				}
				want, broadcasts := 0, draw.IntN(12)
				for _, worker := range workers {
					if draw.IntN(3) == 0 {
						system.Root.Send(worker, job(time.Hour))
						want, broadcasts = want+1, min(broadcasts, 4) // more would wait at its mailbox, and be dropped
					}
				}
				for range broadcasts {
					system.Root.Send(pool, &router.BroadcastMessage{Message: job(time.Duration(draw.IntN(9000)) * time.Millisecond)})
					want += size
				}
				system.Root.Poison(pool)
				actorstest.Sleep(3 * time.Minute)
				if next := routeesOf(t, system, pool); len(next) != size || slices.Contains(workers, next[0]) {
					t.Errorf("the next pool has the workers %v", next)
				}
				actorstest.Sleep(2 * time.Hour)
				if done.Load() != int64(want) || w.living.Load() != int64(size) {
					t.Errorf("%d of %d jobs are done, and %d workers live, want %d", done.Load(), want, w.living.Load(), size)
				}
			})
		})
	}
}
