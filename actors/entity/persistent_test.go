package entity_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled actor writes each request to its journal, and answers with its name.
type journaled struct{ persistence.Mixin }

func (j *journaled) Receive(c actor.Context) {
	if busy, is := c.Message().(*wrapperspb.Int64Value); is && !j.Recovering() {
		time.Sleep(time.Duration(busy.GetValue()))
		c.Respond(wrapperspb.String(c.Self().GetId()))
		j.PersistSnapshot(busy)
	}
}

// snapshots may be read beside a write, which Proto.Actor's provider alone does not allow.
type snapshots struct {
	persistence.ProviderState
	mu sync.Mutex
}

func newSnapshots() *snapshots { return &snapshots{ProviderState: persistence.NewInMemoryProvider(9)} }

func (s *snapshots) GetSnapshot(name string) (any, int, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ProviderState.GetSnapshot(name)
}

func (s *snapshots) PersistSnapshot(name string, index int, snapshot proto.Message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ProviderState.PersistSnapshot(name, index, snapshot)
}

type journalsByName struct{ persistence.ProviderState }

func (j journalsByName) GetState() persistence.ProviderState { return j }

// oneJournal ignores names.
type oneJournal struct{ persistence.ProviderState }

func (j oneJournal) GetState() persistence.ProviderState { return j }
func (j oneJournal) GetSnapshot(string) (any, int, bool) { return j.ProviderState.GetSnapshot("") }

func (j oneJournal) PersistSnapshot(_ string, index int, snapshot proto.Message) {
	j.ProviderState.PersistSnapshot("", index, snapshot)
}

func TestAPersistentEntityHasItsJournalOrFails(t *testing.T) {
	for provider, want := range map[persistence.Provider]string{
		journalsByName{newSnapshots()}: "its journal goes by its name",
		oneJournal{newSnapshots()}:     "<nil>",
	} {
		props := actor.PropsFromProducer(func() actor.Actor { return &journaled{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
		runProps(t, props, entity.Config{Timeout: time.Second}, func(t *testing.T, s *site) {
			call := func(busy time.Duration) (string, error) {
				name, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(int64(busy)))
				return name.GetValue(), err
			}
			own, _ := call(0)
			_, _ = call(time.Minute)
			actorstest.Sleep(10 * time.Second)
			if name, err := call(0); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("beside an abandoned actor: %q, %v", name, err)
			}
			actorstest.Sleep(2 * time.Minute)
			if name, err := call(0); err != nil || (name != own && want != "<nil>") {
				t.Errorf("afterwards: %q, %v; want %q", name, err, own)
			}
		})
	}
}

// The entity hangs for a minute. Then casts keep it from being idle. It leaves calls to its book.
func TestAnEntityGetsItsPersistentChildBackAfterAHang(t *testing.T) {
	provider := journalsByName{newSnapshots()}
	book := actor.PropsFromProducer(func() actor.Actor { return &journaled{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
	var starts, casts atomic.Int64
	props := actor.PropsFromFunc(func(c actor.Context) {
		switch msg := c.Message().(type) {
		case *actor.Started:
			starts.Add(1)
			_, _ = c.SpawnNamed(book, "book")
			time.Sleep(5 * time.Millisecond)
		case *wrapperspb.StringValue:
			casts.Add(1)
		case *wrapperspb.Int64Value:
			time.Sleep(time.Duration(msg.GetValue()))
			c.RequestWithCustomSender(c.ActorSystem().NewLocalPID(c.Self().GetId()+"/book"), wrapperspb.Int64(0), c.Sender())
		}
	})
	runProps(t, props, entity.Config{Timeout: 3 * time.Second, Idle: time.Hour}, func(t *testing.T, s *site) {
		call := func(busy time.Duration) string {
			name, _ := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(int64(busy)))
			return name.GetValue()
		}
		own := call(0)
		call(time.Minute)
		actorstest.Sleep(10 * time.Second)
		for i := range 90 {
			if down := hangs.DownActors(s.system); (i == 30 || i == 80) && (len(down) == 1) != (i == 30) {
				t.Errorf("after %d s, the alarms are %v", i, down)
			}
			if err := s.Group.Cast(t.Context(), "a", wrapperspb.String("")); err != nil {
				t.Error(err)
			}
			actorstest.Sleep(time.Second)
		}
		if name := call(0); own == "" || name != own || starts.Load() != 3 || casts.Load() != 90 {
			t.Errorf("the book is %q, want %q, after %d starts and %d casts", name, own, starts.Load(), casts.Load())
		}
		call(time.Minute)
		actorstest.Sleep(10 * time.Second)
		_ = s.Group.Cast(t.Context(), "a", wrapperspb.String(""))
		actorstest.Sleep(5 * time.Minute)
		if down := hangs.DownActors(s.system); len(down) != 1 || down[0].Why != "actor "+strings.Replace(own, "/book", "#2/book", 1)+" is down although its predecessor has ended" {
			t.Errorf("without a later message, the alarms are %v", down)
		}
	})
}

// The second actor of the key lacks its book, and hangs for longer than the first. With an empty journal, the book is refused only after that.
func TestAnAbandonedEntityThatLacksItsPersistentChildRaisesNoAlarm(t *testing.T) {
	for _, calls := range [][]time.Duration{{time.Minute, 5 * time.Minute, 0, 0, 0}, {0, time.Minute, 5 * time.Minute, 0, 0, 0}} {
		k := &bookkeeper{}
		runProps(t, k.props(), entity.Config{Timeout: 3 * time.Second, Idle: time.Hour}, func(t *testing.T, s *site) {
			for _, busy := range calls {
				_, _ = entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(int64(busy)))
				if busy > 0 {
					actorstest.Sleep(10 * time.Second)
					continue
				}
				actorstest.Sleep(2 * time.Minute)
				_, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(0))
				if down := hangs.DownActors(s.system); err != nil || len(down) > 0 {
					t.Errorf("%v: the call returns %v, and the alarms are %v", calls, err, down)
				}
			}
		})
	}
}

// The book is busy for three minutes, and is restarted meanwhile.
func TestAPersistentActorThatIsDownInAnEntityRaisesAnAlarm(t *testing.T) {
	provider := journalsByName{newSnapshots()}
	book := actor.PropsFromProducer(func() actor.Actor { return &journaled{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
	props := actor.PropsFromFunc(func(c actor.Context) {
		switch c.Message().(type) {
		case *actor.Started:
			_, _ = c.SpawnNamed(supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "book", Props: book}}}), "books")
		case *wrapperspb.StringValue:
			c.Respond(wrapperspb.String(c.Self().GetId() + "/books"))
		}
	})
	for idle, alarms := range map[time.Duration][]string{
		time.Hour:        {"still hangs", "still hangs", "has ended"},
		90 * time.Second: {"still hangs", "still hangs", ""},
	} {
		runProps(t, props, entity.Config{Idle: idle}, func(t *testing.T, s *site) {
			name, _ := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.String(""))
			books := s.system.NewLocalPID(name.GetValue())
			actorstest.Sleep(time.Second)
			s.system.Root.Send(s.system.NewLocalPID(books.GetId()+"/book"), wrapperspb.Int64(int64(3*time.Minute)))
			actorstest.Sleep(time.Second)
			go func() {
				_ = supervisor.TerminateChild(actorstest.Context(t), s.system, books, "book")
				_, _ = supervisor.RestartChild(actorstest.Context(t), s.system, books, "book")
			}()
			for i, want := range alarms {
				actorstest.Sleep(75 * time.Second)
				down := hangs.DownActors(s.system)
				stands := len(down) == 1 && strings.Contains(down[0].Why, books.GetId()+"/book is down") && strings.Contains(down[0].Why, want)
				if want == "" && len(down) > 0 || want != "" && !stands {
					t.Errorf("idle for %v, look %d: %v; want %q", idle, i, down, want)
				}
			}
		})
	}
}

// Its next message starts an entity again, perhaps on another member, so it is not down.
func TestTheAlarmOfAnEntityThatIsASupervisorEndsWithTheHang(t *testing.T) {
	var self atomic.Pointer[actor.PID]
	provider := journalsByName{newSnapshots()}
	book := actor.PropsFromProducer(func() actor.Actor { return &journaled{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
	props := supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, MaxRestarts: 1, Period: time.Hour, Children: []supervisor.Child{
		{ID: "book", Props: book, Start: 20 * time.Second}, {ID: "clerk", Props: actor.PropsFromFunc(func(actor.Context) {})},
	}},
		actor.WithOnInit(func(c actor.Context) { self.Store(c.Self()) }),
		actor.WithContextDecorator(func(next actor.ContextDecoratorFunc) actor.ContextDecoratorFunc {
			return func(c actor.Context) actor.Context { return struct{ actor.Context }{next(c)} }
		}))
	runProps(t, props, entity.Config{Idle: time.Hour}, func(t *testing.T, s *site) {
		_, _ = entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.String(""))
		actorstest.Sleep(time.Second)
		books := self.Load()
		s.system.Root.Send(s.system.NewLocalPID(books.GetId()+"/book"), wrapperspb.Int64(int64(2*time.Minute)))
		actorstest.Sleep(time.Second)
		s.system.Root.Stop(s.system.NewLocalPID(books.GetId() + "/clerk"))
		for _, want := range []int{1, 0} {
			actorstest.Sleep(75 * time.Second)
			if down := hangs.DownActors(s.system); len(down) != want {
				t.Errorf("the alarms are %v, want %d", down, want)
			}
		}
	})
}

// A slowCloser takes two minutes for its first Stopped.
type slowCloser struct {
	journaled
	hasClosed *atomic.Bool
}

func (s *slowCloser) Receive(c actor.Context) {
	if _, is := c.Message().(*actor.Stopped); is && !s.hasClosed.Swap(true) {
		time.Sleep(2 * time.Minute)
	}
	s.journaled.Receive(c)
}

// Proto.Actor has freed the name by then, but the actor may still write.
func TestAPersistentEntityIsDownWithAnAlarmWhileItsPredecessorIsInStopped(t *testing.T) {
	var hasClosed atomic.Bool
	provider := journalsByName{newSnapshots()}
	props := actor.PropsFromProducer(func() actor.Actor { return &slowCloser{hasClosed: &hasClosed} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
	runProps(t, props, entity.Config{Timeout: 3 * time.Second, Idle: time.Minute}, func(t *testing.T, s *site) {
		call := func() (string, error) {
			name, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(0))
			return name.GetValue(), err
		}
		own, _ := call()
		for !hasClosed.Load() {
			actorstest.Sleep(time.Second)
		}
		for range 3 {
			actorstest.Sleep(20 * time.Second)
			if name, err := call(); !strings.Contains(fmt.Sprint(err), "its journal goes by its name") {
				t.Errorf("beside Stopped: %q, %v", name, err)
			}
		}
		if down := hangs.DownActors(s.system); len(down) != 1 || !strings.HasSuffix(down[0].Why, "still hangs") {
			t.Errorf("the alarms are %v", down)
		}
		actorstest.Sleep(2 * time.Minute)
		if name, err := call(); err != nil || name != own || len(hangs.DownActors(s.system)) > 0 {
			t.Errorf("afterwards: %q, %v, and the alarms are %v", name, err, hangs.DownActors(s.system))
		}
	})
}

// A lateSaver writes only in Stopped, so its journals are alike until then.
type lateSaver struct{ persistence.Mixin }

func (l *lateSaver) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *wrapperspb.Int64Value:
		time.Sleep(time.Duration(msg.GetValue()))
		c.Respond(wrapperspb.String(c.Self().GetId()))
	case *actor.Stopped:
		l.PersistSnapshot(wrapperspb.String(c.Self().GetId()))
	}
}

func TestAnEntityThatIsRefusedInItsLastMessageLeavesNoAlarm(t *testing.T) {
	provider := journalsByName{newSnapshots()}
	props := actor.PropsFromProducer(func() actor.Actor { return &lateSaver{} }, actor.WithReceiverMiddleware(persistence.Using(provider)))
	runProps(t, props, entity.Config{Timeout: 3 * time.Second, Idle: time.Minute}, func(t *testing.T, s *site) {
		_, _ = entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(int64(time.Minute)))
		actorstest.Sleep(10 * time.Second)
		name, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(0))
		if actorstest.Sleep(10 * time.Minute); err != nil || !strings.HasSuffix(name.GetValue(), "#2") || len(hangs.DownActors(s.system)) > 0 {
			t.Errorf("%q has answered with %v, and the alarms are %v", name.GetValue(), err, hangs.DownActors(s.system))
		}
	})
}

// The child ends by itself after the first call, and with its idle parent after the second.
func TestAnEntityThatPanicsAtTheEndOfItsChildEndsAndFreesItsName(t *testing.T) {
	var starts atomic.Int64
	props := actor.PropsFromFunc(func(c actor.Context) {
		switch c.Message().(type) {
		case *actor.Started:
			child := c.Spawn(actor.PropsFromFunc(func(actor.Context) {}))
			if root := c.ActorSystem().Root; starts.Add(1) == 1 {
				time.AfterFunc(time.Second, func() { root.Stop(child) })
			}
		case *actor.Terminated:
			panic("no child")
		case *wrapperspb.Int64Value:
			c.Respond(wrapperspb.String(c.Self().GetId()))
		}
	})
	runProps(t, props, entity.Config{Timeout: 3 * time.Second, Idle: time.Minute}, func(t *testing.T, s *site) {
		for i, pause := range []time.Duration{5 * time.Second, 10 * time.Minute, 10 * time.Minute} {
			name, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(0))
			if err != nil || strings.Contains(name.GetValue(), "#") || starts.Load() != int64(i+1) {
				t.Errorf("call %d: %q has answered with %v, after %d starts", i, name.GetValue(), err, starts.Load())
			}
			actorstest.Sleep(pause)
		}
	})
}
