package appctrl_test

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/scheduler"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/drain"
)

// A workStep takes a time for each message, and then passes copies of it to the next step.
type workStep struct {
	takes  time.Duration
	copies int
}

// pipeline is a chain of actors. The last one counts what it has finished with the role still held.
func pipeline(done *atomic.Int64, steps ...workStep) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			if len(steps) > 1 {
				ctx.Spawn(pipeline(done, steps[1:]...))
			}
		case deed:
			select {
			case <-app.From(ctx).Done():
				return
			case <-time.After(steps[0].takes):
			}
			for range steps[0].copies {
				ctx.Forward(ctx.Children()[0])
			}
			if len(steps) == 1 {
				done.Add(1)
			}
		case *actor.Stopping:
			if len(steps) == 1 {
				app.HandOver(ctx, []byte("7"))
			}
		}
	})
}

func finishing(props *actor.Props) func() app.App {
	return app.Actor{Name: "tree", Props: props, FinishBacklog: true}.New
}

// quiescesIn stops the active, and returns what it has reported after a time.
func (s *stage) quiescesIn(t *testing.T, within time.Duration) string {
	t.Helper()
	s.tell(quiesce)
	time.Sleep(within + 50*time.Millisecond)
	got := s.reported()
	if !strings.Contains(got, "quiesced") {
		t.Errorf("after %v:\n%s", within, got)
	}
	return got
}

func TestAPlannedStopWorksOffTheBacklogOfItsTree(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		steps      []workStep
		sent, done int64
		within     time.Duration
		loss       string
	}{
		"a worker":             {[]workStep{{0, 1}, {50 * ms, 0}}, 100, 100, 5000 * ms, ""},
		"one waits":            {[]workStep{{0, 1}, {700 * ms, 0}}, 3, 3, 2100 * ms, ""},
		"long jobs":            {[]workStep{{0, 1}, {14000 * ms, 0}}, 2, 2, 28000 * ms, ""},
		"ever slower":          {[]workStep{{0, 1}, {20 * ms, 1}, {60 * ms, 1}, {200 * ms, 0}}, 100, 100, 20080 * ms, ""},
		"a late fan-out":       {[]workStep{{0, 1}, {700 * ms, 100}, {50 * ms, 0}}, 1, 100, 5700 * ms, ""},
		"a last step":          {[]workStep{{0, 1}, {700 * ms, 1}, {600 * ms, 0}}, 3, 3, 2700 * ms, ""},
		"a last fan-out":       {[]workStep{{0, 1}, {2000 * ms, 1}, {500 * ms, 10}, {100 * ms, 0}}, 2, 20, 5500 * ms, ""},
		"one through a chain":  {[]workStep{{0, 1}, {200 * ms, 1}, {200 * ms, 1}, {200 * ms, 0}}, 1, 1, 600 * ms, ""},
		"too much at the top":  {[]workStep{{700 * ms, 0}}, 100, 42, 30000 * ms, "57 messages"},
		"the top is stuck":     {[]workStep{{time.Hour, 0}}, 3, 0, 12000 * ms, "2 messages"},
		"sends to the top":     {[]workStep{{50 * ms, 0}}, 100, 100, 5000 * ms, ""},
		"too much":             {[]workStep{{0, 1}, {700 * ms, 0}}, 100, 42, 30000 * ms, "57 messages"},
		"a worker is stuck":    {[]workStep{{0, 1}, {time.Hour, 0}}, 3, 0, 30000 * ms, "2 messages"},
		"nothing waits behind": {[]workStep{{0, 1}, {time.Hour, 0}}, 1, 0, 30000 * ms, "1 messages"},
		"ten steps":            {append(slices.Repeat([]workStep{{700 * ms, 1}}, 9), workStep{700 * ms, 0}), 3, 3, 8400 * ms, ""},
	} {
		for _, finishes := range []bool{false, true} {
			loss := c.loss
			if name == "nothing waits behind" && !finishes { // the handler may be a long poll
				loss = ""
			}
			t.Run(fmt.Sprint(name, "/", finishes), func(t *testing.T) {
				var done atomic.Int64
				byDefault(t, app.Actor{Name: "tree", Props: pipeline(&done, c.steps...), FinishBacklog: finishes}.New, func(t *testing.T, s *stage) {
					for range c.sent {
						s.do(2, nil)
					}
					got := s.quiescesIn(t, c.within)
					tellsLoss := strings.Contains(got, loss) && strings.Contains(got, "dropped") == (loss != "")
					if done.Load() != c.done || !tellsLoss || !strings.Contains(got, "handover=1") {
						t.Errorf("%d of %d are done:\n%s", done.Load(), c.done, got)
					}
				})
			})
		}
	}
}

func TestHangAfterEndsTheWaitForABacklog(t *testing.T) {
	stuck := pipeline(new(atomic.Int64), workStep{0, 1}, workStep{time.Hour, 0})
	byDefault(t, app.Actor{Name: "tree", Props: stuck, FinishBacklog: true, StopHangAfter: 2 * time.Second}.New, func(t *testing.T, s *stage) {
		for range 3 {
			s.do(2, nil)
		}
		if got := s.quiescesIn(t, 3*time.Second); !strings.Contains(got, "2 messages") {
			t.Error(got)
		}
	})
}

func TestAChildThatPollsHasNoBacklog(t *testing.T) {
	for _, polls := range []int{1, 2, 3} {
		poller := actor.PropsFromFunc(func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				for range polls {
					ctx.Send(ctx.Self(), "poll")
				}
			case string:
				select {
				case <-app.From(ctx).Done():
				case <-time.After(300 * time.Millisecond):
					ctx.Send(ctx.Self(), "poll")
				}
			}
		})
		byDefault(t, app.Props("tree", plainParent(poller)), func(t *testing.T, s *stage) {
			within := time.Second
			if polls > 1 { // those that wait might be jobs
				within += time.Duration(polls) * 300 * time.Millisecond
			}
			if got := s.quiescesIn(t, within); strings.Contains(got, "dropped") {
				t.Error(got)
			}
		})
	}
}

func TestABacklogTakesNoTimeFromAShortStop(t *testing.T) {
	var done atomic.Int64
	tree := supervised(stopsIn(1500*time.Millisecond), app.TakesCalls(pipeline(&done, workStep{0, 1}, workStep{100 * time.Millisecond, 0})))
	byDefault(t, finishing(tree), func(t *testing.T, s *stage) {
		for range 24 {
			s.do(2, nil)
		}
		if got := s.quiescesIn(t, 5400*time.Millisecond); done.Load() != 24 {
			t.Errorf("%d are done:\n%s", done.Load(), got)
		}
	}, func(c *appctrl.Config) { c.Limits.StopTimeout, c.Limits.Patient = 5*time.Second, false })
}

func TestTheDrainTakesNoTimeFromAShortStop(t *testing.T) {
	waitsForRole := func(role *app.Context) { <-role.Done() }
	plain := &play{receive: func(role *app.Context, _ any) { waitsForRole(role) }, stop: func(*app.Context) ([]byte, error) {
		time.Sleep(4900 * time.Millisecond)
		return []byte("7"), nil
	}}
	poller := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(deed); is {
			waitsForRole(app.From(ctx))
		}
	})
	tree := supervised(stopsIn(2100*time.Millisecond), app.TakesCalls(poller))
	for name, newApp := range map[string]func() app.App{"plain": plain.instance, "tree": app.Props("tree", tree)} {
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			s.do(2, nil)
			if got := s.quiescesIn(t, drain.DefaultTimeout+4900*time.Millisecond); !strings.Contains(got, "handover=1") {
				t.Errorf("%s:\n%s", name, got)
			}
		}, func(c *appctrl.Config) { c.Limits.StopTimeout, c.Limits.Patient = 5*time.Second, false })
	}
}

// The handler and the drain see the end of the role at the same instant, so the test has many rounds.
func TestABacklogDoesNotOutlastTheLease(t *testing.T) {
	for range 20 {
		backlogMeetsTheEndOfTheLease(t)
	}
}

func backlogMeetsTheEndOfTheLease(t *testing.T) {
	var done atomic.Int64
	byDefault(t, finishing(pipeline(&done, workStep{0, 1}, workStep{2500 * time.Millisecond, 0})), func(t *testing.T, s *stage) {
		time.Sleep(time.Hour - 3*time.Second)
		for range 5 {
			s.do(2, nil)
		}
		s.tell(quiesce)
		time.Sleep(3 * time.Second)
		s.system.Root.Send(s.pid, appctrl.Lapsed{Term: s.term})
		time.Sleep(time.Minute)
		if got := s.reported(); done.Load() != 1 || !strings.Contains(got, "dropped") {
			t.Errorf("%d are done:\n%s", done.Load(), got)
		}
	})
}

func TestAPlannedStopWaitsForMailboxesThatFillUpAgain(t *testing.T) {
	var done atomic.Int64
	finish := deed(func(ctx actor.Context) {
		if app.From(ctx).Active() {
			done.Add(1)
		}
	})
	times := func(n int, next *deed) deed {
		return func(ctx actor.Context) {
			for range n {
				ctx.Send(ctx.Self(), *next)
			}
		}
	}
	var dwindle deed
	dwindle = func(ctx actor.Context) { // the mailbox shrinks a little in each round
		if done.Add(1)%12 != 0 {
			ctx.Send(ctx.Self(), dwindle)
		}
	}
	worker := actor.PropsFromFunc(func(ctx actor.Context) {
		if d, is := ctx.Message().(deed); is {
			time.Sleep(100 * time.Millisecond)
			d(ctx)
		}
	})
	for _, c := range []struct {
		first  deed
		done   int64
		within time.Duration
	}{{times(30, new(times(1, &finish))), 30, 6100 * time.Millisecond}, {times(24, &dwindle), 288, 29 * time.Second}} {
		byDefault(t, finishing(plainParent(worker)), func(t *testing.T, s *stage) {
			done.Store(0)
			s.system.Root.Send(s.system.NewLocalPID("tree/0"), c.first)
			time.Sleep(155 * time.Millisecond)
			if got := s.quiescesIn(t, c.within); done.Load() < c.done || strings.Contains(got, "dropped") {
				t.Errorf("%d are done:\n%s", done.Load(), got)
			}
		})
	}
}

func TestAPlannedStopWaitsForAChildInItsBackOff(t *testing.T) {
	backOff := actor.WithSupervisor(actor.NewExponentialBackoffStrategy(time.Minute, 500*time.Millisecond))
	byDefault(t, app.Props("tree", plainParent(actor.PropsFromFunc(doer)).Configure(backOff)), func(t *testing.T, s *stage) {
		var isDone atomic.Bool
		child := s.system.NewLocalPID("tree/0")
		s.system.Root.Send(child, deed(func(actor.Context) { panic("once") }))
		s.system.Root.Send(child, deed(func(actor.Context) { isDone.Store(true) }))
		if got := s.quiescesIn(t, time.Second); !isDone.Load() {
			t.Errorf("the message is dropped:\n%s", got)
		}
	})
}

func TestATickerDoesNotProlongABacklog(t *testing.T) {
	var cancel func()
	ticker := actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			cancel = scheduler.NewTimerScheduler(ctx).SendRepeatedly(time.Millisecond, 200*time.Millisecond, ctx.Self(), "tick")
		case *actor.Stopping:
			cancel()
		case string:
			time.Sleep(310 * time.Millisecond) // so the tree is never at rest
		}
	})
	byDefault(t, finishing(plainParent(ticker)), func(t *testing.T, s *stage) {
		time.Sleep(time.Second)
		if got := s.quiescesIn(t, 3*time.Second); strings.Contains(got, "dropped") {
			t.Error(got)
		}
	})
}

func TestWhatAHandlersGoroutinesHaveSentIsFinished(t *testing.T) {
	const jobs = 20
	for _, takes := range []time.Duration{100 * time.Millisecond, 600 * time.Millisecond} { // the last step keeps up, or does not
		var done atomic.Int64
		fetcher := actor.PropsFromFunc(func(ctx actor.Context) {
			switch job := ctx.Message().(type) {
			case *actor.Started:
				ctx.Spawn(pipeline(&done, workStep{takes, 0}))
			case deed:
				time.Sleep(200 * time.Millisecond)
				var fetches sync.WaitGroup
				fetches.Go(func() { ctx.Send(ctx.Children()[0], job) })
				fetches.Wait()
			}
		})
		byDefault(t, finishing(fetcher), func(t *testing.T, s *stage) {
			for range jobs {
				s.do(2, nil)
			}
			if got := s.quiescesIn(t, 13*time.Second); done.Load() != jobs || strings.Contains(got, "dropped") {
				t.Errorf("%d jobs of %v are done:\n%s", done.Load(), takes, got)
			}
		})
	}
}

func TestAJobThatSpawnsItsNextStepIsFinished(t *testing.T) {
	var done atomic.Int64
	var step *actor.Props
	step = actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(*actor.Started); is {
			time.Sleep(700 * time.Millisecond)
			if app.From(ctx).Active() && done.Add(1) < 10 {
				ctx.Spawn(step)
			}
		}
	})
	byDefault(t, finishing(plainParent(step)), func(t *testing.T, s *stage) {
		if got := s.quiescesIn(t, 7*time.Second); done.Load() != 10 {
			t.Errorf("%d are done:\n%s", done.Load(), got)
		}
	})
}

func TestNoBacklogIsDroppedInSilence(t *testing.T) {
	sleep := deed(func(actor.Context) { time.Sleep(1500 * time.Millisecond) })
	crash := deed(func(ctx actor.Context) { ctx.Send(ctx.Parent(), deed(func(actor.Context) { panic("once") })) })
	for name, c := range map[string]struct {
		jobs                            []deed
		finishes, stays, isQuiet, fails bool
	}{
		"the role ends": {jobs: []deed{func(ctx actor.Context) { <-app.From(ctx).Done() }, func(actor.Context) {}}, fails: true},
		"a sibling has ended": {jobs: []deed{func(ctx actor.Context) {
			sibling, _ := ctx.RequestFuture(ctx.Parent(), deed(func(top actor.Context) { top.Respond(top.Spawn(actor.PropsFromFunc(doer))) }), time.Second).Result()
			sleep(ctx)
			ctx.Send(sibling.(*actor.PID), sleep)
		}}, isQuiet: true},
		"the top stops":             {jobs: []deed{sleep, func(ctx actor.Context) { ctx.Stop(ctx.Parent()) }, sleep, sleep}, finishes: true},
		"the top panics":            {jobs: []deed{sleep, crash, sleep, sleep}, finishes: true, fails: true},
		"the top panics by default": {jobs: []deed{func(actor.Context) { time.Sleep(time.Second / 2) }, crash, sleep, sleep}, fails: true},
		"a crash without a move":    {jobs: []deed{sleep, crash, sleep, sleep}, stays: true},
		"all is done":               {jobs: []deed{sleep, sleep}, finishes: true, isQuiet: true},
	} {
		var log strings.Builder
		byDefault(t, app.Actor{Name: "tree", Props: actor.PropsFromFunc(doer), FinishBacklog: c.finishes}.New, func(t *testing.T, s *stage) {
			s.do(2, func(ctx actor.Context) {
				role, worker := app.From(ctx), ctx.Spawn(actor.PropsFromFunc(doer))
				role.Go(func() error { // the worker outlasts the role for a moment
					<-role.Done()
					time.Sleep(time.Millisecond)
					return nil
				})
				for _, job := range c.jobs {
					ctx.Send(worker, job)
				}
			})
			if c.stays {
				return
			}
			if got := s.quiescesIn(t, 31*time.Second); strings.Contains(got, "dropped") != c.fails {
				t.Errorf("%s:\n%s", name, got)
			}
		}, func(c *appctrl.Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
		if strings.Contains(log.String(), "level=WARN") == c.isQuiet {
			t.Errorf("%s: the log:\n%s", name, &log)
		}
	}
}

func TestWhatIsNoBacklogGetsNoWarning(t *testing.T) {
	for name, deeds := range map[string][]deed{
		"a last long message": {
			func(actor.Context) { time.Sleep(time.Second / 2) },
			func(ctx actor.Context) { <-app.From(ctx).Done() },
		},
		"sends after the end": {func(ctx actor.Context) {
			root, top := ctx.ActorSystem().Root, ctx.Self()
			child := ctx.Spawn(actor.PropsFromFunc(doer))
			app.From(ctx).Go(func() error {
				time.Sleep(time.Second / 4)
				_ = root.StopFuture(top).Wait()
				root.Poison(child)
				root.Send(top, "tick")
				return nil
			})
		}},
	} {
		var log strings.Builder
		byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
			for _, d := range deeds {
				s.do(2, d)
			}
			s.quiescesIn(t, 12500*time.Millisecond)
		}, func(c *appctrl.Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
		if strings.Contains(log.String(), "dead letters") {
			t.Errorf("%s: the log:\n%s", name, &log)
		}
	}
}
