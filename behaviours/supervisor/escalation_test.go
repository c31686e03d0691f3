package supervisor_test

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// The supervisor gives up, and a child takes three seconds to stop. The stop comes in that time.
func TestAStopOutranksTheEscalationOfASupervisor(t *testing.T) {
	slow := actor.PropsFromFunc(func(ctx actor.Context) {
		if _, stops := ctx.Message().(*actor.Stopping); stops {
			time.Sleep(3 * time.Second)
		}
	})
	spec := supervisor.Spec{MaxRestarts: 1, Children: []supervisor.Child{{ID: "slow", Props: slow}, {ID: "x", Props: fragileAbove(actor.PropsFromFunc(func(actor.Context) {}))}}}
	for _, stopped := range []string{"top", "top/book", "nobody"} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			top, _ := system.Root.SpawnNamed(belowPlain(supervisor.Props(spec, process.WithEscalation())), "top")
			for range 2 {
				actorstest.Sleep(time.Second)
				system.Root.Send(system.NewLocalPID("top/book/x"), "panic")
			}
			actorstest.Sleep(time.Second)
			system.Root.Stop(system.NewLocalPID(stopped))
			actorstest.Sleep(time.Minute)
			if _, runs := system.ProcessRegistry.GetLocal("top/book/x"); runs != (stopped == "nobody") {
				t.Errorf("after a stop of %s, the supervisor's child runs: %v", stopped, runs)
			}
			system.Root.Stop(top)
			actorstest.Sleep(time.Minute)
		})
	}
}
