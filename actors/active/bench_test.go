package active_test

import (
	"log/slog"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
)

// BenchmarkCall compares a call of the active instance by its name, and through a router, with a plain call of the same actor. The instance
// is on the member that calls.
func BenchmarkCall(b *testing.B) {
	system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
	defer system.Shutdown()
	c := &cluster{system: system, next: make(chan struct{})}
	c.activate(1, tellEpoch)
	plain := system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		if call, is := ctx.Message().(*process.Request); is {
			process.Respond(call.From, uint64(1), nil)
		}
	}))
	target := active.New(system, "till/app", c, &active.Routers{})
	router := target.Router()
	for _, way := range []struct {
		name string
		call func() (uint64, error)
	}{
		{"plain", func() (uint64, error) { return process.Call[uint64](b.Context(), system, plain, "who?") }},
		{"by name", func() (uint64, error) { return active.Call[uint64](b.Context(), target, "who?") }},
		{"router", func() (uint64, error) { return process.Call[uint64](b.Context(), system, router, "who?") }},
	} {
		b.Run(way.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := way.call(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
