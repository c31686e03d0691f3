package appctrl_test

import (
	"errors"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process"
)

// roundRobinPool is nil under the race detector, as broadcastPool is.
var roundRobinPool func(int, ...actor.PropsOption) *actor.Props

// One instance has room for 79 messages of largeMessage under smallQuota.
const smallQuota = 1 << 20

func largeMessage(n int) string { return strconv.Itoa(n) + strings.Repeat(" ", 9700) }

func countDeadLetters(system *actor.ActorSystem) *atomic.Int64 {
	var dead atomic.Int64
	system.EventStream.Subscribe(func(ev any) {
		if letter, is := ev.(*actor.DeadLetterEvent); is {
			if _, isOurs := letter.Message.(string); isOurs {
				dead.Add(1)
			}
		}
	})
	return &dead
}

func TestWhatWaitsForAnInstanceIsBounded(t *testing.T) {
	var handled atomic.Int64
	handle := func(any) {
		time.Sleep(10 * time.Millisecond)
		handled.Add(1)
	}
	fronts := frontsOf(handle)
	if roundRobinPool != nil {
		fronts["pool"] = app.Props("", roundRobinPool(2, actor.WithFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(string); is {
				handle(nil)
			}
		})))
	}
	for kind, newApp := range fronts {
		for _, way := range []string{"router", "PID"} {
			byDefault(t, newApp, func(t *testing.T, s *stage) {
				budget, target, dead := process.QuotaOf(s.system), s.target(2), countDeadLetters(s.system)
				budget.SetLimit(smallQuota)
				to, _ := target.PID()
				if way == "router" {
					to = target.Router()
				}
				send := func(messages int, pause time.Duration) {
					for n := range messages {
						s.system.Root.Send(to, largeMessage(n))
						time.Sleep(pause)
						synctest.Wait()
					}
				}
				handled.Store(0)
				send(200, 10*time.Millisecond)
				if dead.Load() != 0 {
					t.Errorf("%s, %s: a sender that is no faster has lost %d messages", kind, way, dead.Load())
				}
				send(200, 0)
				_, err := active.Call[any](t.Context(), target, "call")
				if !errors.Is(err, process.ErrOverload) || dead.Load() < 115 || dead.Load() > 122 || budget.Refused() != dead.Load()+1 {
					t.Errorf("%s, %s: %d dead letters, %d refusals, and the call: %v", kind, way, dead.Load(), budget.Refused(), err)
				}
				time.Sleep(2 * time.Second)
				if handled.Load()+dead.Load() != 400 || budget.Bytes() != 0 {
					t.Errorf("%s, %s: %d handled, %d dead letters, and %d bytes are left", kind, way, handled.Load(), dead.Load(), budget.Bytes())
				}
			})
		}
	}
}

func TestAnActorsOwnBacklogTakesNoRoom(t *testing.T) {
	poller := app.Props("", actor.PropsFromFunc(func(ctx actor.Context) {
		switch msg := ctx.Message().(type) {
		case *actor.Started:
			for range 200 {
				ctx.Send(ctx.Self(), 100)
			}
		case int:
			time.Sleep(100 * time.Microsecond)
			if msg > 0 {
				ctx.Send(ctx.Self(), msg-1)
			}
		}
	}))
	for _, way := range []string{"router", "PID"} {
		byDefault(t, poller, func(t *testing.T, s *stage) {
			process.QuotaOf(s.system).SetLimit(smallQuota)
			to, _ := s.target(2).PID()
			if way == "router" {
				to = s.target(2).Router()
			}
			for n := range 150 {
				s.system.Root.Send(to, largeMessage(n))
				time.Sleep(5 * time.Millisecond)
			}
			time.Sleep(3 * time.Second)
			if refused := process.QuotaOf(s.system).Refused(); refused != 0 {
				t.Errorf("%s: %d messages are refused", way, refused)
			}
		})
	}
}

func TestAFullBacklogOutlastsAFailover(t *testing.T) {
	var inOrder atomic.Int64
	for kind, newApp := range frontsOf(func(msg any) {
		if n := inOrder.Load(); msg == largeMessage(int(n)) {
			inOrder.Add(1)
		}
		if msg == largeMessage(0) {
			time.Sleep(3 * time.Second)
		}
		time.Sleep(time.Millisecond)
	}) {
		byDefault(t, newApp, func(t *testing.T, s *stage) {
			budget, dead, routers := process.QuotaOf(s.system), countDeadLetters(s.system), &active.Routers{}
			defer routers.Close()
			budget.SetLimit(smallQuota)
			source := moving{fixed{address: s.system.Address()}, new(atomic.Uint64)}
			source.present.Store(2)
			to, sent := active.New(s.system, "pair/switch", source, routers).Router(), int64(0)
			inOrder.Store(0)
			for ; dead.Load() == 0 && sent < 200; sent++ {
				s.system.Root.Send(to, largeMessage(int(sent)))
				synctest.Wait()
			}
			budget.SetLimit(smallQuota / 2) // so that the router needs its reserve
			s.tell(quiesce)
			time.Sleep(10 * time.Second)
			s.system.Root.Send(to, "one too many for the router")
			if dead.Load() != 2 {
				t.Errorf("%s: the full router has made %d dead letters", kind, dead.Load()-1)
			}
			budget.SetLimit(smallQuota)
			source.present.Store(3)
			s.tell(s.active(3))
			time.Sleep(10 * time.Second)
			if inOrder.Load() != sent-1 || dead.Load() != 2 || budget.Bytes() != 0 {
				t.Errorf("%s: %d of %d have arrived, with %d dead letters, and %d bytes are left", kind, inOrder.Load(), sent, dead.Load(), budget.Bytes())
			}
		})
	}
}
