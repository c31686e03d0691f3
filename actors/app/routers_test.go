//go:build !race

package app_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A crew counts the workers of a pool. They echo numbers, sleep for a duration, call functions, and panic at a text.
type crew struct{ living, handled atomic.Int64 }

// A fatal fails a worker as a panic at its start does, so its router gives up at once.
type fatal string

const lastStraw fatal = "a bad message"

func (w *crew) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *actor.Started:
		w.living.Add(1)
	case *actor.Stopped, *actor.Restarting:
		w.living.Add(-1)
	case int:
		w.handled.Add(1)
		c.Respond(msg)
	case string:
		panic(msg)
	case fatal:
		c.(actor.Supervisor).EscalateFailure(msg, &actor.Started{})
	case time.Duration:
		time.Sleep(msg)
	case func():
		msg()
	}
}

// slowly makes each step of a spawn take 10 ms.
func (w *crew) slowly(props *actor.Props) {
	props.Configure(actor.WithProducer(func() actor.Actor {
		time.Sleep(10 * time.Millisecond)
		return w
	}), actor.WithOnInit(func(actor.Context) { time.Sleep(10 * time.Millisecond) }))
}

// routerIn returns a new PID of the only router of a system.
func routerIn(system *actor.ActorSystem) *actor.PID {
	for _, id := range []string{"top/child", "top"} {
		if _, exists := system.ProcessRegistry.GetLocal(id + "/router"); exists {
			return system.NewLocalPID(id)
		}
	}
	return nil
}

func TestAPanicCostsAPoolOnlyThatMessage(t *testing.T) {
	for way, spawn := range spawnWays() {
		for name, mailbox := range map[string]actor.MailboxProducer{"default": nil, "wrapped": wrapped, "bounded": semaphore} {
			t.Run(way+", "+name, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var w crew
					warnings := countWarnings(system, "and restarts")
					stop, _ := spawn(t, system, router.NewRoundRobinPool(8, w.slowly, actor.WithMailbox(mailbox)))
					defer stop()
					actorstest.Sleep(time.Second)
					pool := routerIn(system)
					workers, ended := routeesOf(t, system, pool), endOf(system, pool)
					system.Root.Send(pool, &router.BroadcastMessage{Message: time.Second})
					actorstest.Sleep(time.Millisecond)
					for n := range 100 {
						if n%25 == 0 {
							system.Root.Send(pool, "a bad message")
						}
						system.Root.Send(pool, n)
					}
					actorstest.Sleep(time.Minute)
					if now := routeesOf(t, system, pool); w.handled.Load() != 100 || ended() != 0 || !slices.Equal(now, workers) {
						t.Errorf("%d of 100 messages are handled by %v, and the pool has ended after %v", w.handled.Load(), now, ended())
					}
					if way != "child in a tree" && warnings.Load() != 4 {
						t.Errorf("%d of 4 panics are logged", warnings.Load())
					}
				})
			})
		}
	}
}

func TestAPoolEndsWhenItsRouterGivesUp(t *testing.T) {
	const tolerated = 10 // panics of one worker in 10 s
	for way, spawn := range spawnWays() {
		if way == "child in a tree" { // as in Proto.Actor, that router drops the worker
			continue
		}
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			stop, _ := spawn(t, system, router.NewRoundRobinPool(2, new(crew).slowly))
			defer stop()
			actorstest.Sleep(time.Second)
			pool := routerIn(system)
			worker := routeesOf(t, system, pool)[0]
			for range 3 * tolerated {
				system.Root.Send(worker, "a rare message")
				actorstest.Sleep(2 * time.Second)
			}
			actorstest.Sleep(time.Minute)
			time.AfterFunc(time.Millisecond, func() {
				for range tolerated + 1 {
					system.Root.Send(worker, "a bad message")
				}
			})
			within, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if reason, err := process.AwaitEnd(within, system, pool, nil); !strings.HasSuffix(fmt.Sprint(reason), "a bad message") {
				t.Errorf("%s: the pool has ended with %v, %v", way, reason, err)
			}
			actorstest.Sleep(time.Second)
		})
	}
}

func TestAPIDThatMeetsTheSpawnOfAPoolWorks(t *testing.T) {
	request := func(msg any) func(*actor.ActorSystem, *actor.PID) error {
		return func(s *actor.ActorSystem, pid *actor.PID) error {
			return s.Root.RequestFuture(pid, msg, time.Second).Wait()
		}
	}
	uses := map[string]struct {
		use  func(*actor.ActorSystem, *actor.PID) error
		want error // nil if the use ends the pool
	}{
		"request":    {request(1), actor.ErrDeadLetter},
		"management": {request(&router.GetRoutees{}), actor.ErrDeadLetter},
		"call": {func(s *actor.ActorSystem, pid *actor.PID) error {
			_, err := process.Call[any](context.Background(), s, pid, 1)
			return err
		}, process.ErrNoProc},
		"stop":   {func(s *actor.ActorSystem, pid *actor.PID) error { return s.Root.StopFuture(pid).Wait() }, nil},
		"poison": {func(s *actor.ActorSystem, pid *actor.PID) error { return s.Root.PoisonFuture(pid).Wait() }, nil},
	}
	for way, spawn := range spawnWays() {
		for name, c := range uses {
			for _, after := range []time.Duration{5 * time.Millisecond, 15 * time.Millisecond, 25 * time.Millisecond} {
				t.Run(fmt.Sprint(way, ", ", name, ", ", after), func(t *testing.T) {
					actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
						var w crew
						var pid *actor.PID
						var early sync.WaitGroup
						early.Go(func() {
							time.Sleep(after)
							pid = routerIn(system)
							if err := c.use(system, pid); !errors.Is(err, c.want) {
								t.Errorf("the early use: %v", err)
							}
						})
						if stop, err := spawn(t, system, router.NewRoundRobinPool(2, w.slowly)); err == nil {
							defer stop()
						}
						early.Wait()
						actorstest.Sleep(time.Second)
						err := request(1)(system, pid)
						serves := err == nil && w.living.Load() == 2
						isGone := errors.Is(err, actor.ErrDeadLetter) && w.living.Load() == 0 && routerIn(system) == nil
						if serves != (c.want != nil) || serves == isGone {
							t.Errorf("afterwards %d workers live, and a request has %v", w.living.Load(), err)
						}
					})
				})
			}
		}
	}
}

func TestSupervisedActorsOutlastRandomMessagesDuringTheirSpawns(t *testing.T) {
	for seed := range uint64(200) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				disturbSpawns(t, system, rand.New(rand.NewPCG(seed, 0)))
			})
		})
	}
}

func disturbSpawns(t *testing.T, system *actor.ActorSystem, r *rand.Rand) {
	var w crew
	size, props := 1+r.IntN(3), actor.PropsFromFunc(nil)
	if size > 1 {
		props = router.NewRoundRobinPool(size)
	}
	props.Configure(w.slowly, []actor.PropsOption{actor.WithMailbox(nil), actor.WithMailbox(wrapped), process.WithMailbox(actor.Unbounded())}[r.IntN(3)])
	top := supervisor.Props(supervisor.Spec{MaxRestarts: 1000, Children: []supervisor.Child{{ID: "child", Props: props}}})
	stop, err := spawnWays()[[]string{"StartWait", "top of a tree"}[r.IntN(2)]](t, system, top)
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	var pids []*actor.PID
	var requests, ends []interface{ Wait() error }
	for range 40 {
		actorstest.Sleep(time.Duration(r.IntN(20))*time.Millisecond + time.Microsecond)
		pids = append(pids, system.NewLocalPID("top/child"))
		switch pid := pids[r.IntN(len(pids))]; r.IntN(8) {
		case 0:
			system.Root.Send(pid, []any{"a bad message", lastStraw}[r.IntN(2)])
		case 1:
			ends = append(ends, system.Root.StopFuture(pid))
		case 2:
			ends = append(ends, system.Root.PoisonFuture(pid))
		default:
			requests = append(requests, system.Root.RequestFuture(pid, 1, time.Second))
		}
	}
	actorstest.Sleep(time.Second)
	for _, end := range ends {
		if err := end.Wait(); err != nil {
			t.Errorf("a stop: %v", err)
		}
	}
	for _, request := range requests {
		if request.Wait() == nil {
			w.handled.Add(-1)
		}
	}
	if w.handled.Load() != 0 || w.living.Load() != int64(size) {
		t.Errorf("%d more requests were handled than answered, and %d of %d actors live", w.handled.Load(), w.living.Load(), size)
	}
	for i, pid := range pids {
		if err := system.Root.RequestFuture(pid, 1, time.Second).Wait(); err != nil {
			t.Errorf("PID %d: %v", i, err)
		}
	}
}

func TestTheWorkersOfAPoolHaveTheirUsualSystemAndNames(t *testing.T) {
	for way, spawn := range spawnWays() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			seen := make(chan actor.Context, 1)
			stop, err := spawn(t, system, router.NewRandomPool(1, new(crew).slowly, actor.WithOnInit(func(c actor.Context) { seen <- c })))
			if err != nil {
				t.Fatal(err)
			}
			defer stop()
			actorstest.Sleep(time.Second)
			if c := <-seen; c.ActorSystem() != system || !strings.HasPrefix(c.Self().GetId(), routerIn(system).GetId()+"/router/$") {
				t.Errorf("%s: the worker is %v in %p, and the system is %p", way, c.Self(), c.ActorSystem(), system)
			}
		})
	}
}

func TestAPoolWhoseNameIsTakenIsNotSpawned(t *testing.T) {
	for taken, other := range map[string]string{"top": "top/router", "top/router": "top"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			holder, _ := system.Root.SpawnNamed(actor.PropsFromFunc(w.Receive), taken)
			defer system.Root.Stop(holder)
			_, err := process.StartWait(t.Context(), system.Root, router.NewRandomPool(2, w.slowly), "top")
			actorstest.Sleep(time.Second)
			if _, isLeft := system.ProcessRegistry.GetLocal(other); !errors.Is(err, actor.ErrNameExists) || isLeft || w.living.Load() != 1 {
				t.Errorf("beside %s: %v; %d actors live; %s exists: %v", taken, err, w.living.Load(), other, isLeft)
			}
		})
	}
}

func TestAPoolEndsOnlyIfNoWorkerOutlastsItsSpawn(t *testing.T) {
	for quitters, isServed := range map[int]bool{1: true, 2: false} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			left := quitters
			quit := actor.WithOnInit(func(c actor.Context) {
				if left--; left >= 0 {
					c.Stop(c.Self())
				}
			})
			pool := router.NewRandomPool(2, new(crew).slowly, quit, actor.WithDispatcher(actor.NewSynchronizedDispatcher(1)))
			if _, err := process.StartWait(t.Context(), system.Root, pool, "top"); (err == nil) != isServed {
				t.Errorf("%d of 2 workers have ended: %v", quitters, err)
			}
			system.Root.Stop(system.NewLocalPID("top"))
		})
	}
}

func TestARouterInPlaceOfAnActorStartsAndEndsWithItsParent(t *testing.T) {
	var w crew
	pool := router.NewRandomPool(2, w.slowly)
	replace := func(next actor.SpawnFunc) actor.SpawnFunc {
		return func(s *actor.ActorSystem, id string, _ *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			return next(s, id, pool, parent)
		}
	}
	byParent := func(_ *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		return parent.SpawnNamed(props, path.Base(id))
	}
	for way, spawn := range spawnWays() {
		for kind, props := range map[string]*actor.Props{
			"spawn function":   actor.PropsFromFunc(nil, actor.WithSpawnFunc(replace(byParent))),
			"spawn middleware": supervisorAbove(actor.PropsFromFunc(nil)).Configure(actor.WithSpawnMiddleware(replace)),
		} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				stop, err := spawn(t, system, props)
				if err != nil {
					t.Fatalf("%s, %s: %v", way, kind, err)
				}
				actorstest.Sleep(time.Minute)
				before := w.living.Load()
				stop()
				actorstest.Sleep(time.Second)
				if before != 2 || w.living.Load() != 0 {
					t.Errorf("%s, %s: %d workers before the stop, and %d after it", way, kind, before, w.living.Load())
				}
			})
		}
	}
}

// In Proto.Actor a router outlives its parent, so many parents stop their routers themselves.
func TestAKeptPIDOutlastsAParentThatStopsItsPoolItself(t *testing.T) {
	for name, end := range map[string]func(actor.Context, *actor.PID){"stop": actor.Context.Stop, "poison": actor.Context.Poison} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			parent := actor.PropsFromFunc(func(c actor.Context) {
				switch c.Message().(type) {
				case *actor.Started:
					_, _ = c.SpawnNamed(router.NewRoundRobinPool(2, w.slowly), "pool")
				case *actor.Stopping:
					end(c, system.NewLocalPID("top/pool"))
				}
			})
			kept := system.NewLocalPID("top/pool")
			expect := func(want error) {
				t.Helper()
				actorstest.Sleep(time.Second)
				if err := system.Root.RequestFuture(kept, 1, time.Second).Wait(); !errors.Is(err, want) {
					t.Errorf("%s: a request has %v, want %v", name, err, want)
				}
			}
			stop, _ := startTree(system, "g/a", "top", parent)
			expect(nil)
			stop()
			expect(actor.ErrDeadLetter)
			stop, _ = startTree(system, "g/a", "top", parent)
			defer stop()
			expect(nil)
			if _, err := system.Root.StopFuture(kept).Result(); err != nil || w.living.Load() != 0 {
				t.Errorf("%s: %d workers live after a stop by the kept PID: %v", name, w.living.Load(), err)
			}
		})
	}
}

func TestAPlainParentsPoolWithoutWorkersRefusesCalls(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		stop, _ := spawnWays()["child in a tree"](t, system, router.NewRoundRobinPool(0, new(crew).slowly))
		defer stop()
		if _, err := process.Call[any](t.Context(), system, routerIn(system), 1); !errors.Is(err, process.ErrNoProc) {
			t.Error(err)
		}
	})
}

func TestATouchWaitsForTheLastWorkerOfAPool(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		go func() { _, _ = process.StartWait(t.Context(), system.Root, router.NewRandomPool(3, w.slowly), "top") }()
		time.Sleep(time.Millisecond)
		if err := process.Touch(t.Context(), system, routerIn(system)); err != nil || w.living.Load() != 3 {
			t.Errorf("%d workers live: %v", w.living.Load(), err)
		}
		actorstest.Sleep(time.Second)
		system.Root.Stop(routerIn(system))
	})
}

func TestALateRestartRevivesNoPool(t *testing.T) {
	for way, spawn := range spawnWays() {
		for _, endsWithParent := range []bool{true, false} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				stop, _ := spawn(t, system, router.NewRandomPool(2, w.slowly))
				actorstest.Sleep(time.Second)
				pid := routerIn(system)
				proc, _ := system.ProcessRegistry.Get(pid)
				if endsWithParent {
					stop()
				} else {
					defer stop()
					system.Root.Stop(pid)
				}
				actorstest.Sleep(time.Second)
				before := w.living.Load() // a supervisor has spawned another pool
				proc.SendSystemMessage(pid, &actor.Restart{})
				actorstest.Sleep(time.Second)
				if after := w.living.Load(); after != before || (endsWithParent && after != 0) {
					t.Errorf("%s: %d workers live before the restart, and %d after it", way, before, after)
				}
			})
		}
	}
}

func TestAParentGetsItsPoolBackThoughAStopMeetsItsRestart(t *testing.T) {
	for name, end := range map[string]func(*actor.RootContext, *actor.PID){"stop": (*actor.RootContext).Stop, "poison": (*actor.RootContext).Poison} {
		for _, after := range []time.Duration{100 * time.Millisecond, 300 * time.Millisecond} { // before and after the panic
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				stop, _ := startTree(system, "g/a", "top", plainAbove(actor.PropsFromFunc(func(c actor.Context) {
					switch msg := c.Message().(type) {
					case *actor.Started:
						if _, err := c.SpawnNamed(router.NewRoundRobinPool(2, w.slowly), "pool"); err != nil {
							t.Errorf("%s after %v: %v", name, after, err)
						}
					case string:
						time.Sleep(200 * time.Millisecond)
						panic(msg)
					}
				})))
				defer stop()
				actorstest.Sleep(time.Second)
				pool := system.NewLocalPID("top/child/pool")
				system.Root.Send(pool, time.Second)
				system.Root.Send(system.NewLocalPID("top/child"), "restart")
				time.Sleep(after)
				end(system.Root, pool)
				actorstest.Sleep(time.Minute)
				if err := system.Root.RequestFuture(pool, 1, time.Second).Wait(); err != nil || w.living.Load() != 2 {
					t.Errorf("%s after %v: %d workers live, and a request has %v", name, after, w.living.Load(), err)
				}
			})
		}
	}
}

func TestAFailedPoolWaitsForABusyWorkerAndSaysSo(t *testing.T) {
	const job = 10 * time.Minute
	for _, way := range []string{"supervised", "supervised in a tree"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			var log strings.Builder
			*system.Logger() = *slog.New(slog.NewTextHandler(&log, nil))
			stop, _ := spawnWays()[way](t, system, router.NewRoundRobinPool(2, w.slowly))
			defer stop()
			pool := routerIn(system)
			expect := func(after time.Duration, want error, living int64) {
				t.Helper()
				actorstest.Sleep(after)
				if err := system.Root.RequestFuture(pool, 1, time.Second).Wait(); !errors.Is(err, want) || w.living.Load() != living {
					t.Errorf("%s: %d workers live, and a request has %v", way, w.living.Load(), err)
				}
			}
			system.Root.Send(pool, job)
			actorstest.Sleep(time.Millisecond)
			system.Root.Send(pool, lastStraw)
			expect(job-time.Second, actor.ErrDeadLetter, 1)
			if !regexp.MustCompile("WARN.*still busy.*top/child.*a bad message").MatchString(log.String()) {
				t.Errorf("%s: the log has %s", way, &log)
			}
			expect(2*time.Second, nil, 2)
		})
	}
}

func TestAWorkerRestartsThoughABroadcastWaitsAtItsFullMailbox(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(1, w.slowly, actor.WithMailbox(semaphore)))
		defer stop()
		pool := routerIn(system)
		system.Root.Send(pool, func() {
			time.Sleep(time.Second)
			panic("a bad message")
		})
		for n := range 10 {
			system.Root.Send(pool, &router.BroadcastMessage{Message: n})
		}
		actorstest.Sleep(2 * time.Second)
		if err := system.Root.RequestFuture(pool, 1, time.Second).Wait(); err != nil {
			t.Error(err)
		}
	})
}

func TestATreeThatHangsInAPoolsProducerEndsWhenThatReturns(t *testing.T) {
	for name, above := range map[string]func(*actor.Props) *actor.Props{"plain": plainAbove, "supervisor": supervisorAbove} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			var hasHung atomic.Bool
			top := plainAbove(above(router.NewRoundRobinPool(2, actor.WithProducer(func() actor.Actor {
				if !hasHung.Swap(true) {
					time.Sleep(10 * time.Minute)
				}
				return &w
			}))))
			stop, _ := startTree(system, "g/a", "top", top)
			actorstest.Sleep(time.Second)
			stop()
			actorstest.Sleep(time.Minute)
			during := len(hangs.Trees(system))
			stop, _ = startTreeUnder(2, system, "g/a", "top", top)
			defer stop()
			actorstest.Sleep(10 * time.Minute)
			if after := hangs.Trees(system); during != 1 || len(after) != 0 {
				t.Errorf("%s: %d trees hang with the producer, and after it %v", name, during, after)
			}
		})
	}
}
