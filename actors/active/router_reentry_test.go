package active_test

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A logHook is a log handler that calls a function for each warning and error.
type logHook struct {
	slog.Handler
	warned func()
}

func (logHook) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (h logHook) Handle(context.Context, slog.Record) error {
	h.warned()
	return nil
}

// A deadlock is at a mutex, which stops virtual time. So a failure is the timeout of go test.
func TestWhoeverHearsOfARoutersLossMaySendToThatRouter(t *testing.T) {
	type scene struct {
		*cluster
		there  *actor.ActorSystem
		send   func(msg any)
		router *actor.PID
	}
	openThere := func(s scene) (shut func()) {
		defer s.choose(&activation{epoch: 1})
		return doors.Open(s.there, "till/app", 1, &role{}, hookAt(s.there, "instance", func() {}))
	}
	losses := map[string]func(scene){
		"nobody is active": func(s scene) { s.send(wrapperspb.Int64(1)) },
		"the router is full": func(s scene) {
			for range 1025 {
				s.send(wrapperspb.Int64(1))
			}
		},
		"the router has no memory left": func(s scene) {
			process.QuotaOf(s.system).SetLimit(1 << 10)
			for range 10 {
				s.send(wrapperspb.Int64(1))
			}
		},
		"the door has no memory left": func(s scene) {
			process.QuotaOf(s.system).SetLimit(1 << 10)
			s.receive(2, func(any) { time.Sleep(time.Second) })
			for range 10 {
				s.send(wrapperspb.Int64(1))
			}
		},
		"a message cannot be encoded": func(s scene) {
			openThere(s)
			s.send(make(chan int))
		},
		"a future expires on its way back": func(s scene) {
			failing := &departure.Departure{}
			role := leavingRole{context.WithValue(context.Background(), departure.Key{}, failing)}
			shut := doors.Open(s.there, "till/app", 1, role, hookAt(s.there, "instance", func() {}))
			s.choose(&activation{epoch: 1})
			s.send(wrapperspb.Int64(1))
			actorstest.Sleep(100 * time.Millisecond)
			failing.Close()
			shut()
			s.system.Root.RequestFuture(s.router, wrapperspb.Int64(2), time.Microsecond)
			s.send(wrapperspb.Int64(3))
		},
		"the active is gone": func(s scene) {
			shut := openThere(s)
			s.send(wrapperspb.Int64(1))
			actorstest.Sleep(100 * time.Millisecond)
			shut()
			s.send(wrapperspb.Int64(2))
		},
	}
	for loss, lose := range losses {
		for _, listener := range []string{"subscriber", "log handler", "reply address"} {
			t.Run(loss+", "+listener, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, _ *actor.ActorSystem) {
					var here *actor.ActorSystem
					var router *actor.PID
					var hasHeard, hasReported atomic.Bool
					hears := func(as string) {
						if as == listener && !hasHeard.Swap(true) {
							here.Root.Send(router, wrapperspb.String("report"))
							hasReported.Store(true)
						}
					}
					here = actor.NewActorSystem(actor.WithDeadLetterThrottleInterval(time.Nanosecond), actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger {
						return slog.New(logHook{slog.DiscardHandler, func() { hears("log handler") }})
					}))
					there, unlink := linkedTo(here, time.Millisecond)
					defer unlink()
					c, routers := &cluster{system: here, next: make(chan struct{})}, &active.Routers{}
					defer routers.Close()
					router = active.New(here, "till/app", firstThere{c}, routers).Router()
					here.EventStream.Subscribe(func(any) { hears("subscriber") })
					there.EventStream.Subscribe(func(any) { hears("subscriber") })
					replies := hookAt(here, "replies", func() { hears("reply address") })
					lose(scene{c, there, func(msg any) { here.Root.RequestWithCustomSender(router, msg, replies) }, router})
					if actorstest.Sleep(doors.LongestMove + 3*process.DefaultTimeout); !hasReported.Load() {
						t.Errorf("heard of the loss: %v, but no report was sent", hasHeard.Load())
					}
				})
			})
		}
	}
}
