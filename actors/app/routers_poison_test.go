//go:build !race

package app_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/behaviours/process"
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

// The program poisons its pool, and ends everything as soon as it hears of the pool's end.
func TestAPoisonedPoolFinishesJobsOfAnyLength(t *testing.T) {
	for name, spec := range map[string]supervisor.Spec{
		"permanent":   {Children: []supervisor.Child{{}}},
		"transient":   {Children: []supervisor.Child{{Restart: supervisor.Transient}}},
		"temporary":   {Children: []supervisor.Child{{Restart: supervisor.Temporary}}},
		"one for all": {Strategy: supervisor.OneForAll, Children: []supervisor.Child{{}}},
	} {
		for _, job := range []time.Duration{time.Second, 40 * time.Second, longJob} {
			t.Run(fmt.Sprint(name, ", ", job), func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var w crew
					warnings := countWarnings(system, "poisoned router is still busy")
					spec.Children[0].ID, spec.Children[0].Props = "child", router.NewRoundRobinPool(1, w.slowly)
					stop, _ := spawnWays()["StartWait"](t, system, supervisor.Props(spec))
					defer stop()
					pool := routerIn(system)
					ended := endOf(system, pool)
					for n := range 5 {
						system.Root.Send(pool, job)
						system.Root.Send(pool, n)
					}
					system.Root.Poison(pool)
					if err := system.Root.RequestFuture(pool, 2, time.Second).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
						t.Errorf("a request behind the Poison has %v", err)
					}
					for tick := 0; ended() == 0 && tick < 4000; tick++ {
						if w.living.Load() > 1 {
							t.Fatal("the next pool works beside the poisoned one")
						}
						actorstest.Sleep(time.Second)
					}
					if w.handled.Load() != 5 || ended() != 5*job || (warnings.Load() == 1) != (job > time.Second) {
						t.Errorf("%d of 5 jobs are done at the end, after %v, with %d warnings", w.handled.Load(), ended(), warnings.Load())
					}
					actorstest.Sleep(time.Second) // the next pool is being spawned
				})
			})
		}
	}
}

func TestTheWatchersOfAPoolWaitForItsAbandonedWorkers(t *testing.T) {
	stop := func(root *actor.RootContext, pool, _ *actor.PID) { root.Stop(pool) }
	fail := func(root *actor.RootContext, _, idle *actor.PID) { root.Send(idle, "a bad message") }
	for name, c := range map[string]struct {
		end        func(root *actor.RootContext, pool, idle *actor.PID)
		isPoisoned bool
		panicsAt   any
	}{
		"a Stop":                {end: stop},
		"a Stop after a Poison": {end: stop, isPoisoned: true},
		"a panic":               {end: fail},
		"a panic in Stopping":   {end: stop, panicsAt: &actor.Stopping{}},
		"a panic in Stopped":    {end: stop, panicsAt: &actor.Stopped{}},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				var panics atomic.Int64
				worker := actor.WithFunc(func(ctx actor.Context) {
					if reflect.TypeOf(ctx.Message()) == reflect.TypeOf(c.panicsAt) && panics.Add(1) <= 2 {
						panic("in its stop")
					}
					w.Receive(ctx)
				})
				stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(2, worker))
				defer stop()
				pool := routerIn(system)
				workers, ended := routeesOf(t, system, pool), endOf(system, pool)
				system.Root.Send(workers[0], time.Minute)
				if c.isPoisoned {
					system.Root.Poison(pool)
				}
				actorstest.Sleep(time.Millisecond)
				c.end(system.Root, pool, workers[1])
				if reason, _ := process.AwaitEnd(t.Context(), system, pool, nil); !errors.Is(reason, process.ErrKilled) {
					t.Errorf("a monitor has %v", reason)
				}
				actorstest.Sleep(time.Second)
				routeesOf(t, system, pool)
				actorstest.Sleep(time.Minute)
				if ended() != time.Minute {
					t.Errorf("the watcher has heard after %v, and the job took a minute", ended())
				}
			})
		})
	}
}

func TestThePanicOfAnAbandonedWorkerSparesTheNextPool(t *testing.T) {
	for _, way := range []string{"supervised", "supervised in a tree"} {
		t.Run(way, func(t *testing.T) {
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
				system.Root.Stop(pool)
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

func TestAPoisonedPoolStopsWithItsSupervisor(t *testing.T) {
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

func TestAStopEndsAPoisonedPoolBesideAWorkersHungChild(t *testing.T) {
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
		actorstest.Sleep(time.Minute)
		system.Root.Stop(pool)
		actorstest.Sleep(27 * time.Second)
		routeesOf(t, system, pool)
		actorstest.Sleep(longJob)
	})
}

// A pillCount is a mailbox that counts pills, and drops the first few. Like actor.BoundedDropping, it takes those for waiting.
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

func (m pillCount) UserMessageCount() int {
	return m.Mailbox.UserMessageCount() + int(min(m.seen.Load(), m.drops))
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
			actorstest.Sleep(50 * time.Second)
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
		actorstest.Sleep(time.Millisecond)
		system.Root.Stop(routerIn(system))
		if err := <-answer; !errors.Is(err, actor.ErrDeadLetter) {
			t.Errorf("its request has %v", err)
		}
	})
}

// Whatever a supervised pool has to do at its Poison, each job is done once, and the next pool answers afterwards.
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
						want++
					}
				}
				for range broadcasts {
					system.Root.Send(pool, &router.BroadcastMessage{Message: job(time.Duration(draw.IntN(40000)) * time.Millisecond)})
					want += size
				}
				system.Root.Poison(pool)
				actorstest.Sleep(2 * time.Hour)
				if next := routeesOf(t, system, pool); len(next) != size || slices.Contains(workers, next[0]) {
					t.Errorf("the next pool has the workers %v", next)
				}
				if done.Load() != int64(want) || w.living.Load() != int64(size) {
					t.Errorf("%d of %d jobs are done, and %d workers live, want %d", done.Load(), want, w.living.Load(), size)
				}
			})
		})
	}
}
