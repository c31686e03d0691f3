package bench

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// BenchmarkAppActorMessage is one message that an app actor sends itself and handles, with and without the watch for hangs. That watch looks
// 50 times as often as by default.
func BenchmarkAppActorMessage(b *testing.B) {
	b.Run("unwatched", func(b *testing.B) { appActorMessages(b, nil) })
	b.Run("watched", func(b *testing.B) {
		appActorMessages(b, new(health.Schedule).Check(health.Rules{Interval: 100 * time.Millisecond}))
	})
}

func appActorMessages(b *testing.B, check *health.Check) {
	type tick struct{}
	system, held := actorstest.System(), &lease.Lease{}
	defer system.Shutdown()
	term := held.Extend(time.Now(), time.Now().Add(time.Hour))
	role, leave := app.Enter(app.Entry{Instance: "pair/counter", Role: app.Active, Lease: held, Term: term, System: system})
	left, done := b.N, make(chan struct{})
	counter := app.Props("counter", actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(tick); !is {
			return
		}
		left--
		if left == 0 {
			close(done)
			return
		}
		ctx.Send(ctx.Self(), tick{})
	}))()
	if err := counter.Start(role, app.Start{Role: app.Active}); err != nil {
		b.Fatal(err)
	}
	defer check.Begin(role, counter).End()
	b.ResetTimer()
	system.Root.Send(system.NewLocalPID("counter"), tick{})
	<-done
	b.StopTimer()
	leave()
	if _, err := counter.Stop(role); err != nil {
		b.Fatal(err)
	}
}
