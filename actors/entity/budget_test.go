package entity_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestTheLeastRecentlyUsedEntitiesGiveWayToTheBudget(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		const limit = 64 << 10 // for about twenty small entities
		inUse := entity.SetBudget(s.system, limit, 1<<20)
		for i := range 100 {
			s.says(fmt.Sprint(i), "", "read", "")
			s.says("hot", "", "read", "")
			actorstest.Sleep(time.Millisecond)
		}
		s.lives("hot", true, 1)
		s.lives("70", false, 1)
		s.lives("90", true, 1)
		if live, _ := inUse(); live > limit || s.stats().Evicted.Since.IsZero() {
			t.Errorf("%d bytes are live, and the trouble is %+v", live, s.stats().Evicted)
		}
		large := strings.Repeat("x", limit/5)
		s.says("hot", "", "add "+large, large)
		actorstest.Sleep(time.Millisecond)
		s.lives("90", false, 1)
		s.lives("hot", true, 1)

		actorstest.Sleep(11 * time.Minute)
		if live, work := inUse(); live != 0 || work != 0 || !s.stats().Evicted.Since.IsZero() {
			t.Errorf("at rest, %d and %d bytes are counted, and the trouble is %+v", live, work, s.stats().Evicted)
		}
	})
}

func TestRequestsBeyondTheBudgetAreRefused(t *testing.T) {
	const limit = 1 << 20
	for name, c := range map[string]struct {
		keys, size, least, most int
		servesOthers            bool
	}{
		"large requests to one key":   {keys: 1, size: 32 << 10, least: 14, most: 17, servesOthers: true},
		"large requests to many keys": {keys: 1000, size: 32 << 10, least: 18, most: 23},
		"many keys that block":        {keys: 1000, least: 55, most: 65},
	} {
		t.Run(name, func(t *testing.T) {
			run(t, entity.Config{}, func(t *testing.T, s *site) {
				inUse, taken := entity.SetBudget(s.system, 1<<30, limit), 0
				for i := range 200 {
					err := s.Cast(t.Context(), fmt.Sprint(i%c.keys), wrapperspb.String("slow "+strings.Repeat("x", c.size)))
					if actorstest.Sleep(0); err == nil {
						taken++
					} else if !errors.Is(err, process.ErrOverload) {
						t.Fatal(err)
					}
				}
				if taken < c.least || taken > c.most || s.stats().Refused.Since.IsZero() {
					t.Errorf("%d casts were taken, and the trouble is %+v", taken, s.stats().Refused)
				}
				if _, err := s.call("other", "", "read"); (err == nil) != c.servesOthers {
					t.Errorf("another key: %v", err)
				}
				actorstest.Sleep(time.Minute)
				s.says("other", "", "read", "")
				actorstest.Sleep(0)
				if _, work := inUse(); work != 0 {
					t.Errorf("%d bytes are still counted", work)
				}
			})
		})
	}
}

// The key never comes to rest, so only the end of each request gives its bytes back.
func TestASteadyBacklogDoesNotUseUpTheBudget(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		entity.SetBudget(s.system, 1<<30, 256<<10)
		for i := range 300 {
			if err := s.Cast(t.Context(), "a", wrapperspb.String("slow")); err != nil {
				t.Fatal(i, err)
			}
			if i > 2 {
				actorstest.Sleep(time.Second)
			}
		}
		actorstest.Sleep(time.Minute)
	})
}
