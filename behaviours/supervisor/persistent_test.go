package supervisor_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled actor looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{ actor.ReceiveFunc }

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

func itself(book *actor.Props) *actor.Props { return book }

func belowPlain(book *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(c actor.Context) {
		if _, starts := c.Message().(*actor.Started); starts {
			_, _ = c.SpawnNamed(book, "book")
		}
	})
}

func TestAPersistentInstanceKeepsItsNameInARestart(t *testing.T) {
	for _, tree := range []func(*actor.Props) *actor.Props{itself, belowPlain} {
		var started chan string
		props := tree(actor.PropsFromProducer(func() actor.Actor {
			return journaled{func(c actor.Context) {
				if _, starts := c.Message().(*actor.Started); starts {
					started <- c.Self().GetId()
				}
			}}
		}))
		for _, template := range []supervisor.Child{{ID: "x", Props: props}, {ID: "x", Make: func(any) *actor.Props { return props }}} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				started = make(chan string, 1)
				top := system.Root.Spawn(supervisor.Props(supervisor.Spec{Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{template}}))
				pid, err := supervisor.StartOne(t.Context(), system, top, nil)
				if err != nil {
					t.Fatal(err)
				}
				first := <-started
				for range 2 {
					actorstest.Sleep(time.Minute)
					system.Root.Stop(system.NewLocalPID(pid.GetId()))
					if next := <-started; next != first {
						t.Fatalf("%s was restarted as %s", first, next)
					}
				}
				if err := supervisor.TerminatePID(t.Context(), system, top, pid); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

func TestAPersistentInstanceWaitsForItsName(t *testing.T) {
	for name, c := range map[string]struct {
		busy, start, shutdown, stopsAfter time.Duration
		restarts                          int
		starts                            int
		ends                              bool
	}{
		"slow":                     {busy: 7 * time.Second, starts: 2},
		"slower than a start":      {busy: 9 * time.Second, start: 3 * time.Second, starts: 2},
		"hung":                     {busy: 5 * time.Minute, starts: 1},
		"hung for two tries":       {busy: 50 * time.Second, starts: 2, restarts: 1},
		"hung, with a short start": {busy: 5 * time.Minute, start: time.Second, starts: 1, ends: true},
		"stopped meanwhile":        {busy: 5 * time.Minute, stopsAfter: 6 * time.Second, start: supervisor.Infinity, starts: 1, ends: true},
		"killed meanwhile": {
			busy: 5 * time.Minute, stopsAfter: 6 * time.Second, start: supervisor.Infinity, shutdown: supervisor.BrutalKill, starts: 1, ends: true,
		},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			started := make(chan string, 10)
			book := actor.PropsFromProducer(func() actor.Actor {
				return journaled{func(ctx actor.Context) {
					switch msg := ctx.Message().(type) {
					case *actor.Started:
						started <- ctx.Self().GetId()
					case time.Duration:
						time.Sleep(msg)
					}
				}}
			})
			session := actor.PropsFromFunc(func(ctx actor.Context) {
				switch ctx.Message().(type) {
				case *actor.Started:
					_, _ = ctx.SpawnNamed(book, "book")
				case string:
					panic("a bad request")
				}
			})
			template := supervisor.Child{ID: "x", Props: session, Start: c.start, Shutdown: c.shutdown}
			spec := supervisor.Spec{Strategy: supervisor.SimpleOneForOne, MaxRestarts: 3, Children: []supervisor.Child{template}}
			if c.restarts > 0 {
				spec.MaxRestarts, spec.Period = c.restarts, time.Hour
			}
			var ups atomic.Int64
			spec.Report = func(n supervisor.Notice) {
				if n.What == supervisor.Started {
					ups.Add(1)
				}
			}
			top := system.Root.Spawn(supervisor.Props(spec))
			pid, err := supervisor.StartOne(t.Context(), system, top, nil)
			if err != nil {
				t.Fatal(err)
			}
			id := pid.GetId() + "/book"
			system.Root.Send(system.NewLocalPID(id), c.busy)
			actorstest.Sleep(time.Millisecond)
			system.Root.Send(pid, "panic")
			if c.stopsAfter > 0 {
				time.AfterFunc(c.stopsAfter, func() { system.Root.Stop(top) })
			}
			actorstest.Sleep(time.Minute)
			if _, runs := system.ProcessRegistry.GetLocal(top.GetId()); runs == c.ends || len(started) != c.starts {
				t.Errorf("%s: %d starts, and the supervisor runs: %v", name, len(started), runs)
			}
			if ups.Load() != int64(c.starts) {
				t.Errorf("%s: %d starts were reported", name, ups.Load())
			}
			for range len(started) {
				if got := <-started; got != id {
					t.Errorf("%s: started as %s", name, got)
				}
			}
			system.Root.Stop(top)
			actorstest.Sleep(10 * time.Minute)
		})
	}
}

func TestAPersistentChildWaitsForItsName(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // so that a child's panic overtakes the word that it is misnamed
	belowTwo := func(book *actor.Props) *actor.Props { return belowPlain(belowPlain(book)) }
	belowSupervisor := func(book *actor.Props) *actor.Props {
		report := func(n supervisor.Notice) {
			if strings.Contains(fmt.Sprint(n), "is not started") {
				t.Errorf("a refusal has counted as a failure: %v", n)
			}
		}
		return supervisor.Props(supervisor.Spec{Report: report, Children: []supervisor.Child{{ID: "book", Props: book, Shutdown: time.Second}}})
	}
	deep := func(book *actor.Props) *actor.Props { return belowPlain(belowSupervisor(belowPlain(book))) }
	for name, c := range map[string]struct {
		tree           func(book *actor.Props) *actor.Props
		id             string
		shutdown, busy time.Duration
		restarts       int
		period, start  time.Duration
		givesUp        bool
	}{
		"slow":                           {tree: itself, id: "top/x", busy: 7 * time.Second},
		"killed":                         {tree: itself, id: "top/x", busy: time.Second, shutdown: supervisor.BrutalKill},
		"below a plain one":              {tree: belowPlain, id: "top/x/book", busy: 7 * time.Second},
		"below two":                      {tree: belowTwo, id: "top/x/book/book", busy: 7 * time.Second, restarts: 2},
		"below a supervisor":             {tree: belowSupervisor, id: "top/x/book", busy: 7 * time.Second},
		"in a first start":               {tree: deep, id: "top/x/book/book/book", busy: 7 * time.Second},
		"hung":                           {tree: itself, id: "top/x", busy: 5 * time.Minute},
		"hung, with one restart an hour": {tree: itself, id: "top/x", busy: 5 * time.Minute, period: time.Hour},
		"hung, with a short start":       {tree: itself, id: "top/x", busy: 5 * time.Minute, period: time.Hour, start: time.Second, givesUp: true},
		"hung and killed":                {tree: itself, id: "top/x", busy: 5 * time.Minute, shutdown: supervisor.BrutalKill},
	} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var mu sync.Mutex
			var started []string
			book := journaled{func(ctx actor.Context) {
				switch msg := ctx.Message().(type) {
				case *actor.Started:
					mu.Lock()
					defer mu.Unlock()
					started = append(started, ctx.Self().GetId())
				case time.Duration:
					time.Sleep(msg)
				}
			}}
			spec := supervisor.Spec{Strategy: supervisor.OneForAll, MaxRestarts: c.restarts, Period: c.period, Children: []supervisor.Child{
				{ID: "x", Props: c.tree(actor.PropsFromProducer(func() actor.Actor { return book })), Shutdown: c.shutdown, Start: c.start},
				{ID: "sibling", Props: actor.PropsFromFunc(func(actor.Context) {})},
			}}
			if _, err := supervisor.StartWait(t.Context(), system.Root, spec, "top"); err != nil {
				t.Fatal(err)
			}
			actorstest.Sleep(time.Millisecond) // a plain actor does not wait for its children's start
			system.Root.Send(system.NewLocalPID(c.id), c.busy)
			actorstest.Sleep(time.Millisecond)
			system.Root.Stop(system.NewLocalPID("top/sibling"))
			actorstest.Sleep(10 * time.Minute)
			defer actorstest.Sleep(time.Minute)
			defer system.Root.Stop(system.NewLocalPID("top"))
			want := []string{c.id, c.id}
			if c.givesUp {
				want = want[:1]
			}
			if _, runs := system.ProcessRegistry.GetLocal("top"); runs == c.givesUp || !slices.Equal(started, want) {
				t.Errorf("%s: started as %q, want %q; the supervisor runs: %v", name, started, want, runs)
			}
		})
	}
}

// sleepyBook counts its starts, and sleeps for each duration that it gets.
func sleepyBook(starts *atomic.Int64) *actor.Props {
	return actor.PropsFromProducer(func() actor.Actor {
		return journaled{func(ctx actor.Context) {
			switch msg := ctx.Message().(type) {
			case *actor.Started:
				starts.Add(1)
			case time.Duration:
				time.Sleep(msg)
			}
		}}
	})
}

// fragileAbove spawns a child, and panics at any text.
func fragileAbove(child *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(ctx actor.Context) {
		switch ctx.Message().(type) {
		case *actor.Started:
			_, _ = ctx.SpawnNamed(child, "book")
		case string:
			panic("a bad request")
		}
	})
}

func TestTerminatePIDCallsOffTheWaitForAName(t *testing.T) {
	for _, busy := range []time.Duration{12 * time.Second, 5 * time.Minute} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			var starts atomic.Int64
			template := supervisor.Child{ID: "x", Props: fragileAbove(sleepyBook(&starts))}
			top := system.Root.Spawn(supervisor.Props(supervisor.Spec{Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{template}}))
			defer system.Root.Stop(top)
			pids, err := supervisor.StartMany(t.Context(), system, top, 1, 2)
			if err != nil {
				t.Fatal(err)
			}
			system.Root.Send(system.NewLocalPID(pids[0].GetId()+"/book"), busy)
			actorstest.Sleep(time.Millisecond)
			system.Root.Send(pids[0], "panic")
			actorstest.Sleep(8 * time.Second)
			if err := supervisor.TerminatePID(t.Context(), system, top, pids[0]); err != nil {
				t.Errorf("busy for %v: %v", busy, err)
			}
			actorstest.Sleep(10 * time.Minute)
			if n, err := supervisor.CountChildren(t.Context(), system, top); err != nil || n.Active != 1 || starts.Load() != 2 {
				t.Errorf("busy for %v: %+v after %d starts, %v", busy, n, starts.Load(), err)
			}
		})
	}
}
