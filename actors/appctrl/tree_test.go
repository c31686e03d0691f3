package appctrl_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A job is a message for workers, also behind a consistent-hash router.
type job string

func (j job) Hash() string { return string(j) }

// workers counts the incarnations of actors that answer a job with their epoch.
type workers struct{ started, living atomic.Int64 }

func (w *workers) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		w.started.Add(1)
		w.living.Add(1)
	case *actor.Stopped, *actor.Restarting:
		w.living.Add(-1)
	case time.Duration:
		time.Sleep(msg)
	case job:
		if msg == "panic" {
			panic(msg)
		}
		ctx.Respond(app.From(ctx).Epoch())
	}
}

func (w *workers) props() *actor.Props { return actor.PropsFromFunc(w.Receive) }

type workServer struct{ genserver.Defaults }

func (workServer) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	if req == job("panic") {
		panic(req)
	}
	return genserver.Reply(app.From(ctx).Epoch())
}

func (workServer) HandleInfo(_ *genserver.Context, msg any) genserver.Return {
	time.Sleep(msg.(time.Duration))
	return genserver.NoReply()
}

// supervised names its children 0, 1 and so on, and waits 100 ms before a restart.
func supervised(children ...*actor.Props) *actor.Props {
	spec := supervisor.Spec{Backoff: supervisor.Backoff{Min: 100 * time.Millisecond}}
	for i, props := range children {
		spec.Children = append(spec.Children, supervisor.Child{ID: fmt.Sprint(i), Props: props, Shutdown: 2 * time.Second})
	}
	return supervisor.Props(spec)
}

func plainParent(child *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(*actor.Started); is {
			if _, err := ctx.SpawnNamed(child, "0"); err != nil {
				panic(err)
			}
		}
	})
}

var parents = map[string]func(*actor.Props) *actor.Props{
	"supervisor": func(child *actor.Props) *actor.Props { return supervised(child) },
	"plain":      plainParent,
	"deep":       func(child *actor.Props) *actor.Props { return supervised(plainParent(supervised(child))) },
}

func onTree(t *testing.T, props *actor.Props, f func(t *testing.T, s *stage)) {
	onStage(t, func(*stage) app.App { return app.Props("tree", props)() }, f)
}

func (s *stage) answers(t *testing.T, epoch uint64) {
	t.Helper()
	if got, err := active.Call[uint64](t.Context(), s.target(epoch), job("epoch")); got != epoch {
		t.Errorf("a call in epoch %d: %d, %v", epoch, got, err)
	}
}

func (s *stage) reported() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.reports, "\n")
}

// startTree starts a tree without a controller. stop may be called again.
func (s *stage) startTree(props *actor.Props, start app.Start, stopTimeout time.Duration) (a app.App, stop func() ([]byte, error), err error) {
	a = app.Props("tree", props)()
	role, leave := app.Enter(app.Entry{Instance: "g/tree", Role: app.Active, Epoch: 7, Lease: s.lease, Term: s.term, System: s.system, StopTimeout: stopTimeout})
	start.Role = app.Active
	return a, func() ([]byte, error) {
		synctest.Wait()
		leave()
		role.Wait()
		return a.Stop(role)
	}, a.Start(role, start)
}

func TestADescendantTakesTheCallsAcrossItsRestarts(t *testing.T) {
	newServer := func() genserver.Server { return workServer{} }
	for parentName, parent := range parents {
		for name, child := range map[string]*actor.Props{
			"plain": new(workers).props(), "server": genserver.Props(newServer), "bounded": genserver.Props(newServer, genserver.WithQueue(4)),
		} {
			t.Run(parentName+"/"+name, func(t *testing.T) {
				onTree(t, parent(app.TakesCalls(child)), func(t *testing.T, s *stage) {
					s.tell(s.active(2))
					s.answers(t, 2)
					before, router := s.reported(), s.target(2).Router()
					s.system.Root.Send(router, time.Second)
					go func() {
						if _, err := active.Call[any](t.Context(), s.target(2), job("panic")); !errors.Is(err, active.ErrUncertain) || errors.Is(err, process.ErrTimeout) {
							t.Errorf("the call that panics: %v", err)
						}
						time.Sleep(time.Millisecond)
						if got, err := s.system.Root.RequestFuture(router, job("epoch"), time.Second).Result(); got != uint64(2) {
							t.Errorf("a future during the restart: %v, %v", got, err)
						}
					}()
					synctest.Wait()
					s.answers(t, 2) // queued behind the panic
					time.Sleep(10 * time.Second)
					if after := s.reported(); after != before {
						t.Errorf("the instance has changed:\n%s", after)
					}
				})
			})
		}
	}
}

func TestMessagesDoNotWaitForEverForAChild(t *testing.T) {
	onTree(t, plainParent(app.TakesCalls(new(workers).props())), func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.system.Root.Stop(s.system.NewLocalPID("tree/0"))
		synctest.Wait()
		time.Sleep(time.Second) // the tree fails 5 s after the child's end
		if got, err := s.system.Root.RequestFuture(s.target(2).Router(), job("epoch"), 5*time.Second).Result(); got != uint64(2) {
			t.Errorf("the restarted tree has not answered: %v", err)
		}
	})
}

func TestTheChildThatTakesCallsGetsNoneAfterTheLease(t *testing.T) {
	onTree(t, supervised(app.TakesCalls(new(workers).props())), func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		router := s.target(2).Router()
		s.system.Root.Send(router, 2*time.Hour)
		if err := s.system.Root.RequestFuture(router, job("epoch"), 2*time.Hour+time.Second).Wait(); err == nil {
			t.Error("the child has answered")
		}
	})
}

func TestAStopIsCleanOnlyWhenEveryDescendantHasEnded(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		a, stop, err := s.startTree(supervised(app.TakesCalls(new(workers).props())), app.Start{}, 10*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		s.system.Root.Send(s.system.NewLocalPID("tree/0"), 30*time.Second)
		synctest.Wait()
		if err := a.(app.Checked).Health(t.Context()); !errors.Is(err, process.ErrTimeout) {
			t.Errorf("the check: %v", err)
		}
		for range 2 {
			if _, err := stop(); err == nil || !strings.Contains(err.Error(), "tree/0 has not ended") {
				t.Errorf("while the abandoned child runs: %v", err)
			}
		}
		if _, err := stop(); err != nil {
			t.Errorf("when it has ended: %v", err)
		}
	})
}

// TestOneHungActorKeepsNoOtherRunning: the supervisor waits two seconds for its last child, before it would stop the first.
func TestOneHungActorKeepsNoOtherRunning(t *testing.T) {
	for name, c := range map[string]struct{ after, stopTimeout time.Duration }{
		"the stop timeout ends": {0, time.Second},
		"the lease ends":        {time.Hour - 900*time.Millisecond, time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			on(t, &play{}, func(t *testing.T, s *stage) {
				var first workers
				_, stop, err := s.startTree(supervised(first.props(), new(workers).props()), app.Start{}, c.stopTimeout)
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(c.after)
				s.system.Root.Send(s.system.NewLocalPID("tree/1"), 10*time.Second)
				go func() { _, _ = stop() }()
				for _, want := range []int64{1, 0} {
					time.Sleep(500 * time.Millisecond)
					if got := first.living.Load(); got != want {
						t.Errorf("%d live, want %d", got, want)
					}
				}
			})
		})
	}
}

func TestAFailedStartLeavesNoActor(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		var w workers
		_, _, err := s.startTree(actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*actor.Started); is {
				ctx.Send(ctx.Spawn(w.props()), time.Second)
				time.Sleep(time.Microsecond)
				panic("no start")
			}
		}), app.Start{}, 0)
		if err == nil || w.living.Load() != 0 {
			t.Errorf("%d live after %v", w.living.Load(), err)
		}
	})
}

func TestATreeThatGivesUpHasCrashed(t *testing.T) {
	onTree(t, supervised(new(workers).props()), func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		for range 2 {
			s.system.Root.Send(s.system.NewLocalPID("tree/0"), job("panic"))
			time.Sleep(time.Second)
		}
		if got := s.reported(); !strings.Contains(got, "crashed: supervisor") {
			t.Error(got)
		}
	})
}

func TestADescendantLearnsItsStartAndHandsOver(t *testing.T) {
	for name, parent := range parents {
		t.Run(name, func(t *testing.T) {
			on(t, &play{}, func(t *testing.T, s *stage) {
				var self atomic.Pointer[actor.PID]
				var stops atomic.Int64
				_, stop, err := s.startTree(parent(actor.PropsFromFunc(func(ctx actor.Context) {
					switch ctx.Message().(type) {
					case *actor.Started:
						self.Store(ctx.Self())
						s.see(fmt.Sprintf("%v %q", app.StartOf(ctx), app.TakeHandover(ctx)))
					case *actor.Stopping, *actor.Restarting:
						app.HandOver(ctx, fmt.Append(nil, stops.Add(1)))
					case job:
						panic("job")
					}
				})), app.Start{Kind: app.Takeover, From: "b1", Handover: []byte("old")}, 0)
				if err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				s.system.Root.Send(self.Load(), job("panic"))
				time.Sleep(time.Second)
				s.saw(t, `takeover(b1) "old"`, `takeover(b1) ""`)
				if left, err := stop(); string(left) != "2" {
					t.Errorf("handed over %q, %v", left, err)
				}
			})
		})
	}
}

func TestNobodyStopsTheActiveThroughItsRouter(t *testing.T) {
	onTill(t, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		door, _ := s.target(2).PID()
		for _, pid := range []*actor.PID{s.target(2).Router(), door} {
			_ = s.system.Root.PoisonFuture(pid).Wait()
			_ = s.system.Root.StopFuture(pid).Wait()
		}
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		s.saw(t, "started", "stopped")
	})
}
