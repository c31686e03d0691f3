//go:build !race

package appctrl_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/actor/middleware/propagator"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// TestEveryPropsStartsFailsAndStopsAsOne, at the top of an application and below each kind of parent.
func TestEveryPropsStartsFailsAndStopsAsOne(t *testing.T) {
	single := func(with actor.PropsOption) func(int, ...actor.PropsOption) *actor.Props {
		return func(_ int, opts ...actor.PropsOption) *actor.Props {
			return actor.PropsFromFunc(nil, with).Configure(opts...)
		}
	}
	places := maps.Clone(parents)
	places["top"] = nil
	for place, parent := range places {
		for name, c := range map[string]struct {
			size  int64
			props func(int, ...actor.PropsOption) *actor.Props
		}{
			"round robin":     {4, router.NewRoundRobinPool},
			"random":          {4, router.NewRandomPool},
			"broadcast":       {4, router.NewBroadcastPool},
			"consistent hash": {4, router.NewConsistentHashPool},
			"spawn function":  {1, single(actor.WithSpawnFunc(actor.DefaultSpawner))},
			"propagator":      {1, single(actor.WithSpawnMiddleware(propagator.New().WithItselfForwarded().SpawnMiddleware))},
			"synchronous":     {1, single(actor.WithDispatcher(actor.NewSynchronizedDispatcher(10)))},
			"guardian":        {1, single(actor.WithGuardian(actor.DefaultSupervisorStrategy()))},
		} {
			if name == "guardian" && parent != nil {
				continue // protoactor refuses a child with a guardian
			}
			t.Run(place+"/"+name, func(t *testing.T) {
				var w workers
				props := c.props(int(c.size), actor.WithFunc(w.Receive))
				if parent != nil {
					props = parent(app.TakesCalls(props))
				}
				onTree(t, props, func(t *testing.T, s *stage) {
					for epoch := uint64(2); epoch <= 3; epoch++ {
						w.started.Store(0)
						s.tell(s.active(epoch))
						s.answers(t, epoch)
						if err := s.target(epoch).Send(job("panic")); err != nil {
							t.Fatal(err)
						}
						time.Sleep(time.Second)
						s.answers(t, epoch)
						failed := int64(1)
						if name == "broadcast" {
							failed = c.size
						}
						if w.living.Load() != c.size || w.started.Load() != c.size+failed {
							t.Errorf("after a panic %d live, of %d started", w.living.Load(), w.started.Load())
						}
						s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: epoch})
						if n := w.living.Load(); n != 0 {
							t.Errorf("%d live after the stop:\n%s", n, s.reported())
						}
					}
				})
			})
		}
	}
}

// Eight workers have 40 calls waiting, of which one panics.
func TestAPanicInAPoolFailsOnlyItsOwnCall(t *testing.T) {
	pool := router.NewRoundRobinPool(8, actor.WithFunc(new(workers).Receive))
	for place, props := range map[string]*actor.Props{"top": pool, "supervised": supervised(app.TakesCalls(pool))} {
		onTree(t, props, func(t *testing.T, s *stage) {
			s.tell(s.active(2))
			for range 8 {
				_ = s.target(2).Send(time.Second)
			}
			var failures atomic.Int64
			var calls sync.WaitGroup
			for n := range 40 {
				time.Sleep(time.Millisecond)
				calls.Go(func() {
					request := map[bool]job{true: "panic", false: "epoch"}[n == 0]
					if _, err := active.Call[any](t.Context(), s.target(2), request); err != nil {
						failures.Add(1)
					}
				})
			}
			calls.Wait()
			if failures.Load() != 1 {
				t.Errorf("%s: %d calls have failed:\n%s", place, failures.Load(), s.reported())
			}
		})
	}
}

func TestAGroupRouterEndsAndLeavesItsRoutees(t *testing.T) {
	places := maps.Clone(parents)
	places["top"] = func(props *actor.Props) *actor.Props { return props }
	on(t, &play{}, func(t *testing.T, s *stage) {
		var w workers
		routee := s.system.Root.Spawn(w.props())
		for place, parent := range places {
			for i, group := range []func(...*actor.PID) *actor.Props{router.NewRoundRobinGroup, router.NewRandomGroup, router.NewBroadcastGroup, router.NewConsistentHashGroup} {
				_, stop, err := s.startTree(parent(group(routee)), app.Start{}, 0) // under the names of the one before
				if err == nil {
					_, err = stop()
				}
				if err != nil || w.living.Load() != 1 {
					t.Errorf("%s, group %d: %d routees live, %v", place, i, w.living.Load(), err)
				}
			}
		}
	})
}

func TestAPoolWhoseWorkerCannotStartFailsTheStart(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		for name, worker := range map[string]actor.PropsOption{
			"producer": actor.WithProducer(func() actor.Actor { panic("no database") }),
			"started": actor.WithFunc(func(ctx actor.Context) {
				if _, is := ctx.Message().(*actor.Started); is {
					time.Sleep(time.Second)
					panic("no database")
				}
			}),
		} {
			pool := router.NewRoundRobinPool(4, worker)
			for _, props := range []*actor.Props{pool, supervised(pool)} {
				if _, _, err := s.startTree(props, app.Start{}, 0); err == nil || !strings.Contains(err.Error(), "no database") {
					t.Errorf("%s: %v", name, err)
				}
			}
		}
	})
}

func TestThePanicOfAPoolsProducerIsThatOfItsPlainParent(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		pool := router.NewRoundRobinPool(4, actor.WithProducer(func() actor.Actor { panic("no database") }))
		for range 2 { // under the same names
			if _, _, err := s.startTree(plainParent(pool), app.Start{}, 0); err == nil || !strings.HasSuffix(err.Error(), "no database") {
				t.Error(err)
			}
		}
	})
}

func TestAGroupRouterCannotTakeCalls(t *testing.T) {
	defer func() {
		if text, _ := recover().(string); !strings.Contains(text, "group router") {
			t.Errorf("the panic: %q", text)
		}
	}()
	app.TakesCalls(router.NewRoundRobinGroup())
}

func TestAPoolGoesOnWhenItsWorkersAreStopped(t *testing.T) {
	for name, disturb := range map[string]func(root *actor.RootContext, pool *actor.PID){
		"poison": (*actor.RootContext).Poison,
		"broadcast poison": func(root *actor.RootContext, pool *actor.PID) {
			root.Send(pool, job("panic"))
			root.Send(pool, &router.BroadcastMessage{Message: &actor.PoisonPill{}})
		},
		"one worker": func(root *actor.RootContext, pool *actor.PID) {
			routees, _ := root.RequestFuture(pool, &router.GetRoutees{}, time.Second).Result()
			root.Stop(routees.(*router.Routees).PIDs[0])
		},
	} {
		t.Run(name, func(t *testing.T) {
			onTree(t, supervised(app.TakesCalls(router.NewRoundRobinPool(4, actor.WithFunc(new(workers).Receive)))), func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				disturb(s.system.Root, s.system.NewLocalPID("tree/0"))
				time.Sleep(time.Second)
				for range 4 {
					s.answers(t, 2)
				}
			})
		})
	}
}

func TestAPoolWithAWorkerThatHangsIsSucceeded(t *testing.T) {
	pool := router.NewRoundRobinPool(3, actor.WithFunc(doer))
	abandonAndSucceed(t, pool, blockForLong)
	for _, parent := range parents {
		abandonAndSucceed(t, parent(app.TakesCalls(pool)), blockForLong)
	}
}

func init() { broadcastPool, roundRobinPool = router.NewBroadcastPool, router.NewRoundRobinPool }

func TestAParentRestartsWhileAWorkerOfItsPoolIsBusy(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		defer s.mustStartTree(t, actor.PropsFromFunc(doer))()
		parent := actor.PropsFromFunc(func(ctx actor.Context) {
			if _, starts := ctx.Message().(*actor.Started); starts {
				_, _ = ctx.SpawnNamed(router.NewRoundRobinPool(2, actor.WithFunc(doer)), "pool")
			}
			doer(ctx)
		})
		do := func(id string, d deed) {
			s.system.Root.Send(s.system.NewLocalPID(id), d)
			time.Sleep(time.Second)
		}
		do("tree", func(ctx actor.Context) { _, _ = ctx.SpawnNamed(parent, "parent") })
		do("tree/parent/pool", blockForLong)
		do("tree/parent", func(actor.Context) { panic("once") })
		time.Sleep(6 * time.Minute)
		do("tree/parent", func(actor.Context) { s.see("restarted") })
		s.saw(t, "restarted")
	})
}

func TestAMessageToAPoolThatIsSpawnedAgainHarmsNoSender(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		var w workers
		pool := router.NewRoundRobinPool(2, actor.WithProducer(func() actor.Actor {
			time.Sleep(100 * time.Millisecond)
			return actor.ReceiveFunc(w.Receive)
		}))
		top, err := process.StartWait(t.Context(), s.system.Root, supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "pool", Props: pool}}}), "top")
		if err != nil {
			t.Fatal(err)
		}
		defer s.system.Root.Stop(top)
		pid := s.system.NewLocalPID("top/pool")
		s.system.Root.Stop(pid)
		time.Sleep(time.Millisecond)
		ended := make(chan struct{})
		go func() {
			_, _ = process.AwaitEnd(t.Context(), s.system, pid, nil)
			close(ended)
		}()
		for range 2 { // during the producer of each worker
			time.Sleep(70 * time.Millisecond)
			if err := s.system.Root.RequestFuture(s.system.NewLocalPID("top/pool"), 1, time.Second).Wait(); !errors.Is(err, actor.ErrDeadLetter) {
				t.Errorf("a future: %v", err)
			}
			if _, err := process.Call[any](t.Context(), s.system, pid, 1); !errors.Is(err, process.ErrNoProc) {
				t.Errorf("a call: %v", err)
			}
		}
		time.Sleep(time.Second)
		if w.started.Load() != 4 || w.living.Load() != 2 {
			t.Errorf("%d live, of %d started", w.living.Load(), w.started.Load())
		}
		s.system.Root.Stop(pid)
		select {
		case <-ended:
		case <-time.After(time.Second):
			t.Error("a monitor from before the first worker has not fired")
		}
		time.Sleep(time.Second)
	})
}

func TestAKeptPIDOfAPoolReachesTheNextTree(t *testing.T) {
	for place, parent := range parents {
		on(t, &play{}, func(t *testing.T, s *stage) {
			var kept atomic.Pointer[actor.PID]
			pool := router.NewRoundRobinPool(2, actor.WithFunc(func(c actor.Context) {
				kept.CompareAndSwap(nil, s.system.NewLocalPID(strings.TrimSuffix(c.Parent().GetId(), "/router")))
				if n, is := c.Message().(int); is {
					c.Respond(n)
				}
			}))
			ask := func() error { return s.system.Root.RequestFuture(kept.Load(), 1, time.Second).Wait() }
			for life := range 3 {
				_, stop, err := s.startTree(parent(pool), app.Start{}, 0)
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
				if err := ask(); err != nil {
					t.Errorf("%s, in tree %d: %v", place, life, err)
				}
				_, _ = stop()
				if err := ask(); !errors.Is(err, actor.ErrDeadLetter) {
					t.Errorf("%s, after tree %d: %v", place, life, err)
				}
			}
		})
	}
}

func TestAParentThatHangsLosesItsRouterToTheNextTree(t *testing.T) {
	for way, spawn := range map[string]func(actor.Context, *actor.Props, string) (*actor.PID, error){
		"SpawnNamed": actor.Context.SpawnNamed,
		"SpawnMonitor": func(ctx actor.Context, props *actor.Props, name string) (*actor.PID, error) {
			pid, _, err := process.SpawnMonitor(ctx, props, name)
			return pid, err
		},
	} {
		t.Run(way, func(t *testing.T) {
			var latest atomic.Pointer[actor.PID]
			parent := actor.PropsFromFunc(func(ctx actor.Context) {
				if _, starts := ctx.Message().(*actor.Started); starts {
					pid, err := spawn(ctx, router.NewRoundRobinPool(2, actor.WithFunc(doer)), "pool")
					if err != nil {
						t.Error(err)
					}
					latest.Store(pid)
				}
				doer(ctx)
			})
			onPair(t, app.Actor{Props: parent}, func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				former, kept := latest.Load(), s.system.NewLocalPID("tree/pool")
				ask := func() {
					epoch, err := s.system.Root.RequestFuture(kept, job("epoch"), time.Second).Result()
					s.see(fmt.Sprint(epoch, err))
				}
				ask()
				s.do(2, func(ctx actor.Context) {
					blockForLong(ctx)
					ctx.Send(former, deed(func(actor.Context) { s.see("a job of the former tree") }))
					ctx.Poison(former)
					ctx.Stop(former)
				})
				time.Sleep(time.Minute)
				s.tell(s.active(3))
				ask()
				time.Sleep(10 * time.Minute) // the parent wakes up, and ends
				ask()
				s.see(fmt.Sprint(hangs.Trees(s.system)))
				s.saw(t, "2 <nil>", "3 <nil>", "3 <nil>", "[]")
			})
		})
	}
}
