package appctrl_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/drain"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/process"
)

var quiesce = appctrl.Goal{Want: appctrl.Quiesce, Epoch: 2}

// byDefault runs an application with the defaults of a program's groups, as the active of epoch 2.
func byDefault(t *testing.T, newApp func() app.App, f func(t *testing.T, s *stage), options ...func(*appctrl.Config)) {
	t.Helper()
	defaults := func(c *appctrl.Config) {
		c.Check, c.Limits.StopTimeout, c.Limits.Patient = new(health.Schedule).Check(health.Rules{}), appctrl.PatientStopTimeout, true
	}
	onStage(t, func(*stage) app.App { return newApp() }, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.reported()
		f(t, s)
		time.Sleep(5 * time.Minute)
	}, append([]func(*appctrl.Config){defaults}, options...)...)
}

func (p *play) instance() app.App { return p }

// owner has a goroutine, and a resource that its Stopping closes.
func owner(work func(role *app.Context, closed <-chan struct{})) *actor.Props {
	var closed chan struct{}
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch role := app.From(ctx); ctx.Message().(type) {
		case *actor.Started:
			closed = make(chan struct{})
			role.Go(func() error {
				work(role, closed)
				return nil
			})
		case *actor.Stopping:
			close(closed)
		}
	})
}

func TestTheGoroutinesOfGoEndBeforeStopping(t *testing.T) {
	for place, parent := range parents {
		for _, timeout := range []time.Duration{5 * time.Second, appctrl.PatientStopTimeout} {
			var written atomic.Int64
			writer := owner(func(role *app.Context, closed <-chan struct{}) {
				<-role.Done()
				for range 30 {
					select {
					case <-closed:
					case <-time.After(100 * time.Millisecond):
						written.Add(1)
					}
				}
			})
			byDefault(t, app.Props("tree", parent(writer)), func(t *testing.T, s *stage) {
				s.tell(quiesce)
				time.Sleep(3100 * time.Millisecond)
				if s.hasReported(t, "quiesced"); written.Load() != 30 {
					t.Errorf("%s: %d of 30 records are written", place, written.Load())
				}
			}, func(c *appctrl.Config) { c.Limits.StopTimeout = timeout })
		}
	}
}

func accept(_ *app.Context, closed <-chan struct{}) { <-closed }

func TestAGoroutineThatWaitsForStoppingIsNamed(t *testing.T) {
	for _, timeout := range []time.Duration{5 * time.Second, appctrl.PatientStopTimeout} {
		var log strings.Builder
		byDefault(t, app.Props("tree", owner(accept)), func(t *testing.T, s *stage) {
			s.tell(quiesce)
			time.Sleep(5100 * time.Millisecond)
			s.hasReported(t, "quiesced")
		}, func(c *appctrl.Config) {
			c.Limits.StopTimeout, c.Logger = timeout, slog.New(slog.NewTextHandler(&log, nil))
		})
		if got := log.String(); !strings.Contains(got, "context.AfterFunc") || !strings.Contains(got, " at planned_stop_test.go:") {
			t.Errorf("the log:\n%s", got)
		}
	}
}

func TestTheEndOfTheLeaseWaitsForNoGoroutine(t *testing.T) {
	for _, left := range []time.Duration{0, time.Second} {
		byDefault(t, app.Props("tree", owner(accept)), func(t *testing.T, s *stage) {
			time.Sleep(time.Hour - left)
			s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
			time.Sleep(left + 10*time.Millisecond)
			s.hasReported(t, "idle")
		})
	}
}

func TestAnOrderlyStopIsWaitedFor(t *testing.T) {
	saves := &play{stop: func(*app.Context) ([]byte, error) {
		time.Sleep(58 * time.Second)
		return []byte("7"), nil
	}}
	for who, newApp := range map[string]func() app.App{
		"actor tree":              app.Props("tree", stopsIn(29*time.Second)),
		"actor tree/0":            app.Props("tree", supervised(stopsIn(29*time.Second))),
		"application pair/switch": saves.instance,
	} {
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			s.tell(quiesce)
			time.Sleep(13 * time.Second)
			if got := fmt.Sprint(appctrl.Slow(s.system)); !strings.Contains(got, who+" is slow to stop, in appctrl_test.") {
				t.Errorf("%s: slow are %s", who, got)
			}
			time.Sleep(46 * time.Second)
			s.hasReported(t, "quiesced active e2 handover=1")
			if got := append(appctrl.Slow(s.system), appctrl.Hangs(s.system)...); len(got) > 0 {
				t.Errorf("%s: afterwards: %v", who, got)
			}
		})
	}
}

type checkedPlay struct{ *play }

func (checkedPlay) Health(context.Context) error { return nil }

func TestWhatCutsThePatienceOfAStopShort(t *testing.T) {
	slow, tree := stopsIn(2*time.Minute), app.Props("tree", actor.PropsFromFunc(doer))
	plain := func() app.App { return checkedPlay{&play{receive: func(*app.Context, any) { blockForLong(nil) }}} }
	for name, c := range map[string]struct {
		app              func() app.App
		age, within      time.Duration
		hangs, isPlanned bool
	}{
		"the minute":           {app: app.Props("tree", slow), isPlanned: true, within: 61 * time.Second},
		"the user's limit":     {app: app.Actor{Props: slow, StopHangAfter: 3 * time.Second}.New, isPlanned: true, within: 4 * time.Second},
		"the end of the lease": {app: app.Props("tree", slow), age: time.Hour - 14*time.Second, isPlanned: true, within: 15 * time.Second},
		"a handler that hangs": {app: tree, hangs: true, isPlanned: true, within: 14 * time.Second},
		"a failed check":       {app: tree, age: time.Minute, hangs: true, within: 18 * time.Second},
		"a plain failed check": {app: plain, age: time.Minute, hangs: true, within: 36 * time.Second},
	} {
		byDefault(t, c.app, func(t *testing.T, s *stage) {
			time.Sleep(c.age)
			if c.hangs {
				s.do(2, blockForLong)
			}
			if c.isPlanned {
				s.tell(quiesce)
			}
			time.Sleep(c.within)
			if len(appctrl.Hangs(s.system)) != 1 || len(appctrl.Slow(s.system)) > 0 {
				t.Errorf("%s: not abandoned:\n%s", name, s.reported())
			}
		})
	}
}

func TestALongReceiveIsNamedAndNotRestarted(t *testing.T) {
	for name, c := range map[string]struct {
		limits  func(*appctrl.Limits)
		isNamed bool
	}{
		"in a program":     {func(*appctrl.Limits) {}, true},
		"in a file":        {func(l *appctrl.Limits) { l.StopTimeout, l.Patient = 0, false }, true},
		"with Hold":        {func(l *appctrl.Limits) { l.RetryStop, l.Patient = true, false }, true},
		"HangAfter(Never)": {func(l *appctrl.Limits) { l.StopTimeout, l.Patient = appctrl.UncheckedStopTimeout, false }, false},
	} {
		t.Run(name, func(t *testing.T) {
			reports := &play{receive: func(*app.Context, any) { time.Sleep(25 * time.Second) }}
			byDefault(t, reports.instance, func(t *testing.T, s *stage) {
				for range 2 {
					s.do(2, nil)
					time.Sleep(13 * time.Second)
					during := fmt.Sprint(appctrl.Slow(s.system))
					time.Sleep(13 * time.Second)
					if after := appctrl.Slow(s.system); strings.Contains(during, "is slow in one message, in appctrl_test.") != c.isNamed || len(after) > 0 {
						t.Errorf("slow are %s, and then %v", during, after)
					}
				}
				if got := s.reported(); strings.Contains(got, "stopping") {
					t.Error(got)
				}
			}, func(cfg *appctrl.Config) { c.limits(&cfg.Limits) })
		})
	}
}

// callAside makes one attempt, in a goroutine.
func (s *stage) callAside(req any) <-chan error {
	result := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		reply, err := active.Call[any](ctx, s.target(2).AtOnce(), req)
		answered, _ := reply.(error)
		result <- errors.Join(err, answered)
	}()
	synctest.Wait()
	return result
}

func TestTheCallUnderWayKeepsItsRole(t *testing.T) {
	write := func(role *app.Context, takes time.Duration) any {
		select {
		case <-role.Done():
			return role.Err()
		case <-time.After(takes):
			return "written"
		}
	}
	writer := actor.PropsFromFunc(func(ctx actor.Context) {
		if takes, is := ctx.Message().(time.Duration); is {
			ctx.Respond(write(app.From(ctx), takes))
		}
	})
	forwarder := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(time.Duration); is {
			ctx.Forward(ctx.Spawn(writer))
		}
	})
	plain := &play{receive: func(role *app.Context, msg any) {
		call := msg.(*process.Request)
		process.Respond(call.From, write(role, call.Body.(time.Duration)), nil)
	}}
	for name, newApp := range map[string]func() app.App{
		"top": app.Props("", writer), "callee": app.Props("", supervised(app.TakesCalls(writer))), "child": app.Props("", forwarder), "plain": plain.instance,
	} {
		for takes, want := range map[time.Duration]error{0: nil, 900 * time.Millisecond: nil, 11 * time.Second: nil, time.Minute: context.Canceled} {
			byDefault(t, newApp, func(t *testing.T, s *stage) {
				underWay, queued := s.callAside(takes), s.callAside(takes)
				s.tell(quiesce)
				late := s.callAside(takes)
				time.Sleep(min(takes, drain.DefaultTimeout) * 101 / 100)
				s.hasReported(t, "quiesced")
				if err, refusal := <-underWay, <-late; !errors.Is(err, want) || !errors.Is(refusal, active.ErrNobody) {
					t.Errorf("%s, %v: the call under way: %v; a later one: %v", name, takes, err, refusal)
				}
				if err := <-queued; takes > 0 && name != "child" && !errors.Is(err, active.ErrNobody) {
					t.Errorf("%s, %v: the call in the mailbox: %v", name, takes, err)
				}
			})
		}
	}
}

func TestTheCallerOfAHungActorHearsWhereItHangs(t *testing.T) {
	byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
		if err := <-s.callAside(deed(blockForLong)); !errors.Is(err, active.ErrUncertain) || !strings.Contains(err.Error(), "actor tree hangs, in appctrl_test.blockForLong") {
			t.Error(err)
		}
	})
}

// moving is a source whose epoch the test sets.
type moving struct {
	fixed
	present *atomic.Uint64
}

func (m moving) Activation() active.Activation {
	return active.Activation{Member: "a1", Epoch: m.present.Load()}
}

func TestARouterLosesNothingInAPlannedMove(t *testing.T) {
	const sent = 3000
	var seen [sent]atomic.Int64
	handle := func(n int) {
		if n > 0 && seen[n-1].Load() == 0 {
			return // out of order
		}
		seen[n].Add(1)
		if n == 0 {
			time.Sleep(3 * time.Second) // a backlog outlasts the drain
		}
	}
	receive := func(ctx actor.Context) {
		switch msg := ctx.Message().(type) {
		case int:
			if header := ctx.MessageHeader(); header == nil || header.Length() == 0 {
				handle(msg)
			}
		case *actor.Stopping:
			time.Sleep(18 * time.Second)
		}
	}
	front := actor.PropsFromFunc(receive)
	ways := map[string]func() app.App{
		"top": app.Props("", front), "callee": app.Props("", plainParent(app.TakesCalls(front))),
		"plain": (&play{receive: func(_ *app.Context, msg any) { handle(msg.(int)) }}).instance,
	}
	if broadcastPool != nil {
		ways["broadcast"] = app.Props("", broadcastPool(2, actor.WithFunc(receive)))
	}
	for name, newApp := range ways {
		workers := int64(1)
		if name == "broadcast" {
			workers = 2
		}
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			source.present.Store(2)
			to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
			for n := range sent {
				switch n {
				case 10:
					s.tell(quiesce)
				case 2500:
					source.present.Store(3)
					s.tell(s.active(3))
				}
				s.system.Root.Send(to, n)
				time.Sleep(10 * time.Millisecond)
			}
			for n := range sent {
				if times := seen[n].Swap(0); times != workers && !t.Failed() {
					t.Errorf("%s: message %d was handled %d times", name, n, times)
				}
			}
		})
	}
}

func TestACallThroughARouterWaitsForTheSuccessor(t *testing.T) {
	for name, tree := range fronts() {
		byDefault(t, app.Props("tree", tree), func(t *testing.T, s *stage) {
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			source.present.Store(2)
			to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
			s.do(2, func(actor.Context) { time.Sleep(100 * time.Millisecond) })
			future := s.system.Root.RequestFuture(to, job("epoch"), 500*time.Millisecond)
			time.AfterFunc(time.Millisecond, func() { s.system.Root.Send(s.pid, s.active(3)) })
			time.AfterFunc(200*time.Millisecond, func() { source.present.Store(3) })
			called, err := process.Call[uint64](t.Context(), s.system, to, job("epoch"))
			if asked, _ := future.Result(); called != 3 || asked != uint64(3) {
				t.Errorf("%s: the call: %d, %v; the future: %v", name, called, err, asked)
			}
		})
	}
}

// broadcastPool is nil under the race detector, since Proto.Actor's routers race.
var broadcastPool func(int, ...actor.PropsOption) *actor.Props

func TestAVainWaitForAGoroutineTakesNoTimeFromStopping(t *testing.T) {
	for place, parent := range parents {
		for save, hangs := range map[time.Duration]int{4 * time.Second: 0, time.Minute: 1} {
			var closed chan struct{}
			saver := actor.PropsFromFunc(func(ctx actor.Context) {
				switch ctx.Message().(type) {
				case *actor.Started:
					closed = make(chan struct{})
					app.From(ctx).Go(func() error {
						<-closed
						return nil
					})
				case *actor.Stopping:
					close(closed)
					time.Sleep(save)
					app.HandOver(ctx, []byte("7"))
				}
			})
			byDefault(t, app.Props("tree", parent(saver)), func(t *testing.T, s *stage) {
				s.tell(quiesce)
				time.Sleep(8200 * time.Millisecond)
				if got := s.reported(); len(appctrl.Hangs(s.system)) != hangs || strings.Contains(got, "handover=1") != (hangs == 0) {
					t.Errorf("%s, with a save of %v:\n%s", place, save, got)
				}
			}, func(c *appctrl.Config) { c.Limits.StopTimeout, c.Limits.Patient = 5*time.Second, false })
		}
	}
}

func TestARouterWaitsForAFailedTreeWithAGoroutine(t *testing.T) {
	for _, restarts := range []int{0, 1} {
		byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			source.present.Store(2)
			to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
			s.do(2, func(ctx actor.Context) {
				ctx.Spawn(stopsIn(100 * time.Millisecond))
				ctx.Spawn(owner(accept))
			})
			s.do(2, func(ctx actor.Context) { app.From(ctx).Fail(errors.New("broken")) })
			future := s.system.Root.RequestFuture(to, deed(func(ctx actor.Context) { ctx.Respond("served") }), 10*time.Second)
			if restarts == 0 {
				time.Sleep(5500 * time.Millisecond)
				source.present.Store(3)
				s.tell(s.active(3))
			}
			if err := future.Wait(); err != nil {
				t.Errorf("with %d restarts: %v", restarts, err)
			}
		}, func(c *appctrl.Config) { c.Limits.MaxRestarts = restarts })
	}
}

// A lateCounter is a mailbox whose sender has queued a message, and has not counted it yet.
type lateCounter struct{ actor.Mailbox }

func (m lateCounter) UserMessageCount() int { return m.Mailbox.UserMessageCount() - 1 }

func TestADrainEndsWithTheLastMessageBelowIt(t *testing.T) {
	const jobs, each = 3, 100 * time.Microsecond
	var done atomic.Int64
	worker := actor.PropsFromFunc(func(ctx actor.Context) {
		if d, is := ctx.Message().(time.Duration); is {
			time.Sleep(d)
			done.Add(1)
		}
	})
	late := actor.WithMailbox(func() actor.Mailbox { return lateCounter{actor.Unbounded()()} })
	byDefault(t, app.Props("tree", plainParent(worker).Configure(late)), func(t *testing.T, s *stage) {
		for range jobs {
			s.system.Root.Send(s.system.NewLocalPID("tree/0"), each)
		}
		s.tell(quiesce)
		time.Sleep((jobs + 1) * each)
		if s.hasReported(t, "quiesced"); done.Load() != jobs {
			t.Errorf("%d of %d jobs are done", done.Load(), jobs)
		}
	})
}
