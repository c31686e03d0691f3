package process_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/bench/long"
)

// linkAndMonitor spawns an actor that does both, and is then busy for a while.
func linkAndMonitor(system *actor.ActorSystem, target *actor.PID, trap bool, busy time.Duration) *ears {
	e := &ears{}
	e.pid = system.Root.Spawn(act(func(ctx actor.Context, msg any) {
		switch msg.(type) {
		case *actor.Started:
			process.TrapExit(ctx, trap)
			process.Monitor(ctx, target)
			process.Link(ctx, target)
			time.Sleep(busy)
		case *process.Exited:
			e.note("exit")
		case *process.Down:
			e.note("down")
		}
	}))
	synctest.Wait()
	return e
}

func TestTheExitComesBeforeTheDown(t *testing.T) {
	long.Test(t)
	for _, how := range []string{"local", "plain actor", "remote", "lost frame", "lost member"} {
		for trap, want := range map[bool]string{true: "[exit down]", false: "[]"} {
			for _, busy := range []time.Duration{0, time.Minute} {
				runFar(t, func(t *testing.T, w *world, a, b *actor.ActorSystem) {
					if how == "local" || how == "plain actor" {
						b = a
					}
					target := named(t, b, "target")
					if how == "plain actor" {
						target = b.Root.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
					}
					e := linkAndMonitor(a, actor.NewPID(target.Address, target.Id), trap, busy)
					switch how {
					case "plain actor":
						b.Root.Stop(target)
					case "lost member":
						w.sever("a:1", "b:1")
					case "lost frame":
						w.dropping(1, errBoom.Error())
						fallthrough
					default:
						b.Root.Send(target, exitWith{errBoom})
					}
					time.Sleep(time.Hour)
					if got := fmt.Sprint(e.heard()); got != want || isDead(a, e.pid) == trap {
						t.Errorf("%s, trapping %v, busy for %v: heard %s, want %s", how, trap, busy, got, want)
					}
				})
			}
		}
	}
}
