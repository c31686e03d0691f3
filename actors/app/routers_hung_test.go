//go:build !race

package app_test

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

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
			for isWorker, wait := range map[bool]time.Duration{true: 26 * time.Second, false: time.Second} {
				t.Run(fmt.Sprint(way, ", ", name, ", at a worker: ", isWorker), func(t *testing.T) {
					actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
						var w, stranger crew
						stop, _ := spawnWays()[way](t, system, router.NewRoundRobinPool(3, w.slowly, actor.WithMailbox(semaphore)))
						defer stop()
						pool := routerIn(system)
						workers := routeesOf(t, system, pool)
						full, hung := workers[0], int64(1)
						if !isWorker {
							full, hung = system.Root.Spawn(actor.PropsFromFunc(stranger.Receive, actor.WithMailbox(semaphore))), 0
							system.Root.Send(pool, &router.AddRoutee{PID: full})
						}
						hangAndFill(system, full)
						block(system.Root, pool, full)
						actorstest.Sleep(time.Second)
						system.Root.Send(workers[1], "a bad message")
						actorstest.Sleep(wait)
						next := routeesOf(t, system, pool)
						if len(next) != 3 || w.living.Load() != 3+hung {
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

// A slowProcess takes 10 ms for each post, and counts them.
type slowProcess struct {
	actor.Process
	posts *atomic.Int64
}

func (p slowProcess) SendUserMessage(*actor.PID, any) {
	time.Sleep(10 * time.Millisecond)
	p.posts.Add(1)
}

func (slowProcess) SendSystemMessage(*actor.PID, any) {}

func TestARouterEndsAfterTheBroadcastThatItHasBegun(t *testing.T) {
	for way, spawn := range spawnWays() {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var posts atomic.Int64
			first, _ := system.ProcessRegistry.Add(slowProcess{system.DeadLetter, &posts}, "first")
			second, _ := system.ProcessRegistry.Add(slowProcess{system.DeadLetter, &posts}, "second")
			stop, _ := spawn(t, system, router.NewRandomPool(1, actor.WithFunc(func(actor.Context) {})))
			defer stop()
			actorstest.Sleep(time.Second)
			pool := routerIn(system)
			for _, msg := range []any{&router.AddRoutee{PID: first}, &router.AddRoutee{PID: second}, &router.BroadcastMessage{Message: 1}} {
				system.Root.Send(pool, msg)
			}
			actorstest.Sleep(time.Millisecond)
			if err := system.Root.StopFuture(pool).Wait(); err != nil || posts.Load() != 2 {
				t.Errorf("%s: %d of 2 routees have the broadcast at the router's end: %v", way, posts.Load(), err)
			}
			actorstest.Sleep(time.Second)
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

// A pool does not know the workers of Props that a spawn function has replaced, so it cannot abandon them.
func TestASupervisorAbandonsAFailedPoolThatCannotEnd(t *testing.T) {
	for _, way := range []string{"StartWait", "top of a tree"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var w crew
			var notices []string
			child := actor.PropsFromFunc(nil, actor.WithSpawnFunc(func(_ *actor.ActorSystem, id string, _ *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
				return parent.SpawnNamed(router.NewRoundRobinPool(2, w.slowly), path.Base(id))
			}))
			report := func(n supervisor.Notice) { notices = append(notices, n.What.String()) }
			stop, _ := spawnWays()[way](t, system, supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "child", Props: child}}, Report: report}))
			defer stop()
			workers := routeesOf(t, system, routerIn(system))
			system.Root.Send(workers[0], longJob)
			actorstest.Sleep(time.Millisecond)
			system.Root.Send(workers[1], "a bad message")
			for _, after := range []time.Duration{40 * time.Second, longJob} {
				actorstest.Sleep(after)
				children, err := supervisor.Children(context.Background(), system, system.NewLocalPID("top"))
				if err != nil || strings.Join(notices, " ") != "started ended restarting abandoned started" {
					t.Fatalf("%s: after %v the supervisor has reported %v: %v", way, after, notices, err)
				}
				routeesOf(t, system, children[0].PID)
			}
		})
	}
}

func TestAPoisonDoesNotWaitAtAFailedPool(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		stop, _ := spawnWays()["supervised"](t, system, router.NewRoundRobinPool(2, w.slowly, actor.WithMailbox(semaphore)))
		defer stop()
		pool := routerIn(system)
		workers := routeesOf(t, system, pool)
		hangAndFill(system, workers[0])
		system.Root.Send(workers[1], "a bad message")
		actorstest.Sleep(time.Second)
		began := time.Now()
		system.Root.Poison(pool)
		if took := time.Since(began); took > 0 {
			t.Errorf("the sender has waited for %v", took)
		}
		actorstest.Sleep(longJob)
	})
}

func TestAPoolThatFailsDuringItsSpawnAbandonsAWorkerToo(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var w crew
		var starts atomic.Int64
		trouble := func(next actor.ReceiverFunc) actor.ReceiverFunc {
			return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
				if _, isStart := envelope.Message.(*actor.Started); isStart {
					switch starts.Add(1) {
					case 4:
						time.Sleep(longJob)
					case 5:
						panic("a bad start")
					}
				}
				next(c, envelope)
			}
		}
		child := supervisor.Child{ID: "child", Props: router.NewRoundRobinPool(3, w.slowly, actor.WithReceiverMiddleware(trouble)), Start: supervisor.Infinity}
		stop, _ := spawnWays()["StartWait"](t, system, supervisor.Props(supervisor.Spec{Children: []supervisor.Child{child}}))
		defer stop()
		pool := routerIn(system)
		system.Root.Send(pool, "a bad message")
		actorstest.Sleep(27 * time.Second)
		if err := system.Root.RequestFuture(pool, 1, time.Second).Wait(); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(longJob)
	})
}
