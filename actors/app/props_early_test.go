package app_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A spawnWay has gendac spawn the Props.
type spawnWay func(t *testing.T, system *actor.ActorSystem, props *actor.Props) (stop func(), err error)

func spawnWays() map[string]spawnWay {
	alone := func(props *actor.Props) *actor.Props { return props }
	monitorAbove := func(child *actor.Props) *actor.Props {
		return actor.PropsFromFunc(func(c actor.Context) {
			if _, starts := c.Message().(*actor.Started); starts {
				_, _, _ = process.SpawnMonitor(c, child, "child")
			}
		})
	}
	byStartWait := func(above func(*actor.Props) *actor.Props) spawnWay {
		return func(t *testing.T, system *actor.ActorSystem, props *actor.Props) (func(), error) {
			top, err := process.StartWait(t.Context(), system.Root, above(props), "top")
			return func() { system.Root.Stop(top) }, err
		}
	}
	inTree := func(above func(*actor.Props) *actor.Props) spawnWay {
		return func(_ *testing.T, system *actor.ActorSystem, props *actor.Props) (func(), error) {
			return startTree(system, "news/reader", "top", above(props))
		}
	}
	return map[string]spawnWay{
		"StartWait":            byStartWait(alone),
		"SpawnMonitor":         byStartWait(monitorAbove),
		"supervised":           byStartWait(supervisorAbove),
		"top of a tree":        inTree(alone),
		"child in a tree":      inTree(plainAbove),
		"supervised in a tree": inTree(supervisorAbove),
	}
}

// Proto.Actor calls OnInit when the actor has its name, and its mailbox has no dispatcher yet.
func TestAMessageThatMeetsASpawnFollowsStarted(t *testing.T) {
	for way, spawn := range spawnWays() {
		for kind, option := range map[string]actor.PropsOption{
			"default":      func(*actor.Props) {},
			"lock-free":    actor.WithMailbox(actor.UnboundedLockfree()),
			"priority":     actor.WithMailbox(actor.UnboundedPriority()),
			"bounded":      actor.WithMailbox(actor.Bounded(8)),
			"synchronized": actor.WithDispatcher(actor.NewSynchronizedDispatcher(10)),
			"the user's":   process.WithMailbox(func() actor.Mailbox { return struct{ actor.Mailbox }{actor.Unbounded()()} }),
		} {
			t.Run(way+", "+kind, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					sendEarly := actor.WithOnInit(func(c actor.Context) {
						name := system.NewLocalPID(c.Self().GetId())
						go func() {
							system.Root.Send(name, 1)
							system.Root.Send(name, 2)
						}()
						time.Sleep(time.Millisecond)
					})
					var got []string
					stop, err := spawn(t, system, actor.PropsFromFunc(func(c actor.Context) {
						switch msg := c.Message().(type) {
						case *actor.Started:
							got = append(got, "Started")
							c.Send(c.Self(), 3)
						case int:
							got = append(got, fmt.Sprint(msg))
						}
					}, option, sendEarly))
					if err != nil {
						t.Fatal(err)
					}
					defer stop()
					actorstest.Sleep(time.Second)
					if !slices.Equal(got, []string{"Started", "1", "2", "3"}) {
						t.Errorf("the actor has got %v", got)
					}
				})
			})
		}
	}
}
