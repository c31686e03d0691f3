package process_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// drainer returns a machine whose stop takes three seconds, and ends as end says. Any message of type func is run in its turn.
func drainer(starts *atomic.Int32, end func(actor.Context), opts ...actor.PropsOption) *actor.Props {
	type deed = func(actor.Context)
	return process.Props(func(actor.Context) process.Machine[int, deed, deed] {
		starts.Add(1)
		return process.Machine[int, deed, deed]{
			Step:    func(s int, d deed) (int, []deed) { return s, []deed{d} },
			Lift:    func(ctx actor.Context) (deed, bool) { d, is := ctx.Message().(deed); return d, is },
			Perform: func(ctx actor.Context, d deed) { d(ctx) },
			Stop: func(actor.Context) (deed, bool) {
				return func(ctx actor.Context) { process.After(ctx, 3*time.Second, end) }, true
			},
		}
	}, opts...)
}

func TestAFailureInADeferredStopHoldsUpNoParent(t *testing.T) {
	panics := func(actor.Context) { panic("no flush") }
	exits := func(ctx actor.Context) { process.Exit(ctx, errors.New("no flush")) }
	escalates := []actor.PropsOption{process.WithEscalation()}
	machines := map[string]struct {
		end  func(actor.Context)
		opts []actor.PropsOption
	}{"panic": {panics, nil}, "panic with escalation": {panics, escalates}, "exit with escalation": {exits, escalates}}
	stopsItself := func(ctx actor.Context) { ctx.Stop(ctx.Self()) }
	type tree struct {
		root                     *actor.RootContext
		parent, machine, sibling *actor.PID
	}
	scenes := map[string]struct {
		play   func(tree)
		starts int32
		runs   bool
	}{
		"the parent stops":    {func(x tree) { x.root.Stop(x.parent) }, 1, false},
		"the parent restarts": {func(x tree) { x.root.Send(x.parent, "panic") }, 2, true},
		"it stops itself":     {func(x tree) { x.root.Send(x.machine, stopsItself) }, 2, true},
		"it stops itself twice": {func(x tree) {
			x.root.Send(x.machine, func(ctx actor.Context) { stopsItself(ctx); stopsItself(ctx) })
		}, 2, true},
		"it is poisoned": {func(x tree) { x.root.Poison(x.machine) }, 2, true},
		"the parent stops during its own stop": {func(x tree) {
			x.root.Send(x.machine, stopsItself)
			actorstest.Sleep(time.Second)
			x.root.Stop(x.parent)
		}, 1, false},
		"the parent stops after a failure": {func(x tree) {
			x.root.Send(x.machine, stopsItself)
			actorstest.Sleep(time.Minute)
			x.root.Stop(x.parent)
		}, 2, false},
		"a sibling fails during the parent's stop": {func(x tree) {
			x.root.Send(x.sibling, time.Second)
			actorstest.Sleep(time.Millisecond)
			x.root.Stop(x.parent)
		}, 1, false},
	}
	fragile := func(ctx actor.Context) {
		switch msg := ctx.Message().(type) {
		case time.Duration:
			time.Sleep(msg)
			panic("late")
		case string:
			panic(msg)
		}
	}
	for kind, m := range machines {
		for name, scene := range scenes {
			t.Run(fmt.Sprint(kind, ", ", name), func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					var starts atomic.Int32
					parent, _ := system.Root.SpawnNamed(actor.PropsFromFunc(func(ctx actor.Context) {
						if _, is := ctx.Message().(*actor.Started); is {
							_, _ = ctx.SpawnNamed(drainer(&starts, m.end, m.opts...), "machine")
							_, _ = ctx.SpawnNamed(actor.PropsFromFunc(fragile), "sibling")
						}
						fragile(ctx)
					}, actor.WithSupervisor(actor.NewAllForOneStrategy(10, time.Second, actor.DefaultDecider))), "parent")
					actorstest.Sleep(time.Second)
					scene.play(tree{system.Root, parent, system.NewLocalPID("parent/machine"), system.NewLocalPID("parent/sibling")})
					actorstest.Sleep(time.Minute)
					_, parentRuns := system.ProcessRegistry.GetLocal("parent")
					_, siblingRuns := system.ProcessRegistry.GetLocal("parent/sibling")
					if parentRuns != scene.runs || siblingRuns != scene.runs || starts.Load() != scene.starts {
						t.Errorf("the parent runs: %v, the sibling: %v, and the machine has started %d times", parentRuns, siblingRuns, starts.Load())
					}
					system.Root.Stop(parent)
					actorstest.Sleep(time.Minute)
				})
			})
		}
	}
}

// An abandoned actor loses its name to a successor.
func TestAMachineThatHasLostItsNameEndsInItsStop(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var starts atomic.Int32
		var machine *actor.PID
		props := drainer(&starts, func(actor.Context) { panic("no flush") })
		parent := system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
			if _, is := ctx.Message().(*actor.Started); is {
				machine = ctx.Spawn(props)
			}
		}))
		defer system.Root.Stop(parent)
		actorstest.Sleep(time.Second)
		proc, _ := system.ProcessRegistry.Get(machine)
		system.ProcessRegistry.Remove(machine)
		proc.Stop(machine)
		if actorstest.Sleep(time.Minute); starts.Load() != 1 {
			t.Errorf("%d starts", starts.Load())
		}
	})
}
