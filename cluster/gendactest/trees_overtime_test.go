package gendactest

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

func TestAGoroutineThatWaitsForASlowStoppingIsNotBlamed(t *testing.T) {
	var stops atomic.Int64
	props := actor.PropsFromProducer(func() actor.Actor {
		closed := make(chan struct{})
		return actor.ReceiveFunc(func(ctx actor.Context) {
			switch ctx.Message().(type) {
			case *actor.Started:
				app.From(ctx).Go(func() error { <-closed; return nil })
			case *actor.Stopping:
				close(closed)
				if stops.Add(1) == 1 {
					time.Sleep(3 * time.Second)
				}
			}
		})
	})
	Run(t, parse(t, treeSite), app.Registry{"db": app.Props("db", props), "web": services()["web"]}, Replay("seed 1\n1s drain a1 for 10s"), Within(15*time.Second))
}

// TestAPlannedStopNeedsItsCauseWhenItBegins gives each instance a backlog that outlasts the wish which stops it.
func TestAPlannedStopNeedsItsCauseWhenItBegins(t *testing.T) {
	busy := actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			for i := range 120 {
				ctx.Send(ctx.Self(), i)
			}
		case int:
			time.Sleep(100 * time.Millisecond)
		}
	})
	s := parse(t, shopOf(tillGroup))
	apps := app.Registry{"till": app.Props("till", busy), "report": newTill}
	for _, c := range []struct{ lines, planted, want string }{
		{lines: "0s halt till for 500ms"},
		{lines: "0s block m2 for 500ms"},
		{lines: "0s unpermit till m2 for 500ms"},
		{lines: "0s block m3 for 500ms", planted: "2s restart till", want: "needless stop"},
	} {
		settings := defaults([]Option{Replay("seed 1\n" + c.lines), Operations(), Within(20 * time.Second), plant(t, c.planted)})
		scripts, err := settings.scripts(s, apps)
		if err != nil {
			t.Fatal(err)
		}
		out, found := play(t, settings, s, apps, scripts[0]), ""
		if len(out.problems) > 0 {
			found = out.problems[0].kind
		}
		if found != c.want {
			t.Errorf("%q: found %q, want %q\n%s", c.lines, found, c.want, out.timeline())
		}
	}
}

// The rollout begins with the busy copy. A switchover brings the other one to the new definition during that drain.
func TestARolloutsTurnCountsWhenItsStopBegins(t *testing.T) {
	busy := actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			if app.From(ctx).Instance() == "till/1/till" {
				ctx.Send(ctx.Self(), 2*time.Second)
				ctx.Send(ctx.Self(), 2*time.Second)
			}
		case time.Duration:
			time.Sleep(2 * time.Second)
		}
	})
	apps := app.Registry{"till": app.Props("till", busy), "report": newTill}
	Run(t, parse(t, shopOf(lanesGroup)), apps, Replay("seed 1\n0s reconfigure till\n300ms switchover till/2"), Operations(), Within(10*time.Second))
}
