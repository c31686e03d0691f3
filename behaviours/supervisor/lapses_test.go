package supervisor_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// The book is busy for three minutes, and is restarted meanwhile.
func TestALapseLastsWhileAPersistentActorIsDown(t *testing.T) {
	type tree = func(*actor.Props) *actor.Props
	respawning := func(spawn func(c actor.Context, child *actor.Props, n int)) tree {
		return func(child *actor.Props) *actor.Props {
			n, isStopping := 0, false
			return actor.PropsFromFunc(func(c actor.Context) {
				switch c.Message().(type) {
				case *actor.Stopping:
					isStopping = true
				case *actor.Started, *actor.Terminated:
					if n++; !isStopping {
						spawn(c, child, n)
					}
				}
			})
		}
	}
	supervised := func(spec supervisor.Spec, start time.Duration) tree {
		return func(child *actor.Props) *actor.Props {
			spec.Children = []supervisor.Child{{ID: "books", Props: child, Start: start}}
			return supervisor.Props(spec)
		}
	}
	impatient := supervised(supervisor.Spec{MaxRestarts: 1, Period: time.Hour}, 0)
	for name, c := range map[string]struct {
		tree       tree
		afterwards bool // the lapse outlasts the hang
	}{
		"no parent":                  {itself, false},
		"a plain parent":             {belowPlain, true},
		"a supervisor":               {supervised(supervisor.Spec{}, 0), false},
		"a short start":              {supervised(supervisor.Spec{}, 20*time.Second), false},
		"a supervisor that gives up": {func(p *actor.Props) *actor.Props { return belowPlain(impatient(p)) }, true},
		"the same name":              {respawning(func(c actor.Context, p *actor.Props, _ int) { _, _ = c.SpawnNamed(p, "books") }), false},
		"no name":                    {respawning(func(c actor.Context, p *actor.Props, _ int) { c.Spawn(p) }), false},
		"another name":               {respawning(func(c actor.Context, p *actor.Props, n int) { _, _ = c.SpawnNamed(p, fmt.Sprint(n)) }), true},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				var self, parent atomic.Pointer[actor.PID]
				book := actor.PropsFromProducer(func() actor.Actor {
					return journaled{func(c actor.Context) {
						switch msg := c.Message().(type) {
						case *actor.Started:
							self.Store(c.Self())
							parent.Store(c.Parent())
						case time.Duration:
							time.Sleep(msg)
						}
					}}
				})
				books := supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: book}}})
				top, _ := system.Root.SpawnNamed(c.tree(books), "top")
				actorstest.Sleep(time.Second)
				busy, above := self.Load(), parent.Load()
				want := func(after time.Duration, lasts, isHeld bool) {
					t.Helper()
					actorstest.Sleep(after)
					got := supervisor.Lapses(system)
					if lasts != (len(got) == 1 && got[0].Name == busy.GetId() && got[0].IsHeld == isHeld) || !lasts && len(got) > 0 {
						t.Errorf("%v later: %+v", after, got)
					}
				}
				system.Root.Send(busy, 3*time.Minute)
				actorstest.Sleep(time.Millisecond)
				go func() {
					_ = supervisor.TerminateChild(actorstest.Context(t), system, above, "book")
					_, _ = supervisor.RestartChild(actorstest.Context(t), system, above, "book")
				}()
				if name == "a short start" { // the first supervisor ends before it has waited long
					time.AfterFunc(10*time.Second, func() { system.Root.Stop(above) })
				}
				want(20*time.Second, false, false)
				want(100*time.Second, true, true)
				want(2*time.Minute, c.afterwards, false)
				system.Root.Stop(top)
				want(time.Minute, false, false)
			})
		})
	}
}

// Each start of the book times out after five seconds, and the name comes free between two of them.
func TestALapseOfAChildWithAShortStartEndsIfItsSupervisorLives(t *testing.T) {
	for restarts, staysDown := range map[int]bool{20: false, 2: true} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var starts atomic.Int64
			spec := supervisor.Spec{
				Strategy: supervisor.OneForAll, MaxRestarts: restarts, Period: time.Hour, Backoff: supervisor.Backoff{Min: time.Second, Max: 30 * time.Second},
				Children: []supervisor.Child{
					{ID: "book", Props: sleepyBook(&starts), Start: 5 * time.Second},
					{ID: "x", Props: fragileAbove(actor.PropsFromFunc(func(actor.Context) {}))},
				},
			}
			top, _ := system.Root.SpawnNamed(belowPlain(supervisor.Props(spec)), "top")
			defer system.Root.Stop(top)
			actorstest.Sleep(time.Second)
			system.Root.Send(system.NewLocalPID("top/book/book"), 50*time.Second)
			actorstest.Sleep(time.Millisecond)
			system.Root.Send(system.NewLocalPID("top/book/x"), "panic")
			actorstest.Sleep(10 * time.Minute)
			_, runs := system.ProcessRegistry.GetLocal("top/book/book")
			if got := supervisor.Lapses(system); runs == staysDown || (len(got) > 0) != staysDown {
				t.Errorf("with %d restarts, the book runs: %v; %+v", restarts, runs, got)
			}
		})
	}
}
