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
		child supervisor.Child
		jobs  []time.Duration // of one worker
		ends  time.Duration
	}{
		"a short backlog":         {jobs: []time.Duration{9 * time.Second}, ends: 9 * time.Second},
		"a hung worker":           {jobs: []time.Duration{longJob}, ends: 26 * time.Second},
		"transient":               {supervisor.Child{Restart: supervisor.Transient}, []time.Duration{longJob}, 26 * time.Second},
		"a long backlog":          {jobs: slowJobs, ends: 2 * time.Minute},
		"a hang behind a backlog": {jobs: append(slowJobs, longJob), ends: 2*time.Minute + 25*time.Second},
		"a longer Shutdown":       {supervisor.Child{Shutdown: time.Minute}, []time.Duration{longJob}, 62 * time.Second},
		"no limit for a Shutdown": {supervisor.Child{Shutdown: supervisor.Infinity}, []time.Duration{longJob}, longJob},
		"no restart waits for it": {supervisor.Child{Restart: supervisor.Temporary}, []time.Duration{longJob}, longJob},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				warnings := countWarnings(system, "poisoned router is still busy")
				c.child.ID, c.child.Props = "child", router.NewRoundRobinPool(2, w.slowly)
				stop, _ := spawnWays()["StartWait"](t, system, supervisor.Props(supervisor.Spec{Children: []supervisor.Child{c.child}}))
				defer stop()
				pool := routerIn(system)
				worker, ended := routeesOf(t, system, pool)[0], endOf(system, pool)
				for _, job := range c.jobs {
					system.Root.Send(worker, func() {
						time.Sleep(job)
						system.Root.Send(worker, struct{}{}) // as a reply would, this keeps the queue at its length
					})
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
				if w.handled.Load() != 1 || (warnings.Load() == 1) != (c.ends > 10*time.Second) {
					t.Errorf("the last job was done %d times, with %d warnings", w.handled.Load(), warnings.Load())
				}
			})
		})
	}
}

func TestThePanicOfAnAbandonedWorkerSparesTheNextPool(t *testing.T) {
	for name, end := range map[string]func(*actor.RootContext, *actor.PID){"Poison": (*actor.RootContext).Poison, "Stop": (*actor.RootContext).Stop} {
		for _, way := range []string{"supervised", "supervised in a tree"} {
			t.Run(name+", "+way, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var w crew
					warnings := countWarnings(system, "has panicked after")
					stop, _ := spawnWays()[way](t, system, router.NewRoundRobinPool(1, w.slowly))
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
					if last := routeesOf(t, system, pool); !slices.Equal(last, next) || w.living.Load() != 1 || warnings.Load() != 1 {
						t.Errorf("the workers are %v, want %v; %d live, with %d warnings", last, next, w.living.Load(), warnings.Load())
					}
				})
			})
		}
	}
}

func TestAbandonedWorkersStopWithTheirSupervisor(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, w.slowly))
		pool := routerIn(system)
		system.Root.Send(pool, time.Minute)
		system.Root.Send(pool, 1)
		system.Root.Poison(pool)
		actorstest.Sleep(40 * time.Second)
		stop()
		actorstest.Sleep(time.Minute)
		if w.handled.Load() != 0 || w.living.Load() != 0 {
			t.Errorf("%d jobs were begun after the supervisor's end, and %d workers live", w.handled.Load(), w.living.Load())
		}
	})
}

func TestAPoisonedPoolOutlastsNoHungChildOfAWorker(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var children crew
		parent := actor.WithFunc(func(c actor.Context) {
			if job, is := c.Message().(time.Duration); is {
				c.Send(c.Spawn(actor.PropsFromFunc(children.Receive)), job)
			}
		})
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, parent))
		defer stop()
		pool := routerIn(system)
		system.Root.Send(pool, longJob)
		actorstest.Sleep(time.Second)
		system.Root.Poison(pool)
		actorstest.Sleep(27 * time.Second)
		routeesOf(t, system, pool)
		actorstest.Sleep(longJob)
	})
}

// A pillCount is a mailbox that counts pills, and drops the first few.
type pillCount struct {
	actor.Mailbox
	drops int64
	seen  *atomic.Int64
}

func (m pillCount) PostUserMessage(msg any) {
	if _, isPill := msg.(*actor.PoisonPill); !isPill || m.seen.Add(1) > m.drops {
		m.Mailbox.PostUserMessage(msg)
	}
}

func TestAPillIsRepeatedOnlyIfItsMailboxHasDroppedIt(t *testing.T) {
	for drops := range int64(3) {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			var pills atomic.Int64
			counting := actor.WithMailbox(func() actor.Mailbox { return pillCount{actor.Unbounded()(), drops, &pills} })
			_, _ = spawnWays()["StartWait"](t, system, router.NewRoundRobinPool(1, w.slowly, counting))
			worker := routeesOf(t, system, routerIn(system))[0]
			for range 3 {
				system.Root.Send(worker, 15*time.Second)
			}
			system.Root.Poison(routerIn(system))
			for tick := range 90 {
				actorstest.Sleep(time.Second)
				system.Root.Send(worker, tick)
			}
			if w.living.Load() != 0 || pills.Load() != drops+1 {
				t.Errorf("with %d drops there were %d pills, and %d workers live", drops, pills.Load(), w.living.Load())
			}
		})
	}
}

func TestAnAbandonedWorkerLearnsThatItsParentHasEnded(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		answer := make(chan error, 1)
		asker := actor.WithFunc(func(c actor.Context) {
			if job, is := c.Message().(time.Duration); is {
				time.Sleep(job)
				answer <- c.RequestFuture(c.Parent(), &router.GetRoutees{}, time.Second).Wait()
			}
		})
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, asker))
		defer stop()
		system.Root.Send(routerIn(system), time.Minute)
		system.Root.Poison(routerIn(system))
		if err := <-answer; !errors.Is(err, actor.ErrDeadLetter) {
			t.Errorf("its request has %v", err)
		}
	})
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
