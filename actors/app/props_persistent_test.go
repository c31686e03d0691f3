package app_test

import (
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to check the journals of users' actors
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A book adds up deposits. It keeps a negative one in a snapshot instead of an event.
type book struct {
	persistence.Mixin
	balance int64
}

func (b *book) Receive(c actor.Context) {
	deposit, is := c.Message().(*wrapperspb.Int64Value)
	sender := c.Sender() // a write can clear it
	b.balance += deposit.GetValue()
	switch {
	case !is || b.Recovering():
		return
	case deposit.GetValue() < 0:
		b.PersistSnapshot(wrapperspb.Int64(b.balance))
	default:
		b.PersistReceive(deposit)
	}
	c.Send(sender, b.balance)
}

// A keyedStore keeps each journal under a key that it makes of the actor's name.
type keyedStore struct {
	persistence.ProviderState
	key func(name string) string
}

func (s keyedStore) GetState() persistence.ProviderState { return s }

func (s keyedStore) GetEvents(name string, from, to int, each func(any)) {
	s.ProviderState.GetEvents(s.key(name), from, to, each)
}

func (s keyedStore) PersistEvent(name string, index int, event proto.Message) {
	s.ProviderState.PersistEvent(s.key(name), index, event)
}

func byName(name string) string { return name }
func byAccount(string) string   { return "account" }

func bookProps(key func(string) string) *actor.Props {
	store := keyedStore{persistence.NewInMemoryProvider(100), key}
	return actor.PropsFromProducer(func() actor.Actor { return &book{} }, actor.WithReceiverMiddleware(persistence.Using(store)))
}

// deposit returns the balance, or zero if the deposit is not acknowledged.
func deposit(system *actor.ActorSystem, id string, amount int64) int64 {
	actorstest.Sleep(time.Second)
	reply, _ := system.Root.RequestFuture(system.NewLocalPID(id), wrapperspb.Int64(amount), time.Second).Result()
	balance, _ := reply.(int64)
	return balance
}

// bookPlaces has the end of the book's name in each kind of tree.
var bookPlaces = map[string]func(*actor.Props) *actor.Props{
	"":             func(book *actor.Props) *actor.Props { return book },
	"/child":       supervisorAbove,
	"/child/child": func(book *actor.Props) *actor.Props { return plainAbove(plainAbove(book)) },
}

func TestAPersistentActorRunsUnderItsGroupsNameOnlyWithItsJournal(t *testing.T) {
	for suffix, tree := range bookPlaces {
		for name, c := range map[string]struct {
			key                  func(string) string
			before, amount, want int64
		}{
			"by name":             {byName, 100, 1, 0},
			"by name, new":        {byName, 0, 1, 0},
			"by name, a snapshot": {byName, 0, -1, 0},
			"by account":          {byAccount, 100, 1, 101},
			"by account, new":     {byAccount, 0, 1, 1},
			"without the group":   {strings.NewReplacer("@west", "").Replace, 100, 1, 101},
		} {
			actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
				props := tree(bookProps(c.key))
				stopEast, _ := startTree(system, "east/till", "till", props)
				defer stopEast()
				if c.before > 0 {
					deposit(system, "till"+suffix, c.before)
				}
				stopWest, err := startTree(system, "west/till", "till", props)
				defer stopWest()
				if name == "by name" && suffix != "/child/child" && !strings.Contains(fmt.Sprint(err), "its journal goes by its name") {
					t.Errorf("%s, till%s: the start: %v", name, suffix, err)
				}
				got := deposit(system, "till@west"+suffix, c.amount)
				if _, runs := system.ProcessRegistry.GetLocal("till@west"); got != c.want || runs != (got != 0) {
					t.Errorf("%s, till%s: the balance is %d, want %d; the tree runs: %t", name, suffix, got, c.want, runs)
				}
			})
		}
	}
}

// A tracedStore notes which events its provider replays.
type tracedStore struct {
	persistence.ProviderState
	trace *strings.Builder
}

func (s tracedStore) GetState() persistence.ProviderState { return s }

func (s tracedStore) GetEvents(name string, from, to int, each func(any)) {
	fmt.Fprintf(s.trace, "\n%s:", name)
	s.ProviderState.GetEvents(name, from, to, func(event any) {
		fmt.Fprint(s.trace, " ", event)
		each(event)
	})
}

func TestATableOfNamesAnswersLikeJournalsByName(t *testing.T) {
	play := func(accountOf func(group, name string) string) (balance int64, answers string) {
		var table sync.Map
		store := tracedStore{trace: &strings.Builder{}, ProviderState: keyedStore{persistence.NewInMemoryProvider(100), func(name string) string {
			return fmt.Sprint(table.Load(name))
		}}}
		actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
			for i, group := range []string{"east", "west"} {
				enter := actor.WithOnInit(func(c actor.Context) { table.Store(c.Self().GetId(), accountOf(group, c.Self().GetId())) })
				props := actor.PropsFromProducer(func() actor.Actor { return &book{} }, enter, actor.WithReceiverMiddleware(persistence.Using(store)))
				stop, _ := startTree(system, group+"/till", "till", props)
				defer stop()
				balance = deposit(system, []string{"till", "till@west"}[i], 1)
			}
		})
		return balance, store.trace.String()
	}
	if balance, _ := play(func(_, _ string) string { return "account" }); balance != 2 {
		t.Errorf("with one key for both names, the balance is %d", balance)
	}
	_, sound := play(func(group, _ string) string { return group })
	if balance, unsound := play(func(_, name string) string { return name }); balance != 0 || sound != unsound {
		t.Errorf("by name, the balance is %d, and the answers are%s\nand by group%s", balance, unsound, sound)
	}
}

func TestAnUnnamedPersistentChildRunsBelowAnyName(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		child := make(chan *actor.PID, 1)
		for _, instance := range []string{"east/till", "west/till"} {
			stop, err := startTree(system, instance, "till", actor.PropsFromFunc(func(c actor.Context) {
				if _, starts := c.Message().(*actor.Started); starts {
					child <- c.Spawn(bookProps(byName))
				}
			}))
			defer stop()
			if got := deposit(system, (<-child).GetId(), 1); got != 1 {
				t.Errorf("%s: the balance is %d: %v", instance, got, err)
			}
		}
	})
}

func TestAPersistentInstanceNeedsItsOwnKeyInAMove(t *testing.T) {
	for suffix, tree := range bookPlaces {
		for want, key := range map[[2]int64]func(string) string{{1, 1}: byName, {1, 2}: byAccount} {
			made := tree(bookProps(key))
			for _, template := range []supervisor.Child{{ID: "x", Props: tree(bookProps(key))}, {ID: "x", Make: func(any) *actor.Props { return made }}} {
				actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
					props := supervisor.Props(supervisor.Spec{Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{template}})
					for _, balance := range want {
						stop, _ := startTree(system, "east/till", "till", props)
						pid, err := supervisor.StartOne(t.Context(), system, system.NewLocalPID("till"), nil)
						if got := deposit(system, pid.GetId()+suffix, 1); err != nil || got != balance {
							t.Errorf("%s%s: the balance is %d, want %d: %v", pid.GetId(), suffix, got, balance, err)
						}
						stop()
					}
				})
			}
		}
	}
}

func TestASupervisorWarnsOnceOfPersistentInstances(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, _ *actor.ActorSystem) {
		var log strings.Builder
		system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.NewTextHandler(&log, nil)) }))
		template := supervisor.Child{ID: "x", Props: bookProps(byName)}
		top := system.Root.Spawn(supervisor.Props(supervisor.Spec{Strategy: supervisor.SimpleOneForOne, Children: []supervisor.Child{template}}))
		defer system.Root.Stop(top)
		if _, err := supervisor.StartMany(t.Context(), system, top, 1, 2); err != nil || strings.Count(log.String(), "lost in a move") != 1 {
			t.Errorf("%v; the log:\n%s", err, &log)
		}
	})
}
