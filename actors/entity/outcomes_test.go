package entity_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestEachCallAndCastHasOneOutcome(t *testing.T) {
	for _, batch := range []bool{false, true} {
		run(t, entity.Config{Batch: batch}, func(t *testing.T, s *site) {
			var mu sync.Mutex
			var got []entityhost.Outcome
			defer entityhost.Observe(s.system, entityhost.Observer{Ended: func(_ string, how entityhost.Outcome) {
				mu.Lock()
				defer mu.Unlock()
				got = append(got, how)
			}})()
			for _, c := range []struct {
				key, msg   string
				call, cast entityhost.Outcome
			}{
				{"a", "add x", entityhost.Answered, entityhost.Answered},
				{"a", "refuse x", entityhost.Rejected, entityhost.Rejected},
				{"a", "panic x", entityhost.Broken, entityhost.Broken},
				{"a", "ignore", entityhost.Broken, entityhost.Answered},
				{"broken", "add x", entityhost.Broken, entityhost.Broken},
			} {
				_, _ = s.call(c.key, "", c.msg)
				_ = s.Cast(t.Context(), c.key, wrapperspb.String(c.msg))
				actorstest.Sleep(time.Second)
				if !slices.Equal(got, []entityhost.Outcome{c.call, c.cast}) {
					t.Errorf("%+v: %v", c, got)
				}
				got = nil
			}
		})
	}
}

func TestAPreflightCallsNoOtherConstructor(t *testing.T) {
	if entityhost.PreflightOf(func() app.App { panic("called") }) != nil || entityhost.PreflightOf(nil) != nil {
		t.Error("an application without entities has a preflight")
	}
}
