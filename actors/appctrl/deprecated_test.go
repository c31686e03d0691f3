package appctrl

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

type slowToStart struct{ app.Defaults }

func (slowToStart) Start(*app.Context, app.Start) error {
	time.Sleep(2 * time.Second)
	return nil
}

func TestDeprecatedPropsAndLimits(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		for timeout, want := range map[time.Duration]Phase{time.Second: Failed, 0: Running} {
			var last Report
			pid := system.Root.Spawn(Props(Config{
				Instance: "g/a", App: func() app.App { return slowToStart{} }, Lease: &lease.Lease{}, StartTimeout: timeout,
				Report: func(r Report) { last = r },
			}))
			system.Root.Send(pid, Goal{Want: Standby, Epoch: 1})
			if actorstest.Sleep(time.Minute); last.Phase != want {
				t.Errorf("with StartTimeout %v: %v, want %v", timeout, last, want)
			}
			system.Root.Send(pid, Shutdown{})
			actorstest.Sleep(time.Minute)
		}
	})
}
