package entity_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/internal/shape"
)

type (
	jar        struct{ Cents int64 }
	jarWithLid struct{ Cents, Lid int64 }
	jarWithCap struct{ Cents, Cap int64 }
	shake      struct{ entity.Returns[bool] }
)

func jarsOf[S any](store entity.Store, accept ...string) func() app.App {
	kind := entity.Of("notes", entity.OnCall(func(*entity.Entity, *S, shake) (bool, error) { return true, nil }))
	kind.Config.Store, kind.Config.Movable, kind.Accept = store, true, accept
	return kind.App()
}

func (s *site) release(newApp func() app.App) {
	s.newApp = newApp
	s.restart()
	actorstest.Sleep(100 * time.Millisecond)
}

func (s *site) shakes(words string) {
	s.t.Helper()
	_, err := entity.Ask(actorstest.Context(s.t), s.Group, "a", shake{})
	if (err == nil) != (words == "") || err != nil && !strings.Contains(err.Error(), words) {
		s.t.Errorf("%v; wanted %q", err, words)
	}
}

func copiedTypes(t *testing.T, db entity.Store, group string) string {
	value, err := db.Reply(t.Context(), entity.Address{Group: "/types", Key: group}, "latest")
	if err != nil {
		t.Error(err)
	}
	return string(value)
}

// plantTypes writes the copy in its stored format.
func (s *site) plantTypes(db *storetest.Memory, group, record string) {
	s.must(nil, db.Import(s.t.Context(), entity.Owner{}, []entity.Item{{
		Of: entity.Address{Group: "/types", Key: group}, Kind: entity.ReplyItem, Reply: entity.Reply{ID: "latest", Value: []byte(record)},
	}}))
}

const typesWithCork = `{"state":{"latest":{"":"struct",".Cork":"int64"}}}`

func TestAStoreRemembersTheTypesThatItsClusterHasForgotten(t *testing.T) {
	for name, c := range map[string]struct {
		knowsFirst bool
		next       func(entity.Store, ...string) func() app.App
		consent    string
	}{
		"renamed":                {false, jarsOf[jarWithCap], "state.Lid dropped"},
		"retyped":                {false, jarsOf[struct{ Cents string }], "state.Cents string"},
		"renamed after a backup": {true, jarsOf[jarWithCap], "state.Lid dropped"},
	} {
		t.Run(name, func(t *testing.T) {
			db := storetest.NewMemory()
			run(t, entity.Config{Store: db}, func(t *testing.T, s *site) {
				if c.knowsFirst {
					s.release(jarsOf[jar](db))
				}
				forget := s.backUp()
				s.release(jarsOf[jarWithLid](db))
				s.newApp = c.next(db)
				db.Refuse() // the unit starts long before it can compare
				forget(false)
				actorstest.Sleep(time.Second)
				db.Heal()
				actorstest.Sleep(2 * time.Second)
				s.shakes(c.consent)
				if why := s.failure.Load(); why == nil || !errors.Is(*why, shape.ErrChanged) {
					t.Error("the unit has not failed")
				}
				s.must(s.member.Dict().Erase(t.Context(), "entity/notes/types"))
				if err := entity.PreflightOf(s.newApp)(t.Context(), s.member.Dict(), "notes", true); !errors.Is(err, shape.ErrChanged) {
					t.Errorf("the preflight: %v", err)
				}
				s.release(jarsOf[jarWithLid](db))
				s.shakes("")
				s.release(c.next(db, c.consent))
				s.shakes("")
			})
		})
	}
}

type refusesImports struct {
	*storetest.Memory
	refuses atomic.Bool
}

func (r *refusesImports) Import(ctx context.Context, owner entity.Owner, items []entity.Item) error {
	if r.refuses.Load() {
		return errRefused
	}
	return r.Memory.Import(ctx, owner, items)
}

func TestTheCopyOfTheTypesFollowsTheData(t *testing.T) {
	db := &refusesImports{Memory: storetest.NewMemory()}
	perform(t, entity.Config{Store: db}, nil, func(t *testing.T, s stage) {
		dict := s.member.Dict()
		isCopied := func(when string) {
			actorstest.Sleep(5 * time.Second)
			if record, _ := dict.Find("entity/notes/types"); copiedTypes(t, db, "notes") != string(record.Value) || len(record.Value) == 0 {
				t.Errorf("%s: %s is copied as %s", when, record.Value, copiedTypes(t, db, "notes"))
			}
		}
		restore := db.Backup()
		db.refuses.Store(true)
		s.release(jarsOf[jar](db))
		actorstest.Sleep(3 * time.Second)
		s.shakes("")
		db.refuses.Store(false)
		isCopied("after a failure")
		restore()
		db.Refuse()
		actorstest.Sleep(3 * time.Second)
		db.Heal()
		isCopied("after a restore of the store")
		s.must(dict.Erase(t.Context(), "entity/notes/types"))
		isCopied("after the record was erased")

		s.moves(toDictionary, "done", "")
		if left := copiedTypes(t, db, "notes"); left != "" {
			t.Errorf("the move has left %s", left)
		}
		s.plantTypes(db.Memory, "notes", typesWithCork)
		s.moves(toStore, "done", "")
		isCopied("after a move")
		if copied := copiedTypes(t, db, "notes"); strings.Contains(copied, "Cork") {
			t.Errorf("the types of other data are kept: %s", copied)
		}

		s.configure(entity.Config{Store: db})
		s.leave(db)
		s.plantTypes(db.Memory, "old", typesWithCork)
		s.must(entity.Purge(t.Context(), dict, surroundings{s.site}.Group, func(string, uint64) bool { return false }, "old"))
		if left := copiedTypes(t, db, "old"); left != "" {
			t.Errorf("the purge has left %s", left)
		}
	})
}

func TestACopyOfTheTypesIsReadOrNamed(t *testing.T) {
	for copied, words := range map[string]string{typesWithCork: "state.Cork dropped", "{": `reply to "notes" of the group /types`} {
		db := storetest.NewMemory()
		run(t, entity.Config{Store: db}, func(_ *testing.T, s *site) {
			actorstest.Sleep(2 * time.Second)
			s.plantTypes(db, "notes", copied)
			s.release(jarsOf[jar](db))
			s.shakes(words)
		})
	}
}
