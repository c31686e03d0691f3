package entity_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestEachCallAndCastHasOneOutcome(t *testing.T) {
	for _, batch := range []bool{false, true} {
		run(t, entity.Config{Batch: batch}, func(t *testing.T, s *site) {
			var mu sync.Mutex
			var got []entity.Outcome
			defer entity.Observe(s.system, entity.Observer{Ended: func(_ string, how entity.Outcome) {
				mu.Lock()
				defer mu.Unlock()
				got = append(got, how)
			}})()
			for _, c := range []struct {
				key, msg   string
				call, cast entity.Outcome
			}{
				{"a", "add x", entity.Answered, entity.Answered},
				{"a", "refuse x", entity.Rejected, entity.Rejected},
				{"a", "panic x", entity.Broken, entity.Broken},
				{"a", "ignore", entity.Broken, entity.Answered},
				{"broken", "add x", entity.Broken, entity.Broken},
			} {
				_, _ = s.call(c.key, "", c.msg)
				_ = s.Cast(t.Context(), c.key, wrapperspb.String(c.msg))
				actorstest.Sleep(time.Second)
				if !slices.Equal(got, []entity.Outcome{c.call, c.cast}) {
					t.Errorf("%+v: %v", c, got)
				}
				got = nil
			}
		})
	}
}

func TestAPreflightCallsNoOtherConstructor(t *testing.T) {
	if entity.PreflightOf(func() app.App { panic("called") }) != nil || entity.PreflightOf(nil) != nil {
		t.Error("an application without entities has a preflight")
	}
}
