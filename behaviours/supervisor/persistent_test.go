package supervisor_test

import (
	"fmt"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to guard the journals of users' actors
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled actor writes an event for each entry, and another at Stopping.
type journaled struct {
	persistence.Mixin
	store *store
}

// An entry is written after a wait, and its write takes a time.
type entry struct{ after, takes time.Duration }

func (j *journaled) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *persistence.ReplayComplete:
		j.store.note("replayed", j.Name())
		j.store.latest.Store(c.Self())
	case entry:
		time.Sleep(msg.after)
		j.PersistReceive(durationpb.New(msg.takes))
	case *actor.Stopping:
		j.PersistReceive(durationpb.New(0))
	}
}

// A store notes the replays and writes, with their times.
type store struct {
	persistence.ProviderState
	began  time.Time
	latest atomic.Pointer[actor.PID] // the latest actor that has replayed

	mu    sync.Mutex
	notes []string
}

func newStore() *store {
	return &store{ProviderState: persistence.NewInMemoryProvider(100), began: time.Now()}
}

func (s *store) GetState() persistence.ProviderState { return s }

func (s *store) GetSnapshot(string) (any, int, bool) { return nil, 0, false }

func (s *store) GetEvents(string, int, int, func(any)) {}

func (s *store) PersistEvent(name string, _ int, event proto.Message) {
	time.Sleep(event.(*durationpb.Duration).AsDuration())
	s.note("stored", name)
}

func (s *store) note(what, journal string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notes = append(s.notes, fmt.Sprint(time.Since(s.began).Truncate(time.Second), " ", what, " ", journal))
}

func (s *store) noted() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.notes, ", ")
}

func (s *store) book() *actor.Props {
	return actor.PropsFromProducer(func() actor.Actor { return &journaled{store: s} }, actor.WithReceiverMiddleware(persistence.Using(s)))
}

func itself(book *actor.Props) *actor.Props { return book }

func belowPlain(book *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(c actor.Context) {
		if _, starts := c.Message().(*actor.Started); starts {
			_, _ = c.SpawnNamed(book, "book")
		}
	})
}

func TestAPersistentInstanceKeepsItsJournalInARestart(t *testing.T) {
	for _, tree := range []func(*actor.Props) *actor.Props{itself, belowPlain} {
		for _, isMade := range []bool{false, true} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				s := newStore()
				template := supervisor.Child{ID: "x", Props: tree(s.book())}
				if isMade {
					template = supervisor.Child{ID: "x", Make: func(any) *actor.Props { return tree(s.book()) }}
				}
				top := system.Root.Spawn(supervisor.Props(supervisor.Spec{Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{template}}))
				pid, err := supervisor.StartOne(t.Context(), system, top, nil)
				if err != nil {
					t.Fatal(err)
				}
				actorstest.Sleep(time.Minute)
				first := s.latest.Load().GetId()
				for range 2 {
					system.Root.Stop(system.NewLocalPID(pid.GetId()))
					if actorstest.Sleep(time.Minute); s.latest.Load().GetId() != first {
						t.Fatalf("%s was restarted as %s", first, s.latest.Load().GetId())
					}
				}
				if err := supervisor.TerminatePID(t.Context(), system, top, pid); err != nil || strings.Count(s.noted(), "replayed") != 3 {
					t.Errorf("%v, after %s", err, s.noted())
				}
			})
		}
	}
}

// The book hangs below its instance, twice. The third restart finds the first name free.
func TestAnInstanceThatWasAbandonedLeavesItsJournalToItsSuccessor(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		s := newStore()
		spec := supervisor.Spec{Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{{ID: "x", Props: fragileAbove(s.book())}}}
		top, _ := supervisor.StartWait(t.Context(), system.Root, spec, "top")
		first, _ := supervisor.StartOne(t.Context(), system, top, nil)
		for _, busy := range []time.Duration{90 * time.Second, 30 * time.Second, 0} {
			actorstest.Sleep(time.Minute)
			book := s.latest.Load()
			system.Root.Send(book, entry{after: busy})
			actorstest.Sleep(time.Millisecond)
			system.Root.Send(system.NewLocalPID(path.Dir(book.GetId())), "panic")
		}
		actorstest.Sleep(time.Minute)
		const want = "0s replayed X, 1m5s replayed X, 2m5s replayed X, 3m0s stored X, 3m0s stored X, 3m0s replayed X"
		if got := strings.ReplaceAll(s.noted(), first.GetId()+"/book", "X"); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	})
}

// A keeper is a behaviour with one child.
type keeper struct {
	genserver.Defaults
	book *actor.Props
}

func (k keeper) Init(ctx *genserver.Context) error {
	_, err := ctx.SpawnNamed(k.book, "book")
	return err
}

func belowServer(book *actor.Props) *actor.Props {
	return genserver.Props(func() genserver.Server { return keeper{book: book} })
}

func belowSupervisor(book *actor.Props) *actor.Props {
	return supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: book, Shutdown: supervisor.Infinity}}})
}

// The book is busy from the first second on, when its supervisor restarts it. After 5 s more, the supervisor abandons it.
func TestTheSuccessorOfAnAbandonedChildIsTheOnlyWriterOfItsJournal(t *testing.T) {
	passOn := actor.WithSpawnMiddleware(func(next actor.SpawnFunc) actor.SpawnFunc {
		return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
			return next(system, id, props.Clone(), parent)
		}
	})
	for name, c := range map[string]struct {
		tree    func(book *actor.Props) *actor.Props
		journal string
	}{
		"itself":             {itself, "top/x"},
		"below a plain one":  {belowPlain, "top/x/book"},
		"below a middleware": {func(book *actor.Props) *actor.Props { return belowPlain(book).Configure(passOn) }, "top/x/book"},
		"below a behaviour":  {belowServer, "top/x/book"},
		"below a supervisor": {belowSupervisor, "top/x/book"},
		"deep":               {func(book *actor.Props) *actor.Props { return belowPlain(belowSupervisor(belowPlain(book))) }, "top/x/book/book/book"},
	} {
		for busy, want := range map[entry]string{
			{after: 2 * time.Second}:  "0s replayed X, 3s stored X, 3s stored X, 3s replayed X",
			{after: 5 * time.Minute}:  "0s replayed X, 6s replayed X",
			{takes: 20 * time.Second}: "0s replayed X, 21s stored X, 21s replayed X",
			{takes: 5 * time.Minute}:  "0s replayed X, 5m1s stored X, 5m1s replayed X",
		} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				s := newStore()
				spec := supervisor.Spec{Strategy: supervisor.OneForAll, Children: []supervisor.Child{
					{ID: "x", Props: c.tree(s.book()), Shutdown: 5 * time.Second}, {ID: "sibling", Props: actor.PropsFromFunc(func(actor.Context) {})},
				}}
				if _, err := supervisor.StartWait(t.Context(), system.Root, spec, "top"); err != nil {
					t.Fatal(err)
				}
				actorstest.Sleep(time.Second)
				former := s.latest.Load()
				system.Root.Send(former, busy)
				actorstest.Sleep(time.Millisecond)
				system.Root.Stop(system.NewLocalPID("top/sibling"))
				actorstest.Sleep(10 * time.Minute)
				if got := strings.ReplaceAll(s.noted(), c.journal, "X"); got != want {
					t.Errorf("%s, %+v:\ngot  %s\nwant %s", name, busy, got, want)
				}
				if _, isLeft := system.ProcessRegistry.GetLocal(c.journal); isLeft != (s.latest.Load().GetId() == c.journal) {
					t.Errorf("%s, %+v: the refused write at Stopping has kept the actor from ending", name, busy)
				}
			})
		}
	}
}

// The book's supervisor abandons it, and is abandoned itself later.
func TestSubstitutesBelowSubstitutesHaveTheFirstJournal(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		s := newStore()
		restarting := func(child *actor.Props, shutdown time.Duration) *actor.Props {
			return supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, Children: []supervisor.Child{
				{ID: "x", Props: child, Shutdown: shutdown}, {ID: "sibling", Props: actor.PropsFromFunc(func(actor.Context) {})},
			}})
		}
		_, _ = system.Root.SpawnNamed(restarting(restarting(s.book(), 5*time.Second), time.Second), "top")
		for _, up := range []int{2, 1} {
			actorstest.Sleep(time.Minute)
			restarts := s.latest.Load().GetId()
			system.Root.Send(s.latest.Load(), entry{after: 5 * time.Minute})
			for range up {
				restarts = path.Dir(restarts)
			}
			actorstest.Sleep(time.Millisecond)
			system.Root.Stop(system.NewLocalPID(restarts + "/sibling"))
		}
		actorstest.Sleep(10 * time.Minute)
		const want = "0s replayed top/x/x, 1m1s replayed top/x/x, 2m5s replayed top/x/x"
		if name := s.latest.Load().GetId(); s.noted() != want || strings.Count(name, "~") != 2 {
			t.Errorf("%s has started after %s", name, s.noted())
		}
	})
}

// The producer returns one value for each incarnation, whose Mixin has its provider already.
func TestAnActorValueThatIsUsedAgainGetsANewFence(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		s := newStore()
		value := &journaled{store: s}
		props := actor.PropsFromProducer(func() actor.Actor { return value }, actor.WithReceiverMiddleware(persistence.Using(s)))
		top, _ := supervisor.StartWait(t.Context(), system.Root, supervisor.Spec{Children: []supervisor.Child{{ID: "x", Props: props, Shutdown: time.Second}}}, "top")
		system.Root.Send(s.latest.Load(), entry{after: 2 * time.Second})
		actorstest.Sleep(time.Millisecond)
		_ = supervisor.TerminateChild(t.Context(), system, top, "x")
		actorstest.Sleep(9 * time.Second)
		next, _ := supervisor.RestartChild(t.Context(), system, top, "x")
		system.Root.Send(next, entry{})
		if actorstest.Sleep(time.Second); s.noted() != "0s replayed top/x, 10s replayed top/x, 10s stored top/x" {
			t.Error(s.noted())
		}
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
