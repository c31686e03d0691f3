package entity_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

type (
	orderContext = genstatem.Context[string, []string]
	orderResult  = genstatem.Result[string]
)

// order is a machine whose data is its history. It expires after six minutes unless it is paid, and postpones "ship" until then.
func order(content any) genstatem.Spec[string, []string] {
	return genstatem.Spec[string, []string]{
		Init: func(ctx *orderContext) orderResult {
			if err := entity.From(ctx).Keep(&ctx.Data); err != nil {
				return ctx.Exit(err)
			}
			if entity.From(ctx).Key() == "reminded" {
				return ctx.Next("new", genstatem.NamedTimeout("once", time.Minute, 7))
			}
			return ctx.Next("new")
		},
		Any: genstatem.State[string, []string]{
			Enter: func(ctx *orderContext, _ string) orderResult {
				if ctx.State != "open" {
					return ctx.Keep()
				}
				ctx.Data = append(ctx.Data, "entered")
				return ctx.Keep(genstatem.StateTimeout(6*time.Minute, content))
			},
			On: onOrder,
		},
	}
}

func onOrder(ctx *orderContext, event genstatem.Event) orderResult {
	msg, _ := event.Content.(*wrapperspb.StringValue)
	next := ctx.State
	switch verb := msg.GetValue(); {
	case event.Kind == genstatem.StateTimeoutEvent:
		next, ctx.Data = "expired", append(ctx.Data, verb)
	case event.Kind == genstatem.NamedTimeoutEvent:
		ctx.Data = append(ctx.Data, fmt.Sprintf("%s=%#v", event.Name, event.Content))
	case verb == "ship" && ctx.State != "paid":
		return ctx.Keep(genstatem.Postpone())
	case verb == "ship":
		ctx.Data = append(ctx.Data, "shipped")
	case verb == "relay":
		entity.From(ctx).Send(at("a"), text("ship"))
	case verb != "read":
		next = verb
	}
	return ctx.Next(next, genstatem.Reply(event.From, text(strings.Join(append([]string{next}, ctx.Data...), " "))))
}

func runOrders(t *testing.T, content any, f func(*testing.T, *site)) {
	runProps(t, genstatem.Props(order(content)), entity.Config{}, f)
}

func TestAMachineGoesOnWhereItWas(t *testing.T) {
	runOrders(t, text("late"), func(t *testing.T, s *site) {
		s.says("a", "", "open", "open")
		s.says("b", "", "open", "open")
		s.says("c", "", "paid", "paid") // a state without data
		s.says("reminded", "", "read", "new")
		actorstest.Sleep(3 * time.Minute)
		s.restart()
		s.says("c", "", "read", "paid")
		rev := s.member.Dict().View().Rev()
		s.says("a", "", "read", "open entered")
		s.says("reminded", "", "read", "new once=7")
		if s.says("nobody", "", "read", "new"); s.member.Dict().View().Rev() != rev {
			t.Error("a read has written")
		}
		s.says("b", "", "paid", "paid entered")
		actorstest.Sleep(3*time.Minute - time.Second)
		s.stored("a", `["entered"]`)
		actorstest.Sleep(time.Second)
		s.stored("a", `["entered","late"]`)
		s.restart()
		actorstest.Sleep(time.Minute)
		s.says("a", "", "read", "expired entered late")
		s.says("b", "", "read", "paid entered")
		s.says("reminded", "", "read", "new once=7")
		s.hasNoMessages()
	})
}

func TestATimeoutThatHasPassedComesBeforeACall(t *testing.T) {
	runOrders(t, text("late"), func(t *testing.T, s *site) {
		s.says("a", "", "open", "open")
		if err := s.stop(); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(7 * time.Minute)
		s.start()
		s.says("a", "", "read", "expired entered late")
		s.hasNoMessages()
	})
}

func TestAPostponedCallLetsOthersPassAndFollowsItsKey(t *testing.T) {
	runOrders(t, nil, func(_ *testing.T, s *site) {
		var calls sync.WaitGroup
		s.says("a", "", "read", "new")
		beside(&calls, func() { s.says("a", "", "ship", "paid entered shipped") })
		beside(&calls, func() { s.says("b", "1", "ship", "paid shipped") })
		s.says("a", "", "open", "open")
		s.restart()
		actorstest.Sleep(time.Second)
		s.says("a", "", "paid", "paid entered")
		s.casts("b", "paid")
		calls.Wait()
		s.says("b", "1", "ship", "paid shipped")
	})
}

func TestAPostponedDurableMessageIsKept(t *testing.T) {
	runOrders(t, nil, func(_ *testing.T, s *site) {
		s.says("b", "", "relay", "new")
		actorstest.Sleep(3 * time.Minute)
		s.restart()
		s.says("a", "", "paid", "paid")
		s.restart()
		s.says("a", "", "read", "paid shipped")
		s.hasNoMessages()
	})
}

// Programs of release 0.3 have such timeouts, and set them again at each start.
func TestATimeoutThatCannotBeStoredIsSetByTheEnterCall(t *testing.T) {
	runOrders(t, func() {}, func(_ *testing.T, s *site) {
		s.says("a", "", "open", "open")
		s.restart()
		s.says("a", "", "read", "open entered entered")
	})
}

// A member of release 0.3 writes the data alone. Its program has the state in the data.
func TestInitDecidesTheStateAfterAForeignWrite(t *testing.T) {
	runOrders(t, text("late"), func(t *testing.T, s *site) {
		s.says("a", "", "open", "open")
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/state/a", []byte(`["old"]`)); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(7 * time.Minute)
		s.says("a", "", "read", "new old")
		s.hasNoMessages()
	})
}

func TestAnInitThatChangesTheDataAndFailsKeepsTheMachine(t *testing.T) {
	var broken atomic.Bool
	spec := order(text("late"))
	start := spec.Init
	spec.Init = func(ctx *orderContext) orderResult {
		result := start(ctx)
		if broken.Load() {
			ctx.Data = append(ctx.Data, "tried")
			return ctx.Exit(errRefused)
		}
		return result
	}
	runProps(t, genstatem.Props(spec), entity.Config{}, func(_ *testing.T, s *site) {
		s.says("a", "", "open", "open")
		s.restart()
		broken.Store(true)
		s.fails("a", "", "read", entity.ErrCrashed, "")
		broken.Store(false)
		s.says("a", "", "read", "open entered tried")
		actorstest.Sleep(7 * time.Minute)
		s.stored("a", `["entered","tried","late"]`)
	})
}

// stepper is a machine with a struct as its state. Its data counts the calls that name no state, and every call shows the state.
func stepper[S comparable](states map[string]S) *actor.Props {
	return genstatem.Props(genstatem.Spec[S, int]{
		Init: func(ctx *genstatem.Context[S, int]) genstatem.Result[S] {
			if err := entity.From(ctx).Keep(&ctx.Data); err != nil {
				return ctx.Exit(err)
			}
			return ctx.Next(states["first"])
		},
		Any: genstatem.State[S, int]{On: func(ctx *genstatem.Context[S, int], event genstatem.Event) genstatem.Result[S] {
			next, moves := states[event.Content.(*wrapperspb.StringValue).GetValue()]
			if !moves {
				next = ctx.State
				ctx.Data++
			}
			return ctx.Next(next, genstatem.Reply(event.From, text(fmt.Sprint(next, " ", ctx.Data))))
		}},
	})
}

func TestAMachinesStateKeepsUnknownFieldsUntilItIsLeft(t *testing.T) {
	type older struct{ Step int }
	type newer struct {
		Step   int
		Frozen bool
	}
	oldProps := stepper(map[string]older{"second": {2}, "third": {3}})
	newProps := stepper(map[string]newer{"freeze": {2, true}})
	runProps(t, newProps, entity.Config{}, func(_ *testing.T, s *site) {
		change := func(props *actor.Props) {
			s.newApp = entity.OfProps("notes", props, entity.Config{}).App()
			s.restart()
		}
		s.says("stays", "", "freeze", "{2 true} 0")
		s.says("returns", "", "freeze", "{2 true} 0")
		change(oldProps)
		s.says("stays", "", "count", "{2} 1")
		s.says("returns", "", "third", "{3} 0")
		s.says("returns", "", "second", "{2} 0")
		change(newProps)
		s.says("stays", "", "count", "{2 true} 2")
		s.says("returns", "", "count", "{2 false} 1")
	})
}
