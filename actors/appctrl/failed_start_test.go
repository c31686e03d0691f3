package appctrl_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
)

// startingBy returns each kind of application, with a start that can fail and a handler of numbers.
func startingBy(start func() error, handle func(n int)) map[string]func() app.App {
	front := actor.PropsFromFunc(func(ctx actor.Context) {
		switch msg := ctx.Message().(type) {
		case int:
			handle(msg)
		case *actor.Started:
			if err := start(); err != nil {
				panic(err)
			}
		}
	})
	plain := &play{
		start:   func(*app.Context, app.Start) error { return start() },
		receive: func(_ *app.Context, msg any) { handle(msg.(int)) },
	}
	return map[string]func() app.App{"top": app.Props("", front), "plain": plain.instance}
}

func TestARouterLosesNothingToAFailedStart(t *testing.T) {
	const sent = 500
	var failures, handled, inOrder atomic.Int64
	start := func() error {
		if failures.Add(-1) < 0 {
			return nil
		}
		time.Sleep(200 * time.Millisecond)
		return errors.New("the database is away")
	}
	count := func(n int) {
		handled.Add(1)
		inOrder.CompareAndSwap(int64(n), int64(n)+1)
	}
	for name, newApp := range startingBy(start, count) {
		for _, c := range []struct{ failures, restarts int }{{1, 1}, {3, 3}, {1, 0}} {
			t.Run(fmt.Sprint(name, c), func(t *testing.T) {
				byDefault(t, newApp, func(t *testing.T, s *stage) {
					source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
					moveTo := func(epoch uint64) {
						source.present.Store(epoch)
						s.tell(s.active(epoch))
					}
					to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
					failures.Store(int64(c.failures))
					moveTo(3)
					for n := range sent {
						if n == 300 && c.restarts == 0 {
							moveTo(4)
						}
						s.system.Root.Send(to, n)
						time.Sleep(10 * time.Millisecond)
					}
					time.Sleep(5 * time.Second)
					if all, ordered := handled.Swap(0), inOrder.Swap(0); all != sent || ordered != sent || failures.Load() >= 0 {
						t.Errorf("of %d messages, %d were handled, and %d in order", sent, all, ordered)
					}
				}, func(config *appctrl.Config) { config.Limits.MaxRestarts = c.restarts })
			})
		}
	}
}

func TestARouterLosesNothingToAStartThatIsCutShort(t *testing.T) {
	var handled atomic.Int64
	slowly := func() error {
		time.Sleep(200 * time.Millisecond)
		return nil
	}
	for name, newApp := range startingBy(slowly, func(int) { handled.Add(1) }) {
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			time.Sleep(time.Second)
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			source.present.Store(3)
			s.tell(s.active(3))
			s.system.Root.Send(active.New(s.system, "pair/switch", source, &active.Routers{}).Router(), 0)
			time.Sleep(100 * time.Millisecond)
			s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 3})
			time.Sleep(time.Second)
			source.present.Store(4)
			s.tell(s.active(4))
			if time.Sleep(time.Second); handled.Swap(0) != 1 {
				t.Errorf("%s: the message was not handled once", name)
			}
		})
	}
}

func TestARouterLosesNothingToAStartThatTimesOut(t *testing.T) {
	var hangs atomic.Bool
	var handled atomic.Int64
	start := func(role *app.Context, _ app.Start) error {
		if hangs.Swap(false) {
			<-role.Done()
			return role.Err()
		}
		return nil
	}
	tree := actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case int:
			handled.Add(1)
		case *actor.Started:
			_ = start(app.From(ctx), app.Start{})
		}
	})
	plain := &play{start: start, receive: func(*app.Context, any) { handled.Add(1) }}
	for name, newApp := range map[string]func() app.App{"top": app.Props("", tree), "plain": plain.instance} {
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			source.present.Store(3)
			hangs.Store(true)
			s.tell(s.active(3))
			to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
			for n := range 110 {
				s.system.Root.Send(to, n)
				time.Sleep(100 * time.Millisecond)
			}
			source.present.Store(4)
			s.tell(s.active(4))
			if time.Sleep(time.Second); handled.Load() != 110 {
				t.Errorf("%s: %d messages were handled", name, handled.Load())
			}
			handled.Store(0)
		}, func(c *appctrl.Config) { c.Limits.StartTimeout, c.Limits.MaxRestarts = 10*time.Second, 0 })
	}
}

func TestAPromotionThatHasTimedOutInTheMailboxNeverBegins(t *testing.T) {
	var promotions atomic.Int64
	blocks := &play{start: func(role *app.Context, s app.Start) error {
		if s.Role == app.Active {
			promotions.Add(1)
		} else {
			role.System().Root.Send(role.Self(), "block")
		}
		return nil
	}, receive: func(*app.Context, any) { time.Sleep(20 * time.Second) }}
	onStage(t, func(*stage) app.App { return blocks }, func(t *testing.T, s *stage) {
		s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 1})
		s.tell(s.active(2))
		time.Sleep(time.Minute)
		if got := s.reported(); promotions.Load() != 0 {
			t.Errorf("the abandoned instance was promoted:\n%s", got)
		}
	}, func(c *appctrl.Config) { c.Limits.StartTimeout, c.Limits.MaxRestarts = 10*time.Second, 0 })
}

// A phased application calls a function in each phase of its start.
type phased struct {
	*play
	phase func(*app.Context)
}

func (p phased) Phase(role *app.Context, _ string, _ app.Start) error {
	p.phase(role)
	return nil
}

func TestMessagesDoNotWaitForTheEndOfAStartThatIsGivenUp(t *testing.T) {
	const sent = 50
	var inOrder, handled atomic.Int64
	handle := func(n int) {
		handled.Add(1)
		inOrder.CompareAndSwap(int64(n), int64(n)+1)
	}
	for _, overrun := range []time.Duration{20 * time.Millisecond, 2 * time.Minute} {
		var hangs atomic.Bool
		hang := func(role *app.Context) {
			if hangs.Swap(false) {
				<-role.Done()
				time.Sleep(overrun)
			}
		}
		receive := func(_ *app.Context, msg any) { handle(msg.(int)) }
		plain := &play{receive: receive, start: func(role *app.Context, _ app.Start) error {
			hang(role)
			return role.Err()
		}}
		tree := actor.PropsFromFunc(func(ctx actor.Context) {
			switch msg := ctx.Message().(type) {
			case int:
				handle(msg)
			case *actor.Started:
				hang(app.From(ctx))
			}
		})
		kinds := map[string]func() app.App{
			"top": app.Props("", tree), "plain": plain.instance, "phase": func() app.App { return phased{&play{receive: receive}, hang} },
		}
		for kind, newApp := range kinds {
			t.Run(fmt.Sprint(kind, " ", overrun), func(t *testing.T) {
				inOrder.Store(0)
				handled.Store(0)
				hangs.Store(true)
				var controller *stage
				onStage(t, func(*stage) app.App { return newApp() }, func(t *testing.T, s *stage) {
					controller = s
					source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
					to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
					for n := range sent {
						switch n {
						case 0:
							source.present.Store(3)
							s.tell(s.active(3))
						case sent / 2:
							time.Sleep(10*time.Second + time.Millisecond)
							source.present.Store(4)
							s.tell(s.active(4))
						}
						s.system.Root.Send(to, n)
					}
					if time.Sleep(5 * time.Minute); handled.Load() != sent || inOrder.Load() != sent {
						t.Errorf("%d messages were handled, %d in order:\n%s", handled.Load(), inOrder.Load(), s.reported())
					}
				}, func(c *appctrl.Config) {
					c.Limits.StartTimeout, c.Limits.MaxRestarts, c.Limits.Phases = 10*time.Second, 0, []string{"warm"}
					note := c.Report
					c.Report = func(r appctrl.Report) {
						note(r)
						controller.system.Root.Send(controller.pid, appctrl.Proceed{Gen: r.Gen, Step: r.Step})
					}
				})
			})
		}
	}
}
