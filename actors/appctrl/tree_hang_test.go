package appctrl_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// onPair runs a tree with the check and the times of a program.Pair whose limit is set to 12 s.
func onPair(t *testing.T, declared app.Actor, f func(t *testing.T, s *stage)) {
	t.Helper()
	declared.Name, declared.StopHangAfter = "tree", 12*time.Second
	onStage(t, func(*stage) app.App { return declared.New() }, f, func(c *appctrl.Config) {
		c.Check, c.Limits.StopTimeout = new(health.Schedule).Check(health.Rules{}), 30*time.Second
	})
}

// A deed is a message that an actor carries out.
type deed func(actor.Context)

func doer(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case deed:
		msg(ctx)
	case job:
		ctx.Respond(app.From(ctx).Epoch())
	}
}

type doerServer struct{ workServer }

func (doerServer) HandleInfo(ctx *genserver.Context, msg any) genserver.Return {
	msg.(deed)(ctx)
	return genserver.NoReply()
}

// fronts returns the trees whose calls go to a doer, in each place and of each kind.
func fronts() map[string]*actor.Props {
	trees := map[string]*actor.Props{}
	for kind, front := range map[string]*actor.Props{
		"plain": actor.PropsFromFunc(doer), "server": genserver.Props(func() genserver.Server { return doerServer{} }),
	} {
		trees[kind+"/top"] = front
		for place, parent := range parents {
			trees[kind+"/"+place] = parent(app.TakesCalls(front))
		}
	}
	return trees
}

func (s *stage) do(epoch uint64, d deed) {
	door, _ := s.target(epoch).PID()
	s.system.Root.Send(door, d)
	synctest.Wait()
}

func (s *stage) hasReported(t *testing.T, want string) {
	t.Helper()
	if got := s.reported(); !strings.Contains(got, want) {
		t.Errorf("not reported: %q in\n%s", want, got)
	}
}

func blockForLong(actor.Context) { time.Sleep(5 * time.Minute) }

func TestATreeThatHangsIsAbandonedAndSucceeded(t *testing.T) {
	for name, tree := range fronts() {
		for where, hang := range map[string]deed{
			"handler": blockForLong,
			"continuation": func(ctx actor.Context) {
				ctx.ReenterAfter(actor.NewFuture(ctx.ActorSystem(), time.Millisecond), func(any, error) { blockForLong(ctx) })
			},
		} {
			t.Run(name+"/"+where, func(t *testing.T) { abandonAndSucceed(t, tree, hang) })
		}
	}
}

func abandonAndSucceed(t *testing.T, tree *actor.Props, hang deed) {
	onPair(t, app.Actor{Props: tree}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		time.Sleep(time.Minute)
		s.do(2, func(ctx actor.Context) {
			ctx.ReenterAfter(actor.NewFuture(s.system, time.Second), func(any, error) { s.see("a late continuation") })
			hang(ctx)
		})
		time.Sleep(18 * time.Second)
		s.hasReported(t, "failed active e2") // and not restarted under the epoch that the hung actor has
		if got := fmt.Sprint(hangs.Trees(s.system)); !strings.Contains(got, "hangs, in appctrl_test.blockForLong at tree_hang_test.go:") {
			t.Errorf("the hangs: %s", got)
		}
		s.tell(s.active(3))
		s.answers(t, 3)
		time.Sleep(10 * time.Minute) // the actor wakes up, and ends
		s.do(3, func(ctx actor.Context) {
			_, hasName := s.system.ProcessRegistry.GetLocal(ctx.Self().GetId())
			s.see(fmt.Sprint(hasName, hangs.Trees(s.system)))
		})
		s.saw(t, "true []")
	})
}

func TestAnActorThatHangsWithAFullMailboxIsSucceeded(t *testing.T) {
	var isFull atomic.Bool
	blocking := actor.WithMailbox(func() actor.Mailbox { return fullMailbox{actor.Unbounded()(), &isFull} })
	onPair(t, app.Actor{Props: actor.PropsFromFunc(doer, blocking)}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.do(2, blockForLong)
		isFull.Store(true)
		s.do(2, func(actor.Context) {})
		time.Sleep(2 * time.Minute)
		isFull.Store(false)
		s.tell(s.active(3))
		s.answers(t, 3)
		time.Sleep(10 * time.Minute)
	})
}

// A fullMailbox blocks its senders, as actor.Bounded does by spinning.
type fullMailbox struct {
	actor.Mailbox
	isFull *atomic.Bool
}

func (m fullMailbox) PostUserMessage(msg any) {
	if m.isFull.Load() {
		blockForLong(nil)
	}
	m.Mailbox.PostUserMessage(msg)
}

func TestABusyActorIsLeftAlone(t *testing.T) {
	for name, tree := range fronts() {
		for jobs, takes := range map[int64]time.Duration{400: 100 * time.Millisecond, 20: 11 * time.Second} {
			onPair(t, app.Actor{Props: tree}, func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				s.do(2, func(ctx actor.Context) { ctx.Send(ctx.Spawn(actor.PropsFromFunc(doer)), deed(blockForLong)) })
				var done atomic.Int64
				for range jobs {
					s.do(2, func(actor.Context) {
						time.Sleep(takes)
						done.Add(1)
					})
				}
				time.Sleep(4 * time.Minute)
				if s.want(t, "starting active e2", "running active e2"); done.Load() != jobs {
					t.Errorf("%s: %d of %d jobs are done", name, done.Load(), jobs)
				}
				time.Sleep(time.Minute)
			})
		}
	}
	onPair(t, app.Actor{Props: actor.PropsFromFunc(doer), Unchecked: true}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.do(2, blockForLong)
		time.Sleep(10 * time.Minute)
		s.want(t, "starting active e2", "running active e2")
	})
}

func TestChecksLetAReceiveTimeoutFire(t *testing.T) {
	var polls atomic.Int64
	onPair(t, app.Actor{Props: poller(6*time.Second, func() { polls.Add(1) })}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		time.Sleep(61 * time.Second)
		if got := polls.Load(); got != 11 {
			t.Errorf("%d polls", got)
		}
	})
}

// stopsIn takes a time for each of Stopping and Stopped, and then hands over.
func stopsIn(d time.Duration) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Stopping:
			time.Sleep(d)
		case *actor.Stopped:
			time.Sleep(d)
			app.HandOver(ctx, []byte("7"))
		}
	})
}

func TestAStopWaitsForAllButAHang(t *testing.T) {
	many := make([]*actor.Props, 30)
	for i := range many {
		many[i] = stopsIn(3 * time.Second)
	}
	stubborn := actor.PropsFromFunc(func(ctx actor.Context) {
		app.From(ctx).Go(func() error {
			time.Sleep(time.Minute)
			return nil
		})
	})
	for _, c := range []struct {
		tree   *actor.Props
		within time.Duration
		want   string
	}{
		{stopsIn(7 * time.Second), 15 * time.Second, "quiesced active e2 handover=1"},
		{supervised(many...), 25 * time.Second, "quiesced active e2 handover="},
		{plainParent(stopsIn(20 * time.Second)), 13 * time.Second, "actor tree/0 hangs, in "},
		{stubborn, 18 * time.Second, "a function of Go hangs"},
	} {
		onPair(t, app.Actor{Props: c.tree}, func(t *testing.T, s *stage) {
			s.tell(s.active(2))
			s.tell(appctrl.Goal{Want: appctrl.Quiesce, Epoch: 2})
			time.Sleep(c.within)
			s.hasReported(t, c.want)
		})
	}
}

func TestNothingThatActorsDoOnTheirWayOutKeepsATreeAlive(t *testing.T) {
	var listener chan struct{}
	var spawns atomic.Int64
	var grows actor.ReceiveFunc
	grows = func(ctx actor.Context) {
		if _, is := ctx.Message().(*actor.Stopping); is && spawns.Add(1) < 100 {
			ctx.Spawn(actor.PropsFromFunc(grows))
		}
	}
	withChild := func(atItsEnd deed) actor.ReceiveFunc {
		return func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				ctx.Spawn(actor.PropsFromFunc(doer))
			case *actor.Terminated:
				atItsEnd(ctx)
			}
		}
	}
	for name, receive := range map[string]actor.ReceiveFunc{
		"grows":              grows,
		"replaces its child": withChild(func(ctx actor.Context) { ctx.Watch(ctx.Spawn(actor.PropsFromFunc(doer))) }),
		"panics":             withChild(func(actor.Context) { panic("my child") }),
		"closes a listener": func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				listener = make(chan struct{})
				app.From(ctx).Go(func() error {
					<-listener
					return nil
				})
			case *actor.Stopping:
				close(listener)
			}
		},
	} {
		for place, parent := range parents {
			t.Run(name+"/"+place, func(t *testing.T) {
				onPair(t, app.Actor{Props: parent(actor.PropsFromFunc(receive))}, func(t *testing.T, s *stage) {
					s.tell(s.active(2))
					s.tell(appctrl.Goal{Want: appctrl.Quiesce, Epoch: 2})
					if name == "closes a listener" { // the goroutine has its time first
						time.Sleep(5*time.Second + time.Millisecond)
					}
					s.hasReported(t, "quiesced active e2")
					if n := spawns.Swap(0); n > 2 {
						t.Errorf("%d spawns", n)
					}
				})
			})
		}
	}
}

func TestAnInstanceWithoutItsCalleeFails(t *testing.T) {
	front := app.TakesCalls(genserver.Props(func() genserver.Server { return doerServer{} }))
	slowSibling := supervisor.Child{ID: "first", Start: time.Minute, Props: poller(time.Hour, func() { time.Sleep(8 * time.Second) })}
	for name, c := range map[string]struct {
		spec    supervisor.Spec
		restart supervisor.Restart
		fails   bool
	}{
		"its supervisor gives up": {spec: supervisor.Spec{MaxRestarts: -1}, fails: true},
		"it is temporary":         {restart: supervisor.Temporary, fails: true},
		"a back-off runs":         {spec: supervisor.Spec{Backoff: supervisor.Backoff{Min: 40 * time.Second}}},
		"a sibling starts first":  {spec: supervisor.Spec{Strategy: supervisor.OneForAll, Children: []supervisor.Child{slowSibling}}},
	} {
		c.spec.Children = append(c.spec.Children, supervisor.Child{ID: "front", Props: front, Restart: c.restart})
		onPair(t, app.Actor{Props: plainParent(supervisor.Props(c.spec))}, func(t *testing.T, s *stage) {
			s.tell(s.active(2))
			time.Sleep(time.Minute)
			s.do(2, func(ctx actor.Context) { process.Exit(ctx, fmt.Errorf("jam in %s", name)) })
			time.Sleep(time.Minute)
			s.answers(t, 2)
			if got := s.reported(); strings.Contains(got, "tree/0/front, which takes the calls, has ended") != c.fails {
				t.Errorf("%s:\n%s", name, got)
			}
		})
	}
}

func TestATopActorThatWaitsForEverForItsChildFails(t *testing.T) {
	onPair(t, app.Actor{Props: actor.PropsFromFunc(doer)}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.do(2, func(ctx actor.Context) { ctx.Send(ctx.Spawn(actor.PropsFromFunc(doer)), deed(blockForLong)) })
		s.do(2, func(actor.Context) { panic("top") })
		time.Sleep(40 * time.Second)
		s.hasReported(t, "failed active e2")
		time.Sleep(5 * time.Minute)
	})
}

// A stash is replayed before the stop that waits in the mailbox.
func TestAnAbandonedChildDoesNotWorkOnItsStash(t *testing.T) {
	var starts, jobs atomic.Int64
	child := actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			if starts.Add(1) == 2 {
				blockForLong(ctx)
			}
		case job:
			if jobs.Add(1) == 1 {
				ctx.Stash()
				panic("once more")
			}
		}
	})
	onPair(t, app.Actor{Props: plainParent(child)}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.system.Root.Send(s.system.NewLocalPID("tree/0"), job("print"))
		synctest.Wait()
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		time.Sleep(10 * time.Minute)
		if got := jobs.Load(); got != 1 {
			t.Errorf("the job was handled %d times", got)
		}
	})
}
