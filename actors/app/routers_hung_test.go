//go:build !race

package app_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

const longJob = 10 * time.Minute

func routeesOf(t *testing.T, system *actor.ActorSystem, pool *actor.PID) []*actor.PID {
	t.Helper()
	answer, err := system.Root.RequestFuture(pool, &router.GetRoutees{}, time.Second).Result()
	if err != nil {
		t.Fatalf("%s has no routees: %v", pool.GetId(), err)
	}
	return answer.(*router.Routees).PIDs
}

// hangAndFill keeps an actor busy, with four messages in its mailbox.
func hangAndFill(system *actor.ActorSystem, pid *actor.PID) {
	system.Root.Send(pid, longJob)
	actorstest.Sleep(time.Millisecond)
	for n := range 4 {
		system.Root.Send(pid, n)
	}
}

// headBlockers are all messages at which a router's head sends, here to an actor with a full mailbox.
func headBlockers() map[string]func(root *actor.RootContext, pool, full *actor.PID) {
	return map[string]func(root *actor.RootContext, pool, full *actor.PID){
		"broadcast": func(root *actor.RootContext, pool, _ *actor.PID) {
			root.Send(pool, &router.BroadcastMessage{Message: 1})
		},
		"removal": func(root *actor.RootContext, pool, full *actor.PID) { root.Send(pool, &router.RemoveRoutee{PID: full}) },
		"answer": func(root *actor.RootContext, pool, full *actor.PID) {
			root.RequestWithCustomSender(pool, &router.GetRoutees{}, full)
		},
	}
}

func TestAFailedPoolRestartsThoughItsHeadWaitsAtAFullMailbox(t *testing.T) {
	for _, way := range []string{"supervised", "supervised in a tree"} {
		for name, block := range headBlockers() {
			for isWorker, wait := range map[bool]time.Duration{true: longJob, false: 10 * time.Second} {
				t.Run(fmt.Sprint(way, ", ", name, ", at a worker: ", isWorker), func(t *testing.T) {
					actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
						var w, stranger crew
						stop, _ := spawnWays()[way](t, system, router.NewRoundRobinPool(3, w.slowly, actor.WithMailbox(semaphore)))
						defer stop()
						pool := routerIn(system)
						workers := routeesOf(t, system, pool)
						full := workers[0]
						if !isWorker {
							full = system.Root.Spawn(actor.PropsFromFunc(stranger.Receive, actor.WithMailbox(semaphore)))
							system.Root.Send(pool, &router.AddRoutee{PID: full})
						}
						hangAndFill(system, full)
						block(system.Root, pool, full)
						actorstest.Sleep(time.Second)
						system.Root.Send(workers[1], lastStraw)
						actorstest.Sleep(wait)
						next := routeesOf(t, system, pool)
						if len(next) != 3 || w.living.Load() != 3 {
							t.Errorf("the next pool has %d workers, and %d live", len(next), w.living.Load())
						}
						actorstest.Sleep(longJob)
						if last := routeesOf(t, system, pool); !slices.Equal(last, next) || w.living.Load() != 3 {
							t.Errorf("after the job the workers are %v, want %v, and %d live", last, next, w.living.Load())
						}
					})
				})
			}
		}
	}
}

func TestAnAbandonedTreeFreesAPoolWhoseHeadWaitsAtAFullMailbox(t *testing.T) {
	alone := func(pool *actor.Props) *actor.Props { return pool }
	for name, above := range map[string]func(*actor.Props) *actor.Props{"top": alone, "plain": plainAbove, "supervisor": supervisorAbove} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var w crew
				top := above(router.NewRoundRobinPool(2, w.slowly, actor.WithMailbox(semaphore)))
				stop, _ := startTree(system, "g/a", "top", top)
				actorstest.Sleep(time.Second)
				pool := routerIn(system)
				hangAndFill(system, routeesOf(t, system, pool)[0])
				system.Root.Send(pool, &router.BroadcastMessage{Message: 1})
				actorstest.Sleep(time.Second)
				stop()
				actorstest.Sleep(time.Minute)
				stop, err := startTreeUnder(2, system, "g/a", "top", top)
				if err != nil {
					t.Fatal(err)
				}
				defer stop()
				for _, living := range []int64{3, 2} {
					actorstest.Sleep(time.Second)
					if n := len(routeesOf(t, system, system.NewLocalPID(pool.GetId()))); n != 2 || w.living.Load() != living {
						t.Errorf("the next tree's pool has %d workers, and %d live, want %d", n, w.living.Load(), living)
					}
					actorstest.Sleep(longJob)
				}
			})
		})
	}
}

func TestBroadcastsWaitInOrderAtAFullMailbox(t *testing.T) {
	for way, spawn := range spawnWays() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var mu sync.Mutex
			var got, want []int
			slow := func(c actor.Context) {
				if n, isNumber := c.Message().(int); isNumber {
					time.Sleep(time.Second)
					mu.Lock()
					defer mu.Unlock()
					got = append(got, n)
				}
			}
			stop, _ := spawn(t, system, router.NewRoundRobinPool(1, actor.WithFunc(slow), actor.WithMailbox(semaphore)))
			defer stop()
			actorstest.Sleep(time.Second)
			for n := range 20 {
				system.Root.Send(routerIn(system), &router.BroadcastMessage{Message: n})
				want = append(want, n)
			}
			_, err := system.Root.RequestFuture(routerIn(system), &router.GetRoutees{}, 10*time.Second).Result()
			actorstest.Sleep(time.Minute)
			if err == nil || !slices.Equal(got, want) {
				t.Errorf("%s: the worker got %v, and a question behind the broadcasts has %v", way, got, err)
			}
		})
	}
}

// A slowProcess takes its time for each post, and counts them.
type slowProcess struct {
	takes time.Duration
	posts atomic.Int64
}

func (p *slowProcess) SendUserMessage(*actor.PID, any) {
	time.Sleep(p.takes)
	p.posts.Add(1)
}

func (*slowProcess) SendSystemMessage(*actor.PID, any) {}
func (*slowProcess) Stop(*actor.PID)                   {}

func TestARouterEndsAfterItsBroadcasts(t *testing.T) {
	const quick = 10 * time.Millisecond
	stop := func(root *actor.RootContext, pid *actor.PID) error { return root.StopFuture(pid).Wait() }
	poison := func(root *actor.RootContext, pid *actor.PID) error { return root.PoisonFuture(pid).Wait() }
	for way, spawn := range spawnWays() {
		for name, c := range map[string]struct {
			end   func(*actor.RootContext, *actor.PID) error
			takes []time.Duration // at each routee
			want  []int64         // how many broadcasts each has at the router's end
		}{
			"a Stop waits for a slow routee":  {stop, []time.Duration{8 * time.Second, quick}, []int64{1, 1}},
			"a Stop passes over hung routees": {stop, []time.Duration{longJob, quick, longJob, quick}, []int64{0, 1, 0, 1}},
			"a Poison comes after all":        {poison, []time.Duration{time.Second, quick}, []int64{3, 3}},
		} {
			for kind, props := range map[string]*actor.Props{
				"pool":  router.NewRandomPool(1, actor.WithFunc(func(actor.Context) {})),
				"group": router.NewRandomGroup(),
			} {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					stop, _ := spawn(t, system, props)
					defer stop()
					actorstest.Sleep(time.Second)
					pool := routerIn(system)
					var routees []*slowProcess
					for i, takes := range c.takes {
						routees = append(routees, &slowProcess{takes: takes})
						pid, _ := system.ProcessRegistry.Add(routees[i], fmt.Sprint("routee", i))
						system.Root.Send(pool, &router.AddRoutee{PID: pid})
					}
					for n := range slices.Max(c.want) {
						system.Root.Send(pool, &router.BroadcastMessage{Message: n})
					}
					actorstest.Sleep(time.Millisecond)
					err := c.end(system.Root, pool)
					var got []int64
					for _, r := range routees {
						got = append(got, r.posts.Load())
					}
					if err != nil || !slices.Equal(got, c.want) {
						t.Errorf("%s, %s, %s: the routees have %v broadcasts, want %v: %v", way, kind, name, got, c.want, err)
					}
					actorstest.Sleep(longJob)
				})
			}
		}
	}
}

// The head of a pool handles messages until its workers have ended.
func TestAnOverdueHeadBeginsNoBroadcast(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["StartWait"](t, system, router.NewRoundRobinPool(1, w.slowly, actor.WithMailbox(semaphore)))
		pool, routee := routerIn(system), &slowProcess{}
		hangAndFill(system, pool)
		pid, _ := system.ProcessRegistry.Add(routee, "routee")
		system.Root.Send(pool, &router.AddRoutee{PID: pid})
		for n := range 3 {
			system.Root.Send(pool, &router.BroadcastMessage{Message: n})
		}
		var dead atomic.Int64
		system.EventStream.Subscribe(func(event any) {
			if letter, is := event.(*actor.DeadLetterEvent); is {
				if _, is := letter.Message.(*router.BroadcastMessage); is {
					dead.Add(1)
				}
			}
		})
		actorstest.Sleep(time.Millisecond)
		stop()
		actorstest.Sleep(longJob)
		if n := routee.posts.Load(); n != 1 || dead.Load() != 2 {
			t.Errorf("the routee has %d broadcasts, and %d are dead letters, want 1 and 2", n, dead.Load())
		}
	})
}

// A reader notes the numbers that it gets.
type reader struct {
	mu  sync.Mutex
	got []int
}

func (r *reader) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case time.Duration:
		time.Sleep(msg)
	case int:
		r.mu.Lock()
		defer r.mu.Unlock()
		r.got = append(r.got, msg)
	}
}

func (r *reader) has(want []int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Equal(r.got, want)
}

func TestAPoisonedRouterOutlastsAHungRouteeAndLosesNoBroadcast(t *testing.T) {
	for _, way := range []string{"supervised", "supervised in a tree"} {
		for _, kind := range []string{"group", "pool"} {
			t.Run(way+", "+kind, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var hung, quick, worker reader
					props := router.NewRandomGroup()
					if kind == "pool" {
						props = router.NewRandomPool(1, actor.WithFunc(worker.Receive))
					}
					stop, _ := spawnWays()[way](t, system, props)
					defer stop()
					pool, full := routerIn(system), system.Root.Spawn(actor.PropsFromFunc(hung.Receive, actor.WithMailbox(semaphore)))
					hangAndFill(system, full)
					system.Root.Send(pool, &router.AddRoutee{PID: full})
					system.Root.Send(pool, &router.AddRoutee{PID: system.Root.Spawn(actor.PropsFromFunc(quick.Receive))})
					var want []int
					for n := range 100 {
						system.Root.Send(pool, &router.BroadcastMessage{Message: n})
						want = append(want, n)
					}
					ended := endOf(system, pool)
					system.Root.Poison(pool)
					actorstest.Sleep(10 * time.Second)
					if routeesOf(t, system, pool); ended() == 0 || !quick.has(want) || worker.has(want) != (kind == "pool") {
						t.Errorf("it has ended after %v; a routee has %v, and the worker %v", ended(), quick.got, worker.got)
					}
					if actorstest.Sleep(longJob); !hung.has(append([]int{0, 1, 2, 3}, want...)) {
						t.Errorf("the routee that hung has %v", hung.got)
					}
				})
			})
		}
	}
}

func TestAStopDoesNotPutOffTheEndOfAPoisonedRouter(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		full := system.Root.Spawn(actor.PropsFromFunc(new(reader).Receive, actor.WithMailbox(semaphore)))
		stop, _ := spawnWays()["supervised"](t, system, router.NewRandomGroup(full))
		defer stop()
		group := routerIn(system)
		hangAndFill(system, full)
		system.Root.Send(group, &router.BroadcastMessage{Message: 4})
		ended := endOf(system, group)
		system.Root.Poison(group)
		actorstest.Sleep(8 * time.Second)
		system.Root.Stop(group)
		if actorstest.Sleep(longJob); ended() == 0 || ended() >= 10*time.Second {
			t.Errorf("it has ended after %v", ended())
		}
	})
}

func TestARouterIsListedWhileItIsSlowToStop(t *testing.T) {
	fail := func(root *actor.RootContext, pool *actor.PID) { root.Send(pool, lastStraw) }
	for name, c := range map[string]struct {
		end   func(*actor.RootContext, *actor.PID)
		why   string
		after func(system *actor.ActorSystem, stop func())
	}{
		"until it ends":          {(*actor.RootContext).Poison, "", func(*actor.ActorSystem, func()) { time.Sleep(longJob) }},
		"after a broadcast pill": {broadcastPill, "", func(*actor.ActorSystem, func()) { time.Sleep(longJob) }},
		"until its tree stops":   {(*actor.RootContext).Stop, "", func(_ *actor.ActorSystem, stop func()) { go stop() }},
		"until it is abandoned": {fail, " after a worker's failure", func(system *actor.ActorSystem, _ func()) {
			_ = supervisor.TerminateChild(context.Background(), system, system.NewLocalPID("top"), "child")
			time.Sleep(10 * time.Second)
		}},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			stop, _ := spawnWays()["supervised in a tree"](t, system, router.NewRoundRobinPool(2, w.slowly))
			stop = sync.OnceFunc(stop)
			system.Root.Send(routerIn(system), longJob)
			actorstest.Sleep(time.Second)
			c.end(system.Root, routerIn(system))
			actorstest.Sleep(9 * time.Second)
			early := hangs.SlowActors(system)
			actorstest.Sleep(2 * time.Second)
			slow := hangs.SlowActors(system)
			if len(early) != 0 || len(slow) != 1 || slow[0].Instance != "news/reader" || slow[0].Why != "router top/child is slow to stop"+c.why {
				t.Errorf("%s: after 9 s there are %v, and after 11 s %v", name, early, slow)
			}
			c.after(system, stop)
			if actorstest.Sleep(time.Second); len(hangs.SlowActors(system)) != 0 {
				t.Errorf("%s: it is still listed", name)
			}
			actorstest.Sleep(longJob)
			stop()
		})
	}
}

func broadcastPill(root *actor.RootContext, pool *actor.PID) {
	root.Send(pool, &router.BroadcastMessage{Message: &actor.PoisonPill{}})
}

func TestAGroupRouterIsNotListedAfterABroadcastPill(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinGroup(system.Root.Spawn(actor.PropsFromFunc(w.Receive))))
		defer stop()
		broadcastPill(system.Root, routerIn(system))
		if actorstest.Sleep(time.Minute); len(hangs.SlowActors(system)) != 0 {
			t.Errorf("there are %v", hangs.SlowActors(system))
		}
	})
}

func TestARouterThatWasAbandonedInTimeIsNotListed(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["supervised in a tree"](t, system, router.NewRoundRobinPool(1, w.slowly))
		defer stop()
		system.Root.Send(routerIn(system), longJob)
		actorstest.Sleep(time.Second)
		_ = supervisor.TerminateChild(t.Context(), system, system.NewLocalPID("top"), "child") // the call may end before the child
		if actorstest.Sleep(time.Minute); len(hangs.SlowActors(system)) != 0 {
			t.Errorf("there are %v", hangs.SlowActors(system))
		}
		actorstest.Sleep(longJob)
	})
}

func TestTheStopOfATreeWaitsForNoBacklogOfBroadcasts(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := startTree(system, "g/a", "top", router.NewRandomPool(1, w.slowly))
		routee, _ := system.ProcessRegistry.Add(&slowProcess{takes: 300 * time.Millisecond}, "routee")
		system.Root.Send(routerIn(system), &router.AddRoutee{PID: routee})
		for n := range 100 {
			system.Root.Send(routerIn(system), &router.BroadcastMessage{Message: n})
		}
		actorstest.Sleep(time.Millisecond)
		began := time.Now()
		if stop(); time.Since(began) > time.Second {
			t.Errorf("the stop has taken %v", time.Since(began))
		}
		actorstest.Sleep(time.Second)
	})
}

func TestOnlyItsSupervisorAbandonsAStoppedPool(t *testing.T) {
	for name, c := range map[string]struct {
		stop func(*actor.ActorSystem)
		want string
	}{
		"by a stranger": {func(s *actor.ActorSystem) { s.Root.Stop(routerIn(s)) }, "started"},
		"by its supervisor": {func(s *actor.ActorSystem) {
			go supervisor.TerminateChild(context.Background(), s, s.NewLocalPID("top"), "child") //nolint:errcheck // the call ends before the child
		}, "started abandoned"},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			var notices []string
			child := supervisor.Child{ID: "child", Props: router.NewRoundRobinPool(2, w.slowly), Shutdown: time.Minute}
			report := func(n supervisor.Notice) { notices = append(notices, n.What.String()) }
			stop, _ := spawnWays()["StartWait"](t, system, supervisor.Props(supervisor.Spec{Children: []supervisor.Child{child}, Report: report}))
			defer stop()
			system.Root.Send(routerIn(system), longJob)
			actorstest.Sleep(time.Millisecond)
			c.stop(system)
			actorstest.Sleep(2 * time.Minute)
			if got := strings.Join(notices, " "); got != c.want {
				t.Errorf("%s: the supervisor has reported %q, want %q", name, got, c.want)
			}
			actorstest.Sleep(longJob)
		})
	}
}

// A panickyProcess panics in its senders, as a router without routees does.
type panickyProcess struct{ actor.Process }

func (panickyProcess) SendUserMessage(*actor.PID, any) { panic("no routees") }

func TestAPanicInABroadcastIsTheHeadsFailure(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		routee, _ := system.ProcessRegistry.Add(panickyProcess{system.DeadLetter}, "routee")
		var failure any
		note := actor.NewOneForOneStrategy(1, time.Hour, func(reason any) actor.Directive {
			failure = reason
			return actor.ResumeDirective
		})
		stop, _ := startTree(system, "g/a", "top", plainAbove(router.NewRandomGroup(routee)).Configure(actor.WithSupervisor(note)))
		defer stop()
		actorstest.Sleep(time.Second)
		system.Root.Send(routerIn(system), &router.BroadcastMessage{Message: 1})
		actorstest.Sleep(time.Second)
		if failure != "no routees" {
			t.Errorf("the parent heard of %v", failure)
		}
	})
}

func TestAPoisonDoesNotWaitAtAFailedPool(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(2, w.slowly, actor.WithMailbox(semaphore)))
		defer stop()
		pool := routerIn(system)
		workers := routeesOf(t, system, pool)
		hangAndFill(system, workers[0])
		system.Root.Send(workers[1], lastStraw)
		actorstest.Sleep(time.Second)
		began := time.Now()
		system.Root.Poison(pool)
		if took := time.Since(began); took > 0 {
			t.Errorf("the sender has waited for %v", took)
		}
		actorstest.Sleep(longJob)
	})
}
