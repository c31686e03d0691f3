//go:build !race

package app_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/actor/middleware/propagator"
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
					warnings := countWarnings(system, "is still busy")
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
					system.Root.Send(pool, 5) // it follows the pill
					actorstest.Sleep(time.Second)
					routeesOf(t, system, pool)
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

// Whatever ends a pool, nobody gets Terminated while a worker has a minute's work to do.
func TestTheWatchersOfAPoolWaitForAllItsWorkers(t *testing.T) {
	for work, begin := range map[string]func(c actor.Context){
		"a job": func(c actor.Context) {
			if _, is := c.Message().(bool); is {
				time.Sleep(time.Minute)
			}
		},
		"a child's job": func(c actor.Context) {
			if _, is := c.Message().(bool); is {
				c.Send(c.Spawn(actor.PropsFromFunc(new(crew).Receive)), time.Minute)
			}
		},
		"a flush": func(c actor.Context) {
			if _, is := c.Message().(*actor.Stopping); is {
				time.Sleep(time.Minute)
			}
		},
	} {
		for _, panics := range []int{-1, 0, 1} { // which worker does
			t.Run(fmt.Sprint(work, ", ", panics), func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var w crew
					warnings := countWarnings(system, "is still busy")
					stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(2, actor.WithFunc(func(c actor.Context) {
						begin(c)
						w.Receive(c)
					})))
					pool := routerIn(system)
					workers, ended := routeesOf(t, system, pool), endOf(system, pool)
					system.Root.Send(workers[0], true)
					actorstest.Sleep(time.Second / 2)
					if panics >= 0 {
						system.Root.Send(workers[panics], lastStraw)
					} else {
						began := time.Now()
						for system.Root.StopFuture(pool).Wait() != nil {
							if time.Since(began) > longJob {
								t.Fatal("the pool does not stop")
							}
						}
						if took := time.Since(began); (took - time.Minute).Abs() > time.Second {
							t.Errorf("StopFuture has succeeded after %v", took)
						}
					}
					actorstest.Sleep(2 * time.Minute)
					if routeesOf(t, system, pool); (ended() - time.Minute).Abs() > time.Second {
						t.Errorf("the watcher has heard after %v", ended())
					}
					if isQuick := work == "a job" && panics == 0; (warnings.Load() == 0) != isQuick {
						t.Errorf("there are %d warnings", warnings.Load())
					}
					stop()
					actorstest.Sleep(longJob)
				})
			})
		}
	}
}

func TestAPoolRestartsThoughAWorkerPanicsInItsStop(t *testing.T) {
	for _, way := range []string{"supervised", "supervised in a tree"} {
		for _, panicsAt := range []string{"*actor.Stopping", "*actor.Stopped", "*actor.Terminated"} {
			for name, end := range map[string]any{"a panic": lastStraw, "a Poison": &actor.PoisonPill{}} {
				t.Run(fmt.Sprint(way, ", ", panicsAt, ", after ", name), func(t *testing.T) {
					actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
						var w crew
						var panics atomic.Int64
						warnings := countWarnings(system, "has panicked after")
						stop, _ := spawnWays()[way](t, system, router.NewRoundRobinPool(2, actor.WithFunc(func(c actor.Context) {
							if _, starts := c.Message().(*actor.Started); starts && panicsAt == "*actor.Terminated" {
								c.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
							}
							if fmt.Sprintf("%T", c.Message()) == panicsAt && panics.Add(1) <= 2 {
								time.Sleep(time.Second)
								panic("in its stop")
							}
							w.Receive(c)
						})))
						defer stop()
						pool := routerIn(system)
						former := routeesOf(t, system, pool)
						system.Root.Send(pool, end)
						actorstest.Sleep(3 * time.Second)
						if next := routeesOf(t, system, pool); len(next) != 2 || slices.Contains(former, next[0]) {
							t.Errorf("the workers are %v, after %v", next, former)
						}
						if way == "supervised" && warnings.Load() == 0 { // a tree catches and logs such a panic itself
							t.Error("the second panic is not logged")
						}
					})
				})
			}
		}
	}
}

func TestAPoolWaitsForTheChildrenOfAWorkerThatPanicsInItsStop(t *testing.T) {
	for _, panicsAt := range []string{"*actor.Stopping", "*actor.Terminated", "*actor.Stopped"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var children crew
			var hasPanicked atomic.Bool
			stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, actor.WithFunc(func(c actor.Context) {
				if jobs, is := c.Message().([]time.Duration); is {
					for _, job := range jobs {
						c.Send(c.Spawn(actor.PropsFromFunc(children.Receive)), job)
					}
				}
				if fmt.Sprintf("%T", c.Message()) == panicsAt && !hasPanicked.Swap(true) {
					panic("in its stop")
				}
			})))
			defer stop()
			pool := routerIn(system)
			ended := endOf(system, pool)
			system.Root.Send(pool, []time.Duration{2 * time.Second, time.Minute})
			actorstest.Sleep(time.Second)
			system.Root.Stop(pool)
			actorstest.Sleep(longJob)
			if routeesOf(t, system, pool); ended() != time.Minute || children.living.Load() != 0 {
				t.Errorf("with a panic at %s, the pool has ended after %v, and %d children live", panicsAt, ended(), children.living.Load())
			}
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

func TestASupervisorReplacesAPoolThatWaitsForAHungWorker(t *testing.T) {
	fail := func(root *actor.RootContext, pool *actor.PID) { root.Send(pool, lastStraw) }
	for _, end := range []func(*actor.RootContext, *actor.PID){(*actor.RootContext).Poison, (*actor.RootContext).Stop, fail} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(2, w.slowly))
			defer stop()
			system.Root.Send(routerIn(system), longJob)
			actorstest.Sleep(time.Second)
			end(system.Root, routerIn(system))
			actorstest.Sleep(time.Minute)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			top := system.NewLocalPID("top")
			if err := supervisor.TerminateChild(ctx, system, top, "child"); err != nil {
				t.Fatal(err)
			}
			next, err := supervisor.RestartChild(ctx, system, top, "child")
			if err != nil {
				t.Fatal(err)
			}
			routeesOf(t, system, next)
			actorstest.Sleep(longJob)
		})
	}
}

// A lineage is a worker with one actor in each generation below it. Its youngest calls misbehave first at each message.
func lineage(living *crew, below int, misbehave func(actor.Context), options ...actor.PropsOption) actor.ReceiveFunc {
	return func(c actor.Context) {
		if _, starts := c.Message().(*actor.Started); starts && below > 0 {
			c.Spawn(actor.PropsFromFunc(lineage(living, below-1, misbehave, options...), options...))
		}
		living.Receive(c)
		if below == 0 {
			misbehave(c)
		}
	}
}

// brokenStops are all ways in which Proto.Actor leaves a stop unfinished, without any code that hangs.
func brokenStops() map[string]func(actor.Context) {
	panicAt := func(kind string) func(actor.Context) {
		return func(c actor.Context) {
			switch c.Message().(type) {
			case *actor.Started:
				c.Send(c.Spawn(actor.PropsFromFunc(new(crew).Receive)), 2*time.Second) // the stop waits for this child
			case *actor.Stopping:
				c.Send(c.Self(), true)
			}
			if fmt.Sprintf("%T", c.Message()) == kind {
				panic("in its stop")
			}
		}
	}
	return map[string]func(actor.Context){
		"Stopping": panicAt("*actor.Stopping"), "Terminated": panicAt("*actor.Terminated"), "Stopped": panicAt("*actor.Stopped"),
		"a message": panicAt("bool"),
		"a late Restart": func(c actor.Context) {
			if _, stops := c.Message().(*actor.Stopping); stops {
				self, _ := c.ActorSystem().ProcessRegistry.Get(c.Self())
				self.SendSystemMessage(c.Self(), &actor.Restart{})
			}
			panicAt("")(c)
		},
	}
}

func TestNothingBelowAPoolLeavesItsStopUnfinished(t *testing.T) {
	for _, way := range []string{"supervised", "supervised in a tree"} {
		for name, misbehave := range brokenStops() {
			for depth := range 3 {
				for how, end := range map[string]any{"a panic": lastStraw, "a Poison": &actor.PoisonPill{}} {
					t.Run(fmt.Sprint(way, ", ", name, " at depth ", depth, ", after ", how), func(t *testing.T) {
						actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
							var w crew
							warnings := countWarnings(system, "has panicked after")
							stop, _ := spawnWays()[way](t, system, router.NewRoundRobinPool(1, actor.WithFunc(lineage(&w, depth, misbehave))))
							pool := routerIn(system)
							former := routeesOf(t, system, pool)[0]
							actorstest.Sleep(time.Second)
							system.Root.Send(pool, end)
							actorstest.Sleep(5 * time.Second)
							_, isRegistered := system.ProcessRegistry.GetLocal(former.GetId())
							if next := routeesOf(t, system, pool); len(next) != 1 || isRegistered || w.living.Load() != int64(depth+1) {
								t.Errorf("the workers are %v after %v, and %d actors live", next, former, w.living.Load())
							}
							isSuspended := name == "a message" && depth == 0 && how == "a panic"
							if want := way == "supervised" && name != "a late Restart" && !isSuspended; (warnings.Load() == 1) != want {
								t.Errorf("there are %d warnings", warnings.Load()) // a tree logs such a panic as an error
							}
							stop()
							actorstest.Sleep(5 * time.Second)
						})
					})
				}
			}
		}
	}
}

// Each option is in the Props of all actors below the worker.
func TestAStopBelowAPoolIsFinishedHoweverTheActorWasSpawned(t *testing.T) {
	spawnFunc := func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		return actor.DefaultSpawner(system, id, props.Clone(), parent)
	}
	for how, option := range map[string]actor.PropsOption{
		"a spawn function":                   actor.WithSpawnFunc(spawnFunc),
		"a spawn middleware":                 actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc { return next }),
		"a propagator":                       actor.WithSpawnMiddleware(propagator.New().WithItselfForwarded().SpawnMiddleware),
		"a middleware that spawns by itself": actor.WithSpawnMiddleware(func(actor.SpawnFunc) actor.SpawnFunc { return spawnFunc }),
	} {
		for name, misbehave := range brokenStops() {
			t.Run(how+", "+name, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var w crew
					stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, actor.WithFunc(lineage(&w, 3, misbehave, option))))
					pool := routerIn(system)
					actorstest.Sleep(time.Second)
					system.Root.Send(pool, lastStraw)
					actorstest.Sleep(5 * time.Second)
					if next := routeesOf(t, system, pool); len(next) != 1 || w.living.Load() != 4 {
						t.Errorf("the workers are %v, and %d actors live", next, w.living.Load())
					}
					stop()
					actorstest.Sleep(5 * time.Second)
				})
			})
		}
	}
}

func TestThePropsBelowAPoolWorkAsTheyWereWritten(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var chains, forwarded atomic.Int64
		sink := system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if _, starts := c.Message().(*actor.Started); starts {
				forwarded.Add(1)
			}
		}))
		counted := actor.PropsFromFunc(func(actor.Context) {}, actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
			chains.Add(1)
			return next
		}))
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(2, actor.WithFunc(func(c actor.Context) {
			if _, starts := c.Message().(*actor.Started); starts {
				c.Spawn(counted)
				c.Forward(sink) // Proto.Actor refuses that, unless the actor has a middleware
			}
		})))
		defer stop()
		if actorstest.Sleep(time.Second); chains.Load() != 1 || forwarded.Load() != 1 {
			t.Errorf("the middleware was made %d times, and the sink got Started %d times", chains.Load(), forwarded.Load())
		}
	})
}

// An invokerMailbox passes on the invoker that it gets.
type invokerMailbox struct {
	actor.Mailbox
	got chan actor.MessageInvoker
}

func (m invokerMailbox) RegisterHandlers(invoker actor.MessageInvoker, dispatcher actor.Dispatcher) {
	m.got <- invoker
	m.Mailbox.RegisterHandlers(invoker, dispatcher)
}

func TestAMailboxBelowAPoolGetsEverySideOfTheContext(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		got := make(chan actor.MessageInvoker, 1)
		mailbox := actor.WithMailbox(func() actor.Mailbox { return invokerMailbox{actor.Unbounded()(), got} })
		stop, _ := spawnWays()["supervised"](t, system, router.NewRandomPool(1, actor.WithFunc(lineage(&w, 1, func(actor.Context) {}, mailbox))))
		defer stop()
		invoker := <-got
		_, isContext := invoker.(actor.Context)
		if _, supervises := invoker.(actor.Supervisor); !isContext || !supervises {
			t.Errorf("the invoker is a %T", invoker)
		}
	})
}

// Three actors have the same Props, whose middleware lets two of them have a child.
func TestTheActorsBelowAPoolShareTheStateOfTheirSpawnMiddleware(t *testing.T) {
	quota := actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc {
		var spawns atomic.Int64
		return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			if spawns.Add(1) > 2 {
				return nil, actor.ErrNameExists
			}
			return next(system, id, props, parent)
		}
	})
	parentOf := func(child *actor.Props) actor.PropsOption {
		return actor.WithFunc(func(c actor.Context) {
			if _, starts := c.Message().(*actor.Started); starts {
				_, _ = c.SpawnNamed(child, "child")
			}
		})
	}
	for _, c := range []struct {
		way   string
		depth int
	}{{"supervised", 0}, {"supervised", 1}, {"supervised in a tree", 0}} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var youngest crew
			worker := []actor.PropsOption{parentOf(actor.PropsFromFunc(youngest.Receive)), quota}
			for range c.depth {
				worker = []actor.PropsOption{parentOf(actor.PropsFromFunc(nil, worker...))}
			}
			stop, _ := spawnWays()[c.way](t, system, router.NewRoundRobinPool(3, worker...))
			defer stop()
			if actorstest.Sleep(time.Second); youngest.living.Load() != 2 {
				t.Errorf("%v: %d were spawned", c, youngest.living.Load())
			}
		})
	}
}

// An urgent message overtakes others in a priority mailbox.
type urgent struct{ done func() }

func (urgent) GetPriority() int8 { return 7 }

// A droppingMailbox loses each pill. After a loss, actor.BoundedDropping spins, which keeps virtual time from passing.
type droppingMailbox struct{ actor.Mailbox }

func dropping() actor.Mailbox { return droppingMailbox{actor.Unbounded()()} }

func (m droppingMailbox) PostUserMessage(msg any) {
	if _, isPill := msg.(*actor.PoisonPill); !isPill {
		m.Mailbox.PostUserMessage(msg)
	}
}

func TestAPoisonedPoolLeavesLaterMessagesToTheMailboxOfItsWorker(t *testing.T) {
	for name, c := range map[string]struct {
		mailbox actor.MailboxProducer
		want    int64 // of ten messages behind the Poison
		ends    bool
	}{
		"plain": {actor.Unbounded(), 0, true}, "priority": {actor.UnboundedPriority(), 10, true}, "dropping": {dropping, 10, false},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			var done atomic.Int64
			stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, actor.WithMailbox(c.mailbox), actor.WithFunc(func(c actor.Context) {
				if job, is := c.Message().(urgent); is {
					job.done()
				}
				w.Receive(c)
			})))
			defer stop()
			pool := routerIn(system)
			ended := endOf(system, pool)
			system.Root.Send(pool, time.Second)
			actorstest.Sleep(time.Millisecond)
			system.Root.Poison(pool)
			for range 10 {
				system.Root.Send(pool, urgent{func() { done.Add(1) }})
			}
			actorstest.Sleep(time.Minute)
			if err := system.Root.RequestFuture(pool, 1, time.Second).Wait(); err != nil || done.Load() != c.want || (ended() > 0) != c.ends {
				t.Errorf("%s: %d later messages are handled, the pool has ended after %v, and a request has %v", name, done.Load(), ended(), err)
			}
		})
	}
}

// A second pill could push a job out of a dropping mailbox, or repeat what a middleware does before the end.
func TestAWorkerGetsOnePill(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		var pills atomic.Int64
		swallow := actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc {
			return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
				if _, isPill := envelope.Message.(*actor.PoisonPill); isPill {
					pills.Add(1)
					return
				}
				next(c, envelope)
			}
		})
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, w.slowly, swallow))
		defer stop()
		system.Root.Poison(routerIn(system))
		if actorstest.Sleep(time.Minute); pills.Load() != 1 {
			t.Errorf("it has got %d", pills.Load())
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
