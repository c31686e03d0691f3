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

func TestAMessageDoesNotOutlastFailingStartsForEver(t *testing.T) {
	var fails, isHandled atomic.Bool
	start := func() error {
		if !fails.Load() {
			return nil
		}
		time.Sleep(200 * time.Millisecond)
		return errors.New("the database is away")
	}
	for outage, arrives := range map[uint64]bool{60: true, 80: false} {
		byDefault(t, startingBy(start, func(int) { isHandled.Store(true) })["top"], func(t *testing.T, s *stage) {
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			to := active.New(s.system, "pair/switch", source, &active.Routers{}).Router()
			for second := range outage + 1 {
				fails.Store(second < outage)
				source.present.Store(3 + second)
				if s.tell(s.active(3 + second)); second == 0 {
					s.system.Root.Send(to, 0)
				}
				time.Sleep(time.Second)
			}
			if isHandled.Swap(false) != arrives {
				t.Errorf("after %d s, want it handled: %v", outage, arrives)
			}
		}, func(config *appctrl.Config) { config.Limits.MaxRestarts = 0 })
	}
}
