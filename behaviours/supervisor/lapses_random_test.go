package supervisor_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"pgregory.net/rapid"

	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A hangScene is a book below a drawn line of ancestors. The book hangs, and its sibling crashes meanwhile.
type hangScene struct {
	Ancestors []ancestor // from the book's supervisor upwards
	AddedBy   string     // "StartChild" or "StartOne" if no later supervisor has the book
	SlowStart string     // the ID of the child whose start takes two seconds
	Hang      time.Duration
	IsAtEnd   bool // the book hangs in Stopped, when Proto.Actor has freed its name
	RootName  string
}

// An ancestor is a supervisor of the next lower one, or a plain parent.
type ancestor struct {
	Kind            string
	Strategy        supervisor.Strategy
	Restart         supervisor.Restart
	MaxRestarts     int
	Period, Backoff time.Duration
	Start, Shutdown time.Duration
}

func drawOne[T any](t *rapid.T, from ...T) T { return rapid.SampledFrom(from).Draw(t, "") }

func drawHangScene(t *rapid.T) hangScene {
	const s = time.Second
	scene := hangScene{
		AddedBy: drawOne(t, "", "", "StartChild", "StartOne"), SlowStart: drawOne(t, "", "book", "x"), RootName: drawOne(t, "top", "eu/top", ""),
		Hang: time.Duration(rapid.IntRange(1, 70).Draw(t, "hang"))*s + drawOne(t, 3*time.Minute, s/2, s/2),
	}
	scene.IsAtEnd = drawOne(t, false, false, true)
	for i := range rapid.IntRange(1, 4).Draw(t, "depth") {
		a := ancestor{
			Kind:     drawOne(t, "supervisor", "supervisor", "supervisor", "ignores", "ends", "respawns", "respawns unnamed"),
			Strategy: drawOne(t, supervisor.OneForOne, supervisor.OneForAll), MaxRestarts: drawOne(t, 1, 2, 20),
			Restart: drawOne(t, supervisor.Permanent, supervisor.Permanent, supervisor.Transient, supervisor.Temporary),
			Period:  drawOne(t, 0, time.Hour, 24*time.Hour), Backoff: drawOne(t, 0, 2*s, 70*s), Start: drawOne(t, 0, 3*s, 25*s), Shutdown: drawOne(t, 0, s, 20*s),
		}
		if i == 0 {
			a.Kind, a.Strategy, a.Restart = "supervisor", supervisor.OneForAll, supervisor.Permanent
		}
		scene.Ancestors = append(scene.Ancestors, a)
	}
	return scene
}

func (a ancestor) child(id string, props *actor.Props) supervisor.Child {
	return supervisor.Child{ID: id, Props: props, Restart: a.Restart, Start: a.Start, Shutdown: a.Shutdown}
}

func (a ancestor) supervising(children ...supervisor.Child) *actor.Props {
	return supervisor.Props(supervisor.Spec{
		Strategy: a.Strategy, MaxRestarts: a.MaxRestarts, Period: a.Period, Backoff: supervisor.Backoff{Min: a.Backoff, Max: a.Backoff},
		Children: children,
	})
}

func (a ancestor) above(child *actor.Props) *actor.Props {
	switch a.Kind {
	case "supervisor":
		return a.supervising(a.child("lower", child))
	case "ignores":
		return belowPlain(child)
	case "ends":
		return endingWith(child)
	}
	return actor.PropsFromProducer(func() actor.Actor {
		isStopping := false
		return actor.ReceiveFunc(func(c actor.Context) {
			switch c.Message().(type) {
			case *actor.Stopping:
				isStopping = true
			case *actor.Started, *actor.Terminated:
				switch {
				case isStopping:
				case a.Kind == "respawns":
					_, _ = c.SpawnNamed(child, "lower")
				default:
					c.Spawn(child)
				}
			}
		})
	})
}

// A census knows the books that would answer now, from their own word.
type census struct {
	mu     sync.Mutex
	living []*actor.PID
	parent *actor.PID
	hung   string // the name of the book that hangs
	twin   string // that name, if a book has started under it meanwhile
}

func (s hangScene) start(id string) {
	if id == s.SlowStart {
		time.Sleep(2 * time.Second)
	}
}

func (s hangScene) book(c *census) *actor.Props {
	using := func(next actor.ReceiverFunc) actor.ReceiverFunc { return next } // in the place of persistence.Using
	return actor.PropsFromProducer(func() actor.Actor {
		var lastStep time.Duration
		return journaled{func(ctx actor.Context) {
			if _, starts := ctx.Message().(*actor.Started); starts {
				s.start("book")
			}
			c.note(ctx)
			switch msg := ctx.Message().(type) {
			case time.Duration:
				if s.IsAtEnd {
					lastStep = msg
				} else {
					c.hang(ctx.Self(), msg)
				}
			case *actor.Stopped:
				if lastStep > 0 {
					c.hang(ctx.Self(), lastStep)
				}
			}
		}}
	}, actor.WithReceiverMiddleware(using))
}

func (c *census) note(ctx actor.Context) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch ctx.Message().(type) {
	case *actor.Started:
		c.living = append(c.living, ctx.Self())
		if ctx.Self().GetId() == c.hung {
			c.twin = c.hung
		}
	case *actor.Stopping, time.Duration:
		c.living = slices.DeleteFunc(c.living, func(pid *actor.PID) bool { return pid == ctx.Self() })
	}
}

func (c *census) hang(book *actor.PID, d time.Duration) {
	c.mu.Lock()
	c.hung = book.GetId()
	c.mu.Unlock()
	time.Sleep(d)
	c.mu.Lock()
	c.hung = ""
	c.mu.Unlock()
}

func (c *census) has(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.living, func(pid *actor.PID) bool { return pid.GetId() == name })
}

func (s hangScene) props(c *census) *actor.Props {
	lowest := s.Ancestors[0]
	sibling := supervisor.Child{ID: "x", Props: actor.PropsFromFunc(func(ctx actor.Context) {
		if _, starts := ctx.Message().(*actor.Started); starts {
			c.mu.Lock()
			c.parent = ctx.Parent()
			c.mu.Unlock()
			s.start("x")
		}
	})}
	props := lowest.supervising(sibling)
	switch s.AddedBy {
	case "":
		props = lowest.supervising(lowest.child("book", s.book(c)), sibling)
	case "StartOne":
		lowest.Strategy = supervisor.SimpleOneForOne
		props = lowest.supervising(lowest.child("session", fragileAbove(s.book(c)))).Configure(actor.WithOnInit(func(ctx actor.Context) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.parent = ctx.Self()
		}))
	}
	for _, a := range s.Ancestors[1:] {
		props = a.above(props)
	}
	return props
}

// isTraceable reports whether the root is a supervisor, and each plain ancestor is the parent of one.
func (s hangScene) isTraceable() bool {
	isPlain := func(a ancestor) bool { return a.Kind != "supervisor" }
	for i, a := range s.Ancestors {
		if isPlain(a) && (i == len(s.Ancestors)-1 || isPlain(s.Ancestors[i+1])) {
			return false
		}
	}
	return true
}

// play returns what is wrong, or "", and whether the book has stayed down.
func (s hangScene) play(ctx context.Context, system *actor.ActorSystem) (problem string, isDown bool) {
	var c census
	props := s.props(&c)
	spawn := func() *actor.PID { return system.Root.Spawn(props) }
	var root *actor.PID
	if s.RootName == "" {
		root = spawn()
	} else {
		root, _ = system.Root.SpawnNamed(props, s.RootName)
	}
	actorstest.Sleep(10 * time.Second)
	books := c.parent
	name := books.GetId() + "/book"
	crash := func() { system.Root.Stop(system.NewLocalPID(books.GetId() + "/x")) }
	switch s.AddedBy {
	case "StartChild":
		_, _ = supervisor.StartChild(ctx, system, books, s.Ancestors[0].child("book", s.book(&c)))
	case "StartOne":
		session, _ := supervisor.StartOne(ctx, system, books, nil)
		name, crash = session.GetId()+"/book", func() { system.Root.Send(session, "panic") }
		actorstest.Sleep(3 * time.Second)
	}
	stands := func() bool { return len(supervisor.Lapses(system)) > 0 }
	judge := func(when string, want bool) {
		if problem == "" && stands() != want {
			problem = fmt.Sprintf("%s: %s runs: %v; the lapses are %+v", when, name, c.has(name), supervisor.Lapses(system))
		}
	}
	if !c.has(name) {
		problem = "the book has not started"
	}
	system.Root.Send(system.NewLocalPID(name), s.Hang)
	actorstest.Sleep(time.Millisecond)
	crash()
	for elapsed := time.Duration(0); elapsed < 12*time.Minute; elapsed += 5 * time.Second {
		actorstest.Sleep(5 * time.Second)
		if isInLongHang := elapsed > 2*time.Minute && elapsed+5*time.Second < s.Hang; stands() && c.has(name) || isInLongHang {
			judge(fmt.Sprint("after ", elapsed), !c.has(name))
		}
	}
	if isDown = !c.has(name); c.twin != "" {
		problem = c.twin + " has started beside its predecessor"
	}
	judge("in the end", isDown)
	tenant := spawn()
	actorstest.Sleep(time.Minute)
	judge("beside another tree of its kind", isDown)
	stopTree(system, tenant, true)
	judge("after the stop of that tree", isDown)
	stopTree(system, root, !s.isTraceable())
	judge("after its own stop", false)
	return problem, isDown
}

func (s hangScene) run(t *testing.T) (problem string, isDown bool) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) { problem, isDown = s.play(t.Context(), system) })
	return problem, isDown
}

func TestALapseStandsExactlyWhileARandomTreeLacksItsPersistentActor(t *testing.T) {
	for start, staysDown := range map[time.Duration]bool{0: false, 3 * time.Second: true} { // the scenes have both outcomes
		scene := hangScene{Hang: 3 * time.Minute, Ancestors: []ancestor{
			{Kind: "supervisor", Strategy: supervisor.OneForAll, Restart: supervisor.Permanent, MaxRestarts: 1, Period: time.Hour, Start: start},
		}}
		if problem, isDown := scene.run(t); problem != "" || isDown != staysDown {
			t.Errorf("with a start of %v, the book has stayed down: %v. %s", start, isDown, problem)
		}
	}
	for range 5 {
		rapid.Check(t, func(rt *rapid.T) {
			scene := drawHangScene(rt)
			if problem, _ := scene.run(t); problem != "" { // rapid must fail outside of the bubble
				rt.Fatalf("%s\n%+v", problem, scene)
			}
		})
	}
}
