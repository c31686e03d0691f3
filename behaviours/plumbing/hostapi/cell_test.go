package hostapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

type panicCounter struct{ panics int }

func (p *panicCounter) PanicInStop(any, any) { p.panics++ }

type foreignQueue struct{ actor.Mailbox }

// A panic outside of a stop is the supervisor's business, and one within it is not.
func TestACellFinishesAStopAndLeavesOtherPanicsAlone(t *testing.T) {
	replace := func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		return actor.DefaultSpawner(system, id, props.Clone(actor.WithMailbox(actor.Unbounded())), parent)
	}
	for name, option := range map[string]actor.PropsOption{
		"default":          func(*actor.Props) {},
		"bounded":          actor.WithMailbox(actor.Bounded(8)),
		"foreign":          actor.WithMailbox(func() actor.Mailbox { return foreignQueue{actor.Unbounded()()} }),
		"a middleware":     actor.WithReceiverMiddleware(func(next actor.ReceiverFunc) actor.ReceiverFunc { return next }),
		"replaced mailbox": actor.WithSpawnFunc(replace),
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var seen []string
				watcher := &panicCounter{}
				attach := actor.WithOnInit(func(c actor.Context) {
					proc, _ := system.ProcessRegistry.Get(c.Self())
					hostapi.CellOf(c, proc).Attach(watcher)
				})
				pid := system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
					seen = append(seen, strings.TrimPrefix(fmt.Sprintf("%T", c.Message()), "*actor."))
					switch c.Message().(type) {
					case string, *actor.Stopping, *actor.Stopped:
						panic("planted")
					}
				}, option, attach, hostapi.WithCell, hostapi.WithCell))
				system.Root.Send(pid, "fails")
				actorstest.Sleep(time.Second)
				if err := system.Root.StopFuture(pid).Wait(); err != nil {
					t.Error(err)
				}
				actorstest.Sleep(time.Second)
				if want := []string{"Started", "string", "Restarting", "Started", "Stopping", "Stopped"}; !slices.Equal(seen, want) || watcher.panics != 2 {
					t.Errorf("the actor has seen %v, and its watcher %d panics", seen, watcher.panics)
				}
			})
		})
	}
}

func TestALateRestartDoesNotUndoAStop(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		starts := 0
		slow := actor.PropsFromFunc(func(c actor.Context) {
			if _, stops := c.Message().(*actor.Stopping); stops {
				time.Sleep(time.Second)
			}
		})
		pid := system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if _, is := c.Message().(*actor.Started); is {
				starts++
				c.Spawn(slow)
			}
		}, hostapi.WithCell))
		proc, _ := system.ProcessRegistry.Get(pid)
		stopped := system.Root.StopFuture(pid)
		proc.SendSystemMessage(pid, &actor.Restart{})
		if err := stopped.Wait(); err != nil || starts != 1 {
			t.Errorf("%d starts, and the stop: %v", starts, err)
		}
	})
}
