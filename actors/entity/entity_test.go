package entity_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

func TestStateIsStoredBeforeTheReply(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		s.says("a", "", "add x", "x")
		s.stored("a", `"x"`)
		rev := s.member.Dict().View().Rev()
		if s.says("a", "", "read", "x"); s.member.Dict().View().Rev() != rev {
			t.Error("a read has written")
		}
		s.says("a", "", "defer y", "xy!")
		s.stored("a", `"xy!"`)
		s.says("a", "", "timer", "xy!")
		actorstest.Sleep(2 * time.Second)
		s.stored("a", `"xy!!"`)
		s.says("a", "", "quit z", "xy!!z")
		s.stored("a", `"xy!!z"`)
		s.restart()
		s.says("a", "", "read", "xy!!z")
		s.says("a", "", "clear", "")
		if s.member.Dict().View().IsKey("entity/notes/state/a") {
			t.Error("the zero value has a record")
		}
		s.says("a", "", "add n", "n")
		s.lives("a", true, 2)
	})
}

func TestAChangedRecordRestartsItsEntity(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		put := func(value string) {
			if _, err := s.member.Dict().Store(t.Context(), "entity/notes/state/a", []byte(value)); err != nil {
				t.Error(err)
			}
		}
		s.says("a", "", "add x", "x")
		put(`"y"`)
		s.says("a", "", "read", "y")
		time.AfterFunc(time.Second/2, func() { put(`"z"`) }) // as a write of a former actor would, which was given up
		s.says("a", "1", "slow 1", "z1")
		put("{")
		s.fails("a", "", "read", entity.ErrCrashed, "entity/notes/state/a")
	})
}

func TestARequestWithAnIDTakesEffectOnce(t *testing.T) {
	run(t, entity.Config{Remember: time.Minute}, func(t *testing.T, s *site) {
		s.says("a", "1", "add x", "x")
		s.fails("a", "2", "refuse", errRefused, "no")
		s.says("b", "1", "add y", "y")
		s.restart()
		actorstest.Sleep(59 * time.Second)
		s.says("a", "1", "add x", "x")
		s.fails("a", "2", "refuse", errRefused, "no")
		s.fails("a", "2", "add x", entity.ErrReusedID, `"2"`)

		s.member.Fail(genleader.ErrNoLeader)
		s.fails("a", "", "add u", active.ErrUncertain, "has not confirmed the write")
		time.AfterFunc(time.Second, func() { s.member.Fail(nil) })
		s.says("a", "3", "add z", "xz")

		actorstest.Sleep(2 * time.Minute)
		if left := s.member.Dict().View().FetchKeys("entity/notes/request/"); len(left) > 0 {
			t.Errorf("not forgotten: %v", left)
		}
	})
}

func TestARequestIsNotRepeatedOnceItMayBeForgotten(t *testing.T) {
	run(t, entity.Config{Remember: time.Second}, func(_ *testing.T, s *site) {
		s.says("a", "", "read", "")
		s.member.Fail(genleader.ErrNoLeader)
		s.fails("a", "1", "add x", active.ErrUncertain, "Config.Remember")
		s.member.Fail(nil)
	})
}

func TestAFailureEndsOneEntityOnly(t *testing.T) {
	run(t, entity.Config{Timeout: 3 * time.Second}, func(_ *testing.T, s *site) {
		s.says("a", "", "add x", "x")
		s.says("b", "", "add y", "y")
		s.fails("a", "", "panic 1", entity.ErrCrashed, "spilt")
		s.fails("a", "", "ignore 2", active.ErrUncertain, "not answered in time")
		s.fails("broken", "", "read", entity.ErrCrashed, "no ink")
		s.fails("a", "", "int", process.ErrBadReply, "int")
		s.says("a", "", "read", "x")
		s.lives("a", true, 3)
		s.lives("b", true, 1)
	})
}

func TestEntitiesArePassivated(t *testing.T) {
	run(t, entity.Config{Idle: 8 * time.Second, Max: 2}, func(t *testing.T, s *site) {
		for _, key := range []string{"a", "b", "a", "c"} {
			s.says(key, "", "clear", "")
			s.says(key, "", "add "+key, key)
			actorstest.Sleep(0) // an entity is busy for a moment after its reply, and a busy one makes no room
		}
		actorstest.Sleep(7 * time.Second)
		s.lives("a", true, 1)
		s.lives("b", false, 1)
		s.says("c", "", "read", "c")
		actorstest.Sleep(2 * time.Second)
		s.lives("a", false, 1)
		s.lives("c", true, 1)
		s.says("b", "", "read", "b")
		for _, key := range []string{"b", "c"} {
			if err := s.Cast(t.Context(), key, wrapperspb.String("slow")); err != nil {
				t.Error(err)
			}
		}
		s.fails("d", "", "read", process.ErrOverload, "Config.Max")
	})
}

func TestCastsKeepTheirOrderWithinABound(t *testing.T) {
	run(t, entity.Config{Queue: 3}, func(t *testing.T, s *site) {
		for i, msg := range []string{"slow 1", "add 2", "panic 0", "add 3", "add 4"} {
			err := s.Cast(t.Context(), "a", wrapperspb.String(msg))
			if actorstest.Sleep(0); errors.Is(err, process.ErrOverload) != (i == 4) {
				t.Errorf("%s: %v", msg, err)
			}
		}
		actorstest.Sleep(2 * time.Second)
		s.stored("a", `"123"`)
	})
}

func TestLimitsAreClearErrors(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		s.fails(strings.Repeat("k", 513), "", "read", entity.ErrTooLarge, "513 bytes")
		s.fails("a", strings.Repeat("i", 129), "read", entity.ErrTooLarge, "129 bytes")
		s.says(strings.Repeat("\xff", 512), strings.Repeat("\xfe", 128), "add x", "x")
		s.fails("a", "", "add "+strings.Repeat("x", 2000), entity.ErrTooLarge, "1000")
		s.says("a", "", "read", "")
		var err error
		for i := 0; err == nil; i++ {
			_, err = s.call(fmt.Sprint(i), "", "add x")
		}
		if !errors.Is(err, entity.ErrFull) {
			t.Error(err)
		}
		s.restart()
		s.says("0", "", "read", "x") // a full dictionary does not keep a unit from its keys
		if _, err := entity.Call[any](t.Context(), entity.In("nodes", surroundings{s}.Group), "a", nil); err == nil || !strings.Contains(err.Error(), `"nodes"`) {
			t.Errorf("an unknown group: %v", err)
		}
	}, gdict.MaxValue(1000), gdict.MaxTotal(8000))
}

func TestCallsWaitForAMoveWithinABound(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		var calls sync.WaitGroup
		calls.Go(func() { s.says("a", "", "slow 1", "1") }) // it is being handled at the stop
		actorstest.Sleep(time.Second / 2)
		calls.Go(func() { s.says("a", "", "add 2", "12") }) // and this one waits for it
		actorstest.Sleep(0)
		s.restart()
		calls.Wait()

		if err := s.stop(); err != nil {
			t.Error(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond/2)
		defer cancel()
		var waited, refused atomic.Int32
		for range 16384 + 5 {
			calls.Go(func() {
				switch _, err := entity.Call[any](ctx, s.Group, "a", nil); {
				case errors.Is(err, process.ErrOverload):
					refused.Add(1)
				case errors.Is(err, active.ErrNobody):
					waited.Add(1)
				}
			})
			if waited.Load() > 0 {
				t.Fatal("time has passed")
			}
		}
		if calls.Wait(); waited.Load() != 16384 || refused.Load() != 5 {
			t.Errorf("%d calls have waited, and %d were refused", waited.Load(), refused.Load())
		}
		s.start()
	})
}

func TestAPlainActorIsAnEntity(t *testing.T) {
	props := actor.PropsFromProducer(func() actor.Actor {
		text := &wrapperspb.StringValue{}
		return actor.ReceiveFunc(func(c actor.Context) {
			switch msg := c.Message().(type) {
			case *actor.Started:
				if err := entity.From(c).Keep(text); err != nil {
					panic(err)
				}
			case *actor.Stopping:
				text.Value += "."
			case *wrapperspb.StringValue:
				switch text.Value += msg.GetValue(); {
				case msg.GetValue() == "panic":
					panic("spilt")
				case msg.GetValue() == "?":
					c.Respond(errRefused)
				case c.Sender() != nil:
					c.Respond(wrapperspb.String(text.GetValue()))
				}
			}
		})
	})
	runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
		if err := s.Cast(t.Context(), "a", wrapperspb.String("x")); err != nil {
			t.Error(err)
		}
		s.says("a", "", "y", "xy")
		s.fails("a", "", "panic", entity.ErrCrashed, "spilt")
		s.fails("a", "", "?", errRefused, "")
		s.restart()
		s.says("a", "", "z", "xy?.z")
	})
}

func TestKeepRefusesWhatJSONWouldLose(t *testing.T) {
	type inner struct{ cents int }
	for want, state := range map[string]any{
		"inner.cents": &struct{ All map[string][]inner }{All: map[string][]inner{"": {{cents: 1}}}},
		"a pointer":   7,
		"":            &struct{ At time.Time }{},
	} {
		props := actor.PropsFromFunc(func(c actor.Context) {
			if _, is := c.Message().(*wrapperspb.StringValue); is {
				c.Respond(entity.From(c).Keep(state))
			}
		})
		runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
			_, err := entity.Call[any](t.Context(), s.Group, "a", wrapperspb.String(""))
			if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%T: %v, wanted %q", state, err, want)
			}
		})
	}
}
