package entity_test

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

func (s *site) must(_ any, err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// backUp returns a function that stops the unit, takes the dictionary back as a restore or a cold copy does, and starts the unit.
func (s *site) backUp() (restore func(isColdCopy bool)) {
	dict := s.member.Dict()
	entries := dict.View().ScanContext(s.t.Context(), gdict.Range{Prefix: "entity/"})
	return func(isColdCopy bool) {
		s.must(nil, s.stop())
		for _, key := range dict.View().FetchKeys("entity/") {
			if key != "entity//cluster" { // a Memory cannot be handed over to another number
				s.must(dict.Erase(s.t.Context(), key))
			}
		}
		if !isColdCopy {
			entries = entityhost.Restored(entries, 1)
		}
		for e := range entries {
			s.must(dict.Store(s.t.Context(), e.Key, e.Value))
		}
		s.start()
	}
}

// keepOutdated follows the last hint of the alarm.
func (s *site) keepOutdated() {
	s.t.Helper()
	actorstest.Sleep(5 * time.Second)
	hint := regexp.MustCompile(`gendac dict put (\S+) (\d+)$`).FindStringSubmatch(s.stats().StoreFailing.Why)
	if hint == nil {
		s.t.Fatalf("%+v", s.stats())
	}
	s.must(s.member.Dict().Store(s.t.Context(), hint[1], []byte(hint[2])))
	actorstest.Sleep(2 * time.Second)
}

func (s *site) refusesMove(m entity.Move, words string) {
	s.t.Helper()
	if _, err := entity.StartMove(s.t.Context(), s.member.Dict(), m); !errors.Is(err, entity.ErrMoveRefused) || !strings.Contains(err.Error(), words) {
		s.t.Errorf("%+v: %v", m, err)
	}
}

func TestASideFromBeforeAMoveIsRefused(t *testing.T) {
	adopt := entity.Move{Groups: []string{"notes"}, ToStore: true, Adopt: true}
	adopts := func(s stage) {
		s.fails("a", "", "read", entity.ErrUnavailable, "--adopt")
		s.moves(entity.Move{ToStore: true, Replace: true}, "failed", "--adopt")
		s.moves(adopt, "done", "")
		s.says("a", "", "read", "xy")
		s.stored("a", "")
	}
	type before struct {
		db         *storetest.Memory
		dictionary func(isColdCopy bool)
		store      func()
	}
	for name, story := range map[string]func(stage, before){
		"the dictionary": func(s stage, b before) {
			b.dictionary(false)
			adopts(s)
		},
		"the dictionary, while the store is down": func(s stage, b before) {
			b.db.Refuse()
			b.dictionary(false)
			s.fails("a", "", "read", entity.ErrUnavailable, "may have moved")
			s.refusesMove(adopt, "no store is known")
			b.db.Heal()
			actorstest.Sleep(2 * time.Second)
			adopts(s)
		},
		"a cold copy": func(s stage, b before) {
			b.dictionary(true)
			actorstest.Sleep(3 * time.Second)
			s.fails("a", "", "read", entity.ErrUnavailable, "--adopt")
			s.restart() // as its controller does with a unit that has failed
			adopts(s)
		},
		"a move of release 0.5": func(s stage, b before) {
			s.must(nil, b.db.Purge(s.t.Context(), storage.Owner{}, "/moves"))
			b.dictionary(false)
			adopts(s)
		},
		"the dictionary, which is kept": func(s stage, b before) {
			b.dictionary(false)
			s.keepOutdated()
			s.refusesMove(adopt, "no store is known")
			s.moves(entity.Move{ToStore: true, Replace: true}, "done", "")
			s.says("a", "", "read", "x")
		},
		"the dictionary, before the way back": func(s stage, _ before) {
			restore := s.backUp()
			s.moves(toDictionary, "done", "")
			restore(false)
			s.fails("a", "", "read", entity.ErrUnavailable, "moved out of its store")
			s.keepOutdated()
			s.says("a", "", "read", "")
		},
		"the store": func(s stage, b before) {
			b.store()
			actorstest.Sleep(5 * time.Second)
			s.fails("a", "", "read", entity.ErrUnavailable, "the store is from before")
			s.keepOutdated()
			s.says("a", "", "read", "")
		},
		"both": func(s stage, b before) {
			b.store()
			b.dictionary(false)
			actorstest.Sleep(time.Second)
			b.db.Refuse()
			s.restart()
			s.says("a", "", "read", "x")
		},
	} {
		t.Run(name, func(t *testing.T) {
			perform(t, entity.Config{}, nil, func(_ *testing.T, s stage) {
				db := storetest.NewMemory()
				s.says("a", "", "add x", "x")
				b := before{db, s.backUp(), db.Backup()}
				s.configure(entity.Config{Store: db, Movable: true})
				s.moves(toStore, "done", "")
				s.says("a", "", "add y", "xy")
				story(s, b)
			})
		})
	}
}

func TestARestoredClusterOpensNoStoreBeforeItIsResumed(t *testing.T) {
	db := storetest.NewMemory()
	perform(t, entity.Config{Store: db, Movable: true}, nil, func(t *testing.T, s stage) {
		s.says("a", "", "add x", "x")
		s.isPaused.Store(true)
		s.backUp()(false)
		s.moves(toDictionary, "failed", "gendac resume")
		s.fails("a", "", "read", entity.ErrUnavailable, "gendac resume")
		s.must(db.Commit(t.Context(), storage.Owner{Group: "notes", Unit: "notes", Epoch: 1}, storage.Change{Key: "the original's"}))
		s.isPaused.Store(false)
		actorstest.Sleep(5 * time.Second)
		s.says("a", "", "read", "x")
	})
}

// A forgetful store has a new client in each process, which knows of no earlier Open.
type forgetful struct{ *storetest.Memory }

func (f forgetful) Open(ctx context.Context, owner storage.Owner) (string, error) {
	_, _ = f.Memory.Open(ctx, owner) // takes ErrWentBack
	return f.Memory.Open(ctx, owner)
}

func TestARestoreWhileAllMembersAreStoppedRaisesAnAlarm(t *testing.T) {
	for _, c := range []struct{ crashes, isRestored bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		db := storetest.NewMemory()
		perform(t, entity.Config{Store: forgetful{db}}, nil, func(t *testing.T, s stage) {
			s.says("a", "", "add x", "x")
			actorstest.Sleep(1500 * time.Millisecond)
			restore := db.Backup()
			s.says("a", "", "add y", "xy")
			if c.crashes {
				actorstest.Sleep(6 * time.Second)
				db.Refuse()
			}
			s.must(nil, s.stop())
			if c.isRestored {
				restore()
			}
			db.Heal()
			for _, want := range []bool{c.isRestored, false} {
				s.start()
				s.must(s.call("b", "", "add z"))
				actorstest.Sleep(3500 * time.Millisecond)
				if lost := s.stats().LostWrites; (lost.Why != "") != want {
					t.Errorf("%+v: %+v", c, lost)
				}
				s.must(s.member.Dict().Erase(t.Context(), "entity/notes/lost"))
				s.must(nil, s.stop())
			}
			s.start()
		})
	}
}

// The check and the mover both find the store closed once a second, and then both write the record.
func TestAMoveFailsAtTheFirstVerdictOfItsCheck(t *testing.T) {
	for range 30 {
		perform(t, entity.Config{Store: storetest.NewMemory(), Movable: true}, nil, func(t *testing.T, s stage) {
			s.says("a", "", "add x", "x")
			s.isPaused.Store(true)
			s.backUp()(false)
			s.startMove(toDictionary)
			if actorstest.Sleep(4 * time.Second); s.move().Phase != "failed" {
				t.Errorf("%+v", s.move())
			}
		})
	}
}
