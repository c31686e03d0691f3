package entity_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
)

func TestACallWithoutAnActiveSaysSoOnce(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		s.activate(0)
		for _, id := range []string{"", "1"} {
			err := s.callWithin(time.Second, "a", id, "add x")
			const want = `entity "a" of notes: active: nobody is active: notes/note: context deadline exceeded`
			if !errors.Is(err, active.ErrNobody) || !errors.Is(err, context.DeadlineExceeded) || err.Error() != want {
				t.Errorf("with the id %q: %v", id, err)
			}
		}
	})
}

func TestASilentStoreIsNotBlamedOnRaft(t *testing.T) {
	for name, c := range map[string]struct {
		id     string
		within time.Duration
		says   string
	}{
		"the caller gives up first": {"", time.Millisecond, "may have handled the call"},
		"the commit is given up":    {"", time.Minute, "the store has not confirmed the write"},
		"the call is repeated":      {"1", 20 * time.Second, "store"},
	} {
		t.Run(name, func(t *testing.T) {
			onMemory(t, nil, func(t *testing.T, s stage, db *storetest.Memory) {
				s.says("a", "", "add x", "x")
				db.StallReplication()
				defer db.Heal()
				err := s.callWithin(c.within, "a", c.id, "add y")
				if !errors.Is(err, active.ErrUncertain) || errors.Is(err, active.ErrNobody) {
					t.Fatal(err)
				}
				for words, times := range map[string]int{"the outcome is unknown": 1, "genleader": 0, "nobody is active": 0} {
					if strings.Count(err.Error(), words) != times {
						t.Errorf("want %q %d times: %v", words, times, err)
					}
				}
				if !strings.Contains(err.Error(), c.says) {
					t.Errorf("want %q: %v", c.says, err)
				}
			})
		})
	}
}
