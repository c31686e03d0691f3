package supervisor_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// endingWith returns a plain parent that stops itself when its child has ended.
func endingWith(child *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(c actor.Context) {
		switch c.Message().(type) {
		case *actor.Started:
			_, _ = c.SpawnNamed(child, "book")
		case *actor.Terminated:
			c.Stop(c.Self())
		}
	})
}

// stopTree stops a root. Its owner has to dismiss the lapses if no supervisor can tell that they are below it.
func stopTree(system *actor.ActorSystem, root *actor.PID, dismisses bool) {
	_ = system.Root.StopFuture(root).Wait()
	if dismisses {
		supervisor.DismissLapses(system, root.GetId())
	}
	actorstest.Sleep(time.Minute)
}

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
		"no parent":                  {itself, true},
		"a plain parent":             {belowPlain, true},
		"a supervisor":               {supervised(supervisor.Spec{}, 0), false},
		"a short start":              {supervised(supervisor.Spec{}, 20*time.Second), false},
		"a supervisor that gives up": {func(p *actor.Props) *actor.Props { return belowPlain(impatient(p)) }, true},
		"a root that gives up":       {impatient, true},
		"a short start that is given up": {
			func(p *actor.Props) *actor.Props {
				return belowPlain(supervised(supervisor.Spec{MaxRestarts: 2, Period: time.Hour}, 20*time.Second)(p))
			}, true,
		},
		"a significant child": {
			func(p *actor.Props) *actor.Props {
				books := supervisor.Child{ID: "books", Props: p, Restart: supervisor.Temporary, Significant: true}
				return belowPlain(supervisor.Props(supervisor.Spec{AutoShutdown: supervisor.AnySignificant, Children: []supervisor.Child{books}}))
			}, true,
		},
		"a parent that ends too": {endingWith, true},
		"the same name":          {respawning(func(c actor.Context, p *actor.Props, _ int) { _, _ = c.SpawnNamed(p, "books") }), false},
		"no name":                {respawning(func(c actor.Context, p *actor.Props, _ int) { c.Spawn(p) }), true},
		"another name":           {respawning(func(c actor.Context, p *actor.Props, n int) { _, _ = c.SpawnNamed(p, fmt.Sprint(n)) }), true},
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
				top, _ := system.Root.SpawnNamed(c.tree(fragileBooks(book)), "top")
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
				system.Root.Stop(system.NewLocalPID(above.GetId() + "/clerk"))
				if strings.HasPrefix(name, "a short start") { // the first supervisor ends before it has waited long
					time.AfterFunc(10*time.Second, func() { system.Root.Stop(above) })
				}
				want(20*time.Second, false, false)
				want(100*time.Second, true, true)
				want(2*time.Minute, c.afterwards, false)
				stopTree(system, top, !slices.Contains([]string{"no parent", "a supervisor", "a short start", "a root that gives up"}, name))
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

// A ledger is a scene in which a supervisor's book is busy, and is restarted meanwhile.
type ledger struct {
	t      *testing.T
	system *actor.ActorSystem
	starts atomic.Int64
}

func idle() *actor.Props { return actor.PropsFromFunc(func(actor.Context) {}) }

// fragileBooks returns a supervisor that bears one restart. An end of its clerk restarts the book, but not the children before them. The
// start of the book times out just before its wait for a name would.
func fragileBooks(book *actor.Props, before ...supervisor.Child) *actor.Props {
	return supervisor.Props(supervisor.Spec{
		Strategy: supervisor.RestForOne, MaxRestarts: 1, Period: time.Hour,
		Children: append(before, supervisor.Child{ID: "clerk", Props: idle()}, supervisor.Child{ID: "book", Props: book, Start: 24900 * time.Millisecond}),
	})
}

func (l *ledger) books(before ...supervisor.Child) *actor.Props {
	return fragileBooks(sleepyBook(&l.starts), before...)
}

func (l *ledger) restartBusyBook(books *actor.PID, busy time.Duration) {
	actorstest.Sleep(time.Second)
	l.system.Root.Send(l.system.NewLocalPID(books.GetId()+"/book"), busy)
	actorstest.Sleep(time.Millisecond)
	l.system.Root.Stop(l.system.NewLocalPID(books.GetId() + "/clerk"))
}

// restartByCommand replaces a book that is busy, and returns the error of RestartChild.
func (l *ledger) restartByCommand(books *actor.PID, busy time.Duration) error {
	actorstest.Sleep(time.Second)
	l.system.Root.Send(l.system.NewLocalPID(books.GetId()+"/book"), busy)
	actorstest.Sleep(time.Millisecond)
	ctx, cancel := context.WithTimeout(l.t.Context(), time.Minute)
	defer cancel()
	_ = supervisor.TerminateChild(ctx, l.system, books, "book")
	_, err := supervisor.RestartChild(ctx, l.system, books, "book")
	return err
}

func (l *ledger) want(lasts bool) {
	l.t.Helper()
	actorstest.Sleep(5 * time.Minute)
	if got := supervisor.Lapses(l.system); (len(got) > 0) != lasts {
		l.t.Errorf("the lapses are %+v", got)
	}
}

// slowToStop takes 20 s for its stop.
func slowToStop() supervisor.Child {
	return supervisor.Child{ID: "slow", Shutdown: time.Minute, Props: actor.PropsFromFunc(func(c actor.Context) {
		if _, is := c.Message().(*actor.Stopping); is {
			time.Sleep(20 * time.Second)
		}
	})}
}

func TestTheLapseOfARootLastsUntilItIsReplacedOrStopped(t *testing.T) {
	other := supervisor.Props(supervisor.Spec{MaxRestarts: -1, Children: []supervisor.Child{{ID: "x", Props: actor.PropsFromFunc(func(actor.Context) {})}}})
	endOther := func(suffix string) func(*ledger, *actor.PID) {
		return func(l *ledger, _ *actor.PID) {
			_, _ = process.StartWait(actorstest.Context(l.t), l.system.Root, other, "other")
			l.system.Root.Stop(l.system.NewLocalPID("other" + suffix))
		}
	}
	for name, c := range map[string]struct {
		do    func(l *ledger, books *actor.PID)
		lasts bool
	}{
		"nothing":            {func(*ledger, *actor.PID) {}, true},
		"a message":          {func(l *ledger, books *actor.PID) { l.system.Root.Send(books, "hello") }, true},
		"a stop of another":  {func(l *ledger, _ *actor.PID) { l.system.Root.Stop(l.system.NewLocalPID("other")) }, true},
		"another supervisor": {func(l *ledger, _ *actor.PID) { l.system.Root.Spawn(other) }, true},
		"another is stopped": {endOther(""), true},
		"another gives up":   {endOther("/x"), true},
		"one of its kind":    {func(l *ledger, _ *actor.PID) { l.system.Root.Spawn(l.books()) }, true},
		"a successor":        {func(l *ledger, books *actor.PID) { _, _ = l.system.Root.SpawnNamed(l.books(), books.GetId()) }, false},
		"one without a book": {func(l *ledger, books *actor.PID) { _, _ = l.system.Root.SpawnNamed(other, books.GetId()) }, true},
		"a remote namesake":  {func(l *ledger, books *actor.PID) { l.system.Root.Stop(actor.NewPID("elsewhere:1", books.GetId())) }, true},
		"a shorter name":     {func(l *ledger, _ *actor.PID) { l.system.Root.Stop(l.system.NewLocalPID("$")) }, true},
		"Stop":               {func(l *ledger, books *actor.PID) { l.system.Root.Stop(books) }, false},
		"StopFuture":         {func(l *ledger, books *actor.PID) { _ = l.system.Root.StopFuture(books).Wait() }, false},
		"Poison":             {func(l *ledger, books *actor.PID) { l.system.Root.Poison(books) }, false},
	} {
		for way, spawn := range map[string]func(*ledger) *actor.PID{
			"Spawn": func(l *ledger) *actor.PID { return l.system.Root.Spawn(l.books()) },
			"a name below another": func(l *ledger) *actor.PID {
				_, _ = l.system.Root.SpawnNamed(actor.PropsFromFunc(func(actor.Context) {}), "shop")
				books, _ := l.system.Root.SpawnNamed(l.books(), "shop/books")
				return books
			},
			"guardian": func(l *ledger) *actor.PID {
				return l.system.Root.Spawn(l.books().Configure(actor.WithGuardian(actor.DefaultSupervisorStrategy())))
			},
			"StartWait": func(l *ledger) *actor.PID {
				books, _ := process.StartWait(actorstest.Context(l.t), l.system.Root, l.books(), "")
				return books
			},
		} {
			t.Run(way+", "+name, func(t *testing.T) {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					l := &ledger{t: t, system: system}
					books := spawn(l)
					l.restartBusyBook(books, time.Minute)
					l.want(true)
					c.do(l, books)
					l.want(c.lasts)
					system.Root.Stop(books)
					l.want(false)
				})
			})
		}
	}
}

func TestTheLapseOfARootEndsIfItIsStoppedWhileItGivesUp(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		books := system.Root.Spawn(l.books(slowToStop()))
		l.restartBusyBook(books, time.Minute)
		actorstest.Sleep(40 * time.Second)
		system.Root.Stop(books)
		l.want(false)
	})
}

// The first root has left its book behind. The error of StartWait comes without a PID that its caller could stop.
func TestARootThatFailsItsStartLeavesALapseUnlessStartWaitSaysSo(t *testing.T) {
	for _, waits := range []bool{true, false} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			l := &ledger{t: t, system: system}
			first, _ := system.Root.SpawnNamed(l.books(), "books")
			actorstest.Sleep(time.Second)
			system.Root.Send(system.NewLocalPID("books/book"), time.Minute)
			actorstest.Sleep(time.Millisecond)
			_ = system.Root.StopFuture(first).Wait()
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			patient := supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: sleepyBook(&l.starts)}}}
			if !waits {
				_, _ = system.Root.SpawnNamed(l.books(), "books")
			} else if _, err := supervisor.StartWait(ctx, system.Root, patient, "books"); !errors.Is(err, actor.ErrNameExists) {
				t.Errorf("StartWait returns %v", err)
			}
			l.want(!waits)
			system.Root.Stop(first)
		})
	}
}

// The lower supervisor is stopped while it waits, and the upper one gives up. The name comes free at any time around that.
func TestALapseOutlastsTheSlowEndOfItsSupervisors(t *testing.T) {
	for busy := 10 * time.Second; busy < 2*time.Minute; busy += 5 * time.Second {
		for name, shape := range map[string]func(*ledger) []supervisor.Child{
			"the lower one is slow": func(l *ledger) []supervisor.Child {
				return []supervisor.Child{{ID: "books", Props: l.books(slowToStop()), Type: supervisor.Supervisor, Start: 4 * time.Second}}
			},
			"the upper one is slow": func(l *ledger) []supervisor.Child {
				return []supervisor.Child{slowToStop(), {ID: "books", Props: l.books(), Type: supervisor.Supervisor, Start: 4 * time.Second}}
			},
		} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				l := &ledger{t: t, system: system}
				top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{MaxRestarts: 1, Period: time.Hour, Children: shape(l)}), "top")
				actorstest.Sleep(time.Second)
				system.Root.Send(system.NewLocalPID("top/books/book"), busy)
				actorstest.Sleep(time.Millisecond)
				system.Root.Stop(system.NewLocalPID("top/books"))
				for range 300 {
					actorstest.Sleep(time.Second)
					supervisor.Lapses(system) // as a member does
				}
				_, runs := system.ProcessRegistry.GetLocal("top/books/book")
				if got := supervisor.Lapses(system); runs == (len(got) > 0) {
					t.Errorf("%s, busy for %v: the book runs: %v; %+v", name, busy, runs, got)
				}
				system.Root.Stop(top)
				l.want(false)
			})
		}
	}
}

// The upper supervisor gives up for another child, and is slow to reach the lower one, which gives up meanwhile.
func TestALapseOutlastsAnUpperSupervisorThatGivesUpForAnotherChild(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{MaxRestarts: -1, Children: []supervisor.Child{
			{ID: "books", Props: l.books()}, slowToStop(), {ID: "x", Props: actor.PropsFromFunc(func(actor.Context) {})},
		}}), "top")
		l.restartBusyBook(system.NewLocalPID("top/books"), time.Minute)
		actorstest.Sleep(20 * time.Second)
		system.Root.Stop(system.NewLocalPID("top/x"))
		l.want(true)
		system.Root.Stop(top)
		l.want(false)
	})
}

// The book waits for some seconds, and then a start runs out of time, or a supervisor gives up for another child.
func TestALapseOutlastsAWaitThatUsesUpAStart(t *testing.T) {
	slowToStart := func(receive actor.ReceiveFunc) actor.ReceiveFunc {
		return func(c actor.Context) {
			if _, starts := c.Message().(*actor.Started); starts {
				time.Sleep(10 * time.Second)
			}
			receive(c)
		}
	}
	sleepy := func(c actor.Context) {
		if busy, is := c.Message().(time.Duration); is {
			time.Sleep(busy)
		}
	}
	t.Run("of the book", func(t *testing.T) {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			l := &ledger{t: t, system: system}
			books := system.Root.Spawn(fragileBooks(actor.PropsFromProducer(func() actor.Actor { return journaled{slowToStart(sleepy)} })))
			defer system.Root.Stop(books)
			actorstest.Sleep(time.Minute)
			if err := l.restartByCommand(books, 27*time.Second); !errors.Is(err, process.ErrTimeout) {
				t.Errorf("RestartChild returns %v", err)
			}
			l.want(true)
		})
	})
	for name, c := range map[string]struct {
		start     time.Duration
		byCommand bool
		then      func(*ledger)
		lasts     bool
	}{
		"of its supervisor, by a command": {start: 15 * time.Second, byCommand: true, lasts: true},
		"of its supervisor":               {start: 15 * time.Second, lasts: true},
		"of nobody":                       {},
		"of nobody, and the top gives up later": {then: func(l *ledger) {
			actorstest.Sleep(5 * time.Minute)
			for range 2 {
				l.system.Root.Stop(l.system.NewLocalPID("top/books"))
				actorstest.Sleep(15 * time.Second)
			}
		}},
		"of nobody, and a much later one fails": {then: func(l *ledger) {
			actorstest.Sleep(40 * time.Minute)
			l.system.Root.Stop(l.system.NewLocalPID("top/books/clerk"))
			actorstest.Sleep(30 * time.Minute)
			_ = l.system.Root.StopFuture(l.system.NewLocalPID("top/books")).Wait()
			actorstest.Sleep(time.Minute)
			_ = l.system.Root.StopFuture(l.system.NewLocalPID("top/books")).Wait()
			actorstest.Sleep(time.Second)
			_, _ = l.system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{
				{ID: "x", Props: actor.PropsFromFunc(slowToStart(sleepy)), Start: time.Second},
			}}), "top")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				l := &ledger{t: t, system: system}
				books := supervisor.Props(supervisor.Spec{Strategy: supervisor.RestForOne, Children: []supervisor.Child{
					{ID: "clerk", Props: idle()}, {ID: "book", Props: sleepyBook(&l.starts)}, {ID: "api", Props: actor.PropsFromFunc(slowToStart(sleepy))},
				}})
				top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{MaxRestarts: 1, Period: 2 * time.Minute, Children: []supervisor.Child{
					{ID: "books", Props: books, Type: supervisor.Supervisor, Start: c.start},
				}}), "top")
				defer system.Root.Stop(top)
				actorstest.Sleep(time.Minute)
				system.Root.Send(system.NewLocalPID("top/books/book"), 15*time.Second)
				actorstest.Sleep(time.Millisecond)
				if c.byCommand {
					_ = supervisor.TerminateChild(t.Context(), system, top, "books")
					_, _ = supervisor.RestartChild(t.Context(), system, top, "books")
				} else {
					system.Root.Stop(system.NewLocalPID("top/books"))
				}
				actorstest.Sleep(time.Minute)
				if l.starts.Load() != 2 {
					t.Errorf("%d starts", l.starts.Load())
				}
				if c.then != nil {
					c.then(l)
				}
				l.want(c.lasts)
			})
		})
	}
}

func TestAWaitForANameCostsNoSibling(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		books, _ := supervisor.StartWait(actorstest.Context(t), system.Root, supervisor.Spec{
			Strategy: supervisor.RestForOne, MaxRestarts: 1, Period: time.Hour,
		}, "books")
		defer system.Root.Stop(books)
		tenant, _ := supervisor.StartChild(actorstest.Context(t), system, books, supervisor.Child{ID: "tenant", Props: idle()})
		_, _ = supervisor.StartChild(actorstest.Context(t), system, books, supervisor.Child{ID: "clerk", Props: idle()})
		_, _ = supervisor.StartChild(actorstest.Context(t), system, books, supervisor.Child{ID: "book", Props: sleepyBook(&l.starts)})
		l.restartBusyBook(books, 8*time.Minute)
		l.want(true)
		l.want(false)
		if err := process.Touch(actorstest.Context(t), system, tenant); err != nil || l.starts.Load() != 2 {
			t.Errorf("%d starts of the book; the tenant: %v", l.starts.Load(), err)
		}
	})
}

// A worker has the error of a wait for a name. After its first start it fails with that, in its start or later.
func TestAChildThatOnlyRepeatsTheErrorOfAWaitUsesUpItsRestarts(t *testing.T) {
	for _, strategy := range []supervisor.Strategy{supervisor.OneForOne, supervisor.SimpleOneForOne} {
		for after, want := range map[time.Duration]int64{0: 4, time.Minute: 3} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				l := &ledger{t: t, system: system}
				books := system.Root.Spawn(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: sleepyBook(&l.starts)}}}))
				defer system.Root.Stop(books)
				held := l.restartByCommand(books, time.Minute)
				var starts atomic.Int64
				worker := actor.PropsFromFunc(func(c actor.Context) {
					switch c.Message().(type) {
					case *actor.Started:
						if n := starts.Add(1); after == 0 && n > 1 && n < 100 {
							panic(held)
						}
						c.SetReceiveTimeout(time.Minute)
					case *actor.ReceiveTimeout:
						panic(held)
					}
				})
				top := system.Root.Spawn(supervisor.Props(supervisor.Spec{
					Strategy: strategy, MaxRestarts: 2, Period: time.Hour, Children: []supervisor.Child{{ID: "worker", Props: worker}},
				}))
				defer system.Root.Stop(top)
				if strategy == supervisor.SimpleOneForOne {
					_, _ = supervisor.StartOne(t.Context(), system, top, nil)
				}
				actorstest.Sleep(10 * time.Minute)
				if starts.Load() != want {
					t.Errorf("%v, failing after %v: %d starts, want %d", strategy, after, starts.Load(), want)
				}
			})
		}
	}
}

// Two starts of the book time out. The clerk ends again some time after the book is back, which is one restart too many.
func TestALapseReturnsIfItsWaitsHaveUsedUpTheRestarts(t *testing.T) {
	for _, period := range []time.Duration{time.Hour, 24 * time.Hour} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			l := &ledger{t: t, system: system}
			books := system.Root.Spawn(supervisor.Props(supervisor.Spec{Strategy: supervisor.RestForOne, MaxRestarts: 3, Period: period, Children: []supervisor.Child{
				{ID: "clerk", Props: idle()}, {ID: "book", Props: sleepyBook(&l.starts), Start: 10 * time.Second},
			}}))
			l.restartBusyBook(books, 30*time.Second)
			actorstest.Sleep(period / 2)
			l.want(false)
			system.Root.Stop(system.NewLocalPID(books.GetId() + "/clerk"))
			l.want(true)
		})
	}
}

// The book is back, and its root is replaced by one that gives up for a reason of its own.
func TestALapseDoesNotReturnForASupervisorThatIsYoungerThanItsEnd(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		top, _ := system.Root.SpawnNamed(belowPlain(l.books()), "top")
		l.restartBusyBook(system.NewLocalPID("top/book"), 10*time.Second)
		l.want(false)
		stopTree(system, top, false)
		top, _ = system.Root.SpawnNamed(belowPlain(l.books()), "top")
		defer system.Root.Stop(top)
		for range 2 {
			actorstest.Sleep(time.Second)
			system.Root.Stop(system.NewLocalPID("top/book/clerk"))
		}
		l.want(false)
	})
}

// A supervisor has given up on its book, and another one of that name does so later.
func TestADismissalOfAnEarlierLapseKeepsTheLaterOne(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		books, _ := system.Root.SpawnNamed(l.books(), "books")
		l.restartBusyBook(books, 8*time.Minute)
		l.want(true)
		earlier := supervisor.Lapses(system)[0]
		_, _ = system.Root.SpawnNamed(l.books(), "books")
		l.want(true)
		earlier.Dismiss(system)
		l.want(true)
		supervisor.Lapses(system)[0].Dismiss(system)
		l.want(false)
	})
}

// "acme/eu" is a sibling of "acme", and the books are at or below it.
func TestTheEndOfASiblingWithAShorterNameChangesNoLapse(t *testing.T) {
	tiers := map[string]func(*actor.Props) *actor.Props{"plain": belowPlain, "supervisor": func(p *actor.Props) *actor.Props {
		return supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: p, Restart: supervisor.Temporary}}})
	}}
	for _, above := range []string{"", "plain", "supervisor", "plain plain", "plain supervisor", "supervisor plain", "supervisor supervisor"} {
		for _, top := range []string{"", "top/"} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				l := &ledger{t: t, system: system}
				eu, books := l.books(), top+"acme/eu"
				for tier := range strings.FieldsSeq(above) {
					eu, books = tiers[tier](eu), books+"/book"
				}
				acme := supervisor.Props(supervisor.Spec{})
				roots := map[string]*actor.Props{"acme": acme, "acme/eu": eu}
				if top != "" {
					roots = map[string]*actor.Props{"top": supervisor.Props(supervisor.Spec{Children: []supervisor.Child{
						{ID: "acme", Props: acme}, {ID: "acme/eu", Props: eu, Restart: supervisor.Temporary},
					}})}
				}
				for name, props := range roots {
					root, _ := system.Root.SpawnNamed(props, name)
					defer system.Root.Stop(root)
				}
				l.restartBusyBook(system.NewLocalPID(books), time.Minute)
				l.want(true)
				_ = supervisor.TerminateChild(actorstest.Context(t), system, system.NewLocalPID(top+"acme"), "eu")
				_ = supervisor.TerminateChild(actorstest.Context(t), system, system.NewLocalPID("top"), "acme")
				for range 2 { // the second one is a dead letter
					stopTree(system, system.NewLocalPID("acme"), false)
				}
				if len(supervisor.Lapses(system)) != 1 {
					t.Errorf("%s, below %q: the lapse has ended", books, above)
				}
			})
		}
	}
}

// The book is back when a supervisor with a shorter name gives up.
func TestASiblingWithAShorterNameThatGivesUpBringsNoLapseBack(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		_, _ = system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{MaxRestarts: -1, Period: time.Hour, Children: []supervisor.Child{{ID: "x", Props: idle()}}}), "acme")
		eu, _ := system.Root.SpawnNamed(l.books(), "acme/eu")
		defer system.Root.Stop(eu)
		l.restartBusyBook(eu, 10*time.Second)
		l.want(false)
		system.Root.Stop(system.NewLocalPID("acme/x"))
		l.want(false)
	})
}

// Four waits take three seconds each, and are twenty apart. The fifth is long.
func TestShortWaitsDoNotAddUpToALapse(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		books, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, Children: []supervisor.Child{
			{ID: "book", Props: sleepyBook(&l.starts)}, {ID: "x", Props: actor.PropsFromFunc(func(actor.Context) {})},
		}}), "books")
		defer system.Root.Stop(books)
		for _, busy := range []time.Duration{8, 8, 8, 8, 400} {
			actorstest.Sleep(time.Second)
			system.Root.Send(system.NewLocalPID("books/book"), busy*time.Second)
			actorstest.Sleep(time.Millisecond)
			system.Root.Stop(system.NewLocalPID("books/x"))
			for range 20 {
				actorstest.Sleep(time.Second)
				if got := supervisor.Lapses(system); len(got) > 0 {
					t.Errorf("the lapses are %+v", got)
				}
			}
		}
		l.want(true)
		l.want(false)
		if got := l.starts.Load(); got != 6 {
			t.Errorf("%d starts", got)
		}
	})
}

// RestartChild has timed out, and the name has come free since.
func TestALapseOfAFailedCommandEndsWithACommandThatIsCarriedOut(t *testing.T) {
	type command = func(context.Context, *actor.ActorSystem, *actor.PID, string) error
	restart := func(ctx context.Context, system *actor.ActorSystem, sup *actor.PID, id string) error {
		_, err := supervisor.RestartChild(ctx, system, sup, id)
		return err
	}
	for name, c := range map[string]struct {
		do      command
		sup, id string
		lasts   bool
	}{
		"RestartChild":         {restart, "top/books", "book", false},
		"TerminateChild":       {supervisor.TerminateChild, "top/books", "book", false},
		"DeleteChild":          {supervisor.DeleteChild, "top/books", "book", false},
		"its supervisor":       {supervisor.TerminateChild, "top", "books", false},
		"a refused command":    {supervisor.DeleteChild, "top", "books", true},
		"a grandchild":         {supervisor.TerminateChild, "top", "books/book", true},
		"a similar ID":         {supervisor.TerminateChild, "top/books", "boo", true},
		"a start of a sibling": {restart, "top/books", "x", true},
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				l := &ledger{t: t, system: system}
				books := supervisor.Props(supervisor.Spec{Children: []supervisor.Child{
					{ID: "book", Props: sleepyBook(&l.starts), Start: 3 * time.Second},
					{ID: "x", Props: actor.PropsFromFunc(func(actor.Context) {}), Restart: supervisor.Transient},
				}})
				top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "books", Props: books}}}), "top")
				defer system.Root.Stop(top)
				_ = l.restartByCommand(system.NewLocalPID("top/books"), time.Minute)
				_ = supervisor.TerminateChild(actorstest.Context(t), system, system.NewLocalPID("top/books"), "x")
				l.want(true)
				_ = c.do(actorstest.Context(t), system, system.NewLocalPID(c.sup), c.id)
				l.want(c.lasts)
			})
		})
	}
}

// The child runs under a substitute name, and spawns its book on request. That panic is one failure too many, so nobody waits.
func TestARefusalThatEndsTheSupervisorIsALapse(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		clerk := actor.PropsFromFunc(func(c actor.Context) {
			switch msg := c.Message().(type) {
			case string:
				_, _ = c.SpawnNamed(sleepyBook(&l.starts), msg)
			case time.Duration:
				time.Sleep(msg)
			}
		})
		top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{MaxRestarts: -1, Children: []supervisor.Child{{ID: "clerk", Props: clerk}}}), "top")
		actorstest.Sleep(time.Second)
		system.Root.Send(system.NewLocalPID("top/clerk"), time.Minute)
		actorstest.Sleep(time.Millisecond)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		_ = supervisor.TerminateChild(ctx, system, top, "clerk")
		substitute, _ := supervisor.RestartChild(ctx, system, top, "clerk")
		system.Root.Send(substitute, "book")
		l.want(true)
	})
}

// The plain root is stopped while the book's supervisor waits, or afterwards. It might have stopped itself.
func TestALapseOutlastsAPlainRootUntilItIsDismissed(t *testing.T) {
	for _, after := range []time.Duration{10 * time.Second, 2 * time.Minute} {
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			l := &ledger{t: t, system: system}
			top, _ := system.Root.SpawnNamed(belowPlain(belowPlain(l.books())), "top")
			l.restartBusyBook(system.NewLocalPID("top/book/book"), time.Minute)
			actorstest.Sleep(after)
			for range 2 {
				stopTree(system, top, false)
				l.want(true)
			}
			supervisor.DismissLapses(system, "to")
			l.want(true)
			supervisor.DismissLapses(system, "top")
			l.want(false)
		})
	}
}

// The second supervisor gives up during its start, and the name comes free in the back-off after that.
func TestALapseLastsThroughABackOff(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		top, _ := supervisor.StartWait(actorstest.Context(t), system.Root, supervisor.Spec{
			MaxRestarts: 5, Period: time.Hour, Backoff: supervisor.Backoff{Min: 4 * time.Minute, Max: 4 * time.Minute},
			Children: []supervisor.Child{{ID: "books", Props: l.books()}},
		}, "top")
		defer system.Root.Stop(top)
		books := system.NewLocalPID("top/books")
		l.restartBusyBook(books, 6*time.Minute)
		actorstest.Sleep(2 * time.Minute)
		other, _ := supervisor.StartWait(actorstest.Context(t), system.Root, supervisor.Spec{
			Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{{ID: "books", Props: l.books()}},
		}, "other")
		defer system.Root.Stop(other)
		actorstest.Sleep(5 * time.Minute)
		_ = supervisor.TerminatePID(actorstest.Context(t), system, other, books)
		_ = supervisor.TerminateChild(actorstest.Context(t), system, top, "other")
		if err := supervisor.DeleteChild(actorstest.Context(t), system, top, "books"); !errors.Is(err, supervisor.ErrRestarting) {
			t.Errorf("DeleteChild returns %v", err)
		}
		if got := supervisor.Lapses(system); len(got) != 1 || got[0].IsHeld {
			t.Errorf("in the back-off: %+v", got)
		}
		l.want(false)
	})
}

// A sibling fails while the supervisor that has given up stops its children.
func TestALapseOutlastsARestartThatDropsItsSupervisor(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, Children: []supervisor.Child{
			{ID: "x", Props: actor.PropsFromFunc(func(actor.Context) {})},
			{ID: "books", Props: l.books(slowToStop()), Type: supervisor.Supervisor, Restart: supervisor.Temporary},
		}}), "top")
		defer system.Root.Stop(top)
		l.restartBusyBook(system.NewLocalPID("top/books"), time.Minute)
		actorstest.Sleep(40 * time.Second)
		system.Root.Stop(system.NewLocalPID("top/x"))
		l.want(true)
	})
}

func TestALapseEndsWhenTheSupervisorThatHasGivenUpIsRemoved(t *testing.T) {
	type removal = func(ctx context.Context, system *actor.ActorSystem, top, books *actor.PID) error
	terminate := func(ctx context.Context, system *actor.ActorSystem, top, _ *actor.PID) error {
		return supervisor.TerminateChild(ctx, system, top, "books")
	}
	stop := func(_ context.Context, system *actor.ActorSystem, _, books *actor.PID) error {
		return system.Root.StopFuture(books).Wait()
	}
	for name, c := range map[string]struct {
		strategy supervisor.Strategy
		restart  supervisor.Restart
		remove   removal
		lasts    bool
	}{
		"TerminateChild":    {supervisor.OneForOne, supervisor.Permanent, terminate, false},
		"TerminatePID":      {supervisor.SimpleOneForOne, supervisor.Permanent, supervisor.TerminatePID, false},
		"a temporary child": {supervisor.OneForOne, supervisor.Temporary, terminate, false},
		"Stop":              {supervisor.OneForOne, supervisor.Temporary, stop, true}, // a parent that ends sends one too
	} {
		t.Run(name, func(t *testing.T) {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				l := &ledger{t: t, system: system}
				top, _ := supervisor.StartWait(actorstest.Context(t), system.Root, supervisor.Spec{
					Strategy: c.strategy, Backoff: supervisor.Backoff{Min: time.Hour, Max: time.Hour},
					Children: []supervisor.Child{{ID: "books", Props: l.books(), Restart: c.restart}},
				}, "top")
				defer system.Root.Stop(top)
				books := system.NewLocalPID("top/books")
				if c.strategy == supervisor.SimpleOneForOne {
					books, _ = supervisor.StartOne(actorstest.Context(t), system, top, nil)
				}
				l.restartBusyBook(books, time.Minute)
				l.want(true)
				if err := c.remove(actorstest.Context(t), system, top, books); err != nil && !errors.Is(err, supervisor.ErrNotFound) {
					t.Error(err)
				}
				l.want(c.lasts)
			})
		})
	}
}

// The second clerk is abandoned under a substitute name, and then spawns a book that nobody needs.
func TestARefusalBelowAnAbandonedChildIsNoLapse(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		l := &ledger{t: t, system: system}
		clerk := actor.PropsFromFunc(func(c actor.Context) {
			if busy, is := c.Message().(time.Duration); is {
				time.Sleep(busy)
				if c.Self().GetId() != "top/clerk" {
					_, _ = c.SpawnNamed(sleepyBook(&l.starts), "book")
				}
			}
		})
		top, _ := system.Root.SpawnNamed(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "clerk", Props: clerk}}}), "top")
		actorstest.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		latest := system.NewLocalPID("top/clerk")
		for range 2 {
			system.Root.Send(latest, 20*time.Second)
			actorstest.Sleep(time.Millisecond)
			_ = supervisor.TerminateChild(ctx, system, top, "clerk")
			latest, _ = supervisor.RestartChild(ctx, system, top, "clerk")
		}
		if latest.GetId() == "top/clerk" || latest == nil {
			t.Errorf("the third clerk is %v", latest)
		}
		l.want(false)
	})
}
