package appctrl_test

import (
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// poller polls at its start, and then after each pause.
func poller(pause time.Duration, poll func()) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started, *actor.ReceiveTimeout:
			poll()
			ctx.SetReceiveTimeout(pause)
		case job:
			time.Sleep(time.Second)
			panic("job")
		case *actor.Stopping:
			time.Sleep(time.Millisecond) // the parent's answer to a panic arrives meanwhile
		}
	})
}

type pollServer struct {
	genserver.Defaults
	poll func()
}

func (p pollServer) Init(ctx *genserver.Context) error {
	p.HandleInfo(ctx, nil)
	return nil
}

func (p pollServer) HandleInfo(ctx *genserver.Context, _ any) genserver.Return {
	p.poll()
	process.After(ctx, 25*time.Minute, "poll")
	return genserver.NoReply()
}

func (s *stage) mustStartTree(t *testing.T, props *actor.Props) (mustStop func()) {
	t.Helper()
	_, stop, err := s.startTree(props, app.Start{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	return func() {
		if _, err := stop(); err != nil {
			t.Error(err)
		}
	}
}

// The lease lasts an hour, and nobody stops the tree in time, as after a pause of the process.
func TestNoDescendantBeginsAMessageAfterTheLease(t *testing.T) {
	var polls atomic.Int64
	poll := func() { polls.Add(1) }
	for place, parent := range parents {
		for name, child := range map[string]*actor.Props{
			"plain": poller(25*time.Minute, poll), "server": genserver.Props(func() genserver.Server { return pollServer{poll: poll} }),
		} {
			on(t, &play{}, func(t *testing.T, s *stage) {
				stop := s.mustStartTree(t, parent(child))
				time.Sleep(2 * time.Hour)
				s.system.Root.Stop(s.system.NewLocalPID("tree/0")) // a supervisor would restart it
				time.Sleep(time.Second)
				stop()
				if n := polls.Swap(0); n != 3 {
					t.Errorf("%s/%s: %d polls, want 3", place, name, n)
				}
			})
		}
	}
}

func TestDescendantsServeEachOtherDuringAnOrderlyStop(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		s.mustStartTree(t, supervised(new(workers).props(), actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*actor.Stopping); is && ctx.RequestFuture(s.system.NewLocalPID("tree/0"), job("flush"), time.Second).Wait() == nil {
				s.see("flushed")
			}
		})))()
		s.saw(t, "flushed")
	})
}

func TestADescendantThatPanicsInItsStopEnds(t *testing.T) {
	for _, parent := range parents {
		on(t, &play{}, func(t *testing.T, s *stage) {
			s.mustStartTree(t, parent(actor.PropsFromFunc(func(ctx actor.Context) {
				switch ctx.Message().(type) {
				case *actor.Stopping, *actor.Stopped:
					panic("closed twice")
				}
			})))()
		})
	}
}

func TestALateRestartRevivesNoDescendant(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		var polls atomic.Int64
		stop := s.mustStartTree(t, plainParent(poller(time.Minute, func() { polls.Add(1) })))
		s.system.Root.Send(s.system.NewLocalPID("tree/0"), job("panic"))
		synctest.Wait()
		stop()
		time.Sleep(10 * time.Minute)
		if n := polls.Load(); n != 1 {
			t.Errorf("%d polls after the stop", n-1)
		}
	})
}

func TestFuturesThatCannotSucceedFailAtOnce(t *testing.T) {
	onTree(t, supervised(new(workers).props()), func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		got, err := s.system.Root.RequestFuture(s.target(2).Router(), job("epoch"), time.Second).Result()
		if answer, _ := got.(error); !errors.Is(answer, process.ErrUnsupported) {
			t.Errorf("a future to a supervisor: %v, %v", got, err)
		}
	})
}

func TestAnOrderlyStopWarnsOfNothing(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return logger }))
		child := actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*actor.Started); is {
				app.HandOver(ctx, []byte(ctx.Self().GetId()))
			}
		})
		a := app.Props("tree", supervised(child, child, child))()
		role, leave := app.Enter(app.Entry{Role: app.Active, Lease: s.lease, Term: s.term, System: system, Logger: logger})
		if err := a.Start(role, app.Start{Role: app.Active}); err != nil {
			t.Fatal(err)
		}
		leave()
		role.Wait()
		_, err := a.Stop(role)
		synctest.Wait()
		if got := log.String(); err != nil || got != "" {
			t.Errorf("%v\n%s", err, got)
		}
	})
}

func TestWhatAHungActorSpawnsAfterTheStopEnds(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		var polls atomic.Int64
		_, stop, err := s.startTree(actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(job); is {
				time.Sleep(time.Minute)
				ctx.Spawn(poller(time.Second, func() { polls.Add(1) }))
				time.Sleep(time.Minute)
			}
		}), app.Start{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		s.system.Root.Send(s.system.NewLocalPID("tree"), job("hang"))
		synctest.Wait()
		_, err = stop()
		time.Sleep(3 * time.Minute)
		if n := polls.Load(); err == nil || n > 1 {
			t.Errorf("the stop has returned %v, and %d polls have followed", err, n)
		}
	})
}
