package entity_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

// A tampered store lets a test come between the requests of a move.
type tampered struct {
	*storetest.Memory
	onExport atomic.Pointer[func()]
	lateness atomic.Int64 // the next Import fails, and arrives after so long
}

func newTampered() *tampered { return &tampered{Memory: storetest.NewMemory()} }

func (s *tampered) Export(ctx context.Context, groups []string, yield func(storage.Item) error) error {
	if f := s.onExport.Load(); f != nil {
		(*f)()
	}
	return s.Memory.Export(ctx, groups, yield)
}

func (s *tampered) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	if late := time.Duration(s.lateness.Swap(0)); late > 0 {
		time.AfterFunc(late, func() { _ = s.Memory.Import(context.WithoutCancel(ctx), owner, items) })
		return errors.New("connection reset")
	}
	return s.Memory.Import(ctx, owner, items)
}

func (s *tampered) keys(t *testing.T) string {
	keys, err := s.Keys(t.Context(), storage.KeyQuery{Group: "notes", Limit: 100})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(keys, " ")
}

func (s stage) configure(c entity.Config) {
	s.newApp = entity.OfProps("notes", s.props, c).App()
	s.restart()
}

func (s stage) startMove(m entity.Move) {
	s.t.Helper()
	m.Groups = []string{"notes"}
	if _, err := entity.StartMove(actorstest.Context(s.t), s.member.Dict(), m); err != nil {
		s.t.Fatal(err)
	}
}

func (s stage) move() entity.MoveStatus { return entity.LatestMove(s.member.Dict().View()) }

// moves waits for the end of a move, and expects a phase and some words of the reason.
func (s stage) moves(m entity.Move, phase, why string) {
	s.t.Helper()
	s.startMove(m)
	actorstest.Sleep(20 * time.Second)
	if got := s.move(); got.Phase != phase || !strings.Contains(got.Why, why) {
		s.t.Fatalf("%+v; wanted %s with %q", got, phase, why)
	}
}

var toStore, toDictionary = entity.Move{ToStore: true}, entity.Move{}

func TestAMoveTakesStateRepliesAndMessagesAlong(t *testing.T) {
	var mended atomic.Bool
	verbs := play{
		"pay":    pays,
		"remind": does(func(p *puppet) { p.Send(at("r"), text("add r"), entity.After(10*time.Minute)) }),
		"risk": func(p *puppet) genserver.Return {
			if mended.Load() {
				return p.say()
			}
			return genserver.ReplyError(errRefused)
		},
	}
	config := entity.Config{Attempts: 2, Remember: time.Hour}
	perform(t, config, verbs, func(t *testing.T, s stage) {
		s.says("x", "1", "remind x", "x")
		s.says("a", "", "pay risk_1", "")
		s.says("a", "", "pay add_2", "")
		actorstest.Sleep(time.Minute)
		db := newTampered()
		config.Store, config.Movable = db, true
		s.configure(config)
		for _, m := range []entity.Move{toStore, toDictionary, toStore} {
			s.moves(m, "done", "")
			s.says("x", "1", "remind x", "x")
			s.saw("b:risk 1", 2)
			s.hasNotes(1)
			inDictionary := s.member.Dict().View().IsKey("entity/notes/state/x")
			if g := s.stats(); g.Parked != 1 || !g.LostWrites.Since.IsZero() || inDictionary == m.ToStore || (db.keys(t) == "a x") != m.ToStore {
				t.Errorf("after %+v: %+v; the store has %q", m, g, db.keys(t))
			}
		}
		mended.Store(true)
		if _, err := s.member.Dict().ErasePrefix(actorstest.Context(t), "entity/notes/failed/"); err != nil {
			t.Fatal(err)
		}
		actorstest.Sleep(10 * time.Minute)
		s.says("b", "", "read", "12")
		s.says("r", "", "read", "r")
	})
}

func TestAMoveThatCannotWorkLeavesTheGroupWhereItIs(t *testing.T) {
	for why, config := range map[string]func() entity.Config{
		"needs Config.Store and Config.Movable": func() entity.Config { return entity.Config{} },
		"does not implement entity.BulkStore": func() entity.Config {
			return entity.Config{Store: struct{ entity.Store }{storetest.NewMemory()}, Movable: true}
		},
	} {
		perform(t, entity.Config{}, nil, func(_ *testing.T, s stage) {
			s.says("a", "", "add x", "x")
			s.configure(config())
			s.moves(toStore, "failed", why)
			s.says("a", "", "add y", "xy")
		})
	}
}

func TestAMoveErasesWhatTheTargetHasOnlyIfItIsAsked(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db, owner := newTampered(), storage.Owner{Group: "notes", Unit: "former", Epoch: 1}
		_, opened := db.Open(t.Context(), owner)
		_, err := db.Commit(t.Context(), owner, storage.Change{Key: "old", Write: true, Record: storage.Record{State: []byte(`"o"`)}})
		if err := errors.Join(opened, err); err != nil {
			t.Fatal(err)
		}
		s.says("a", "", "add x", "x")
		s.configure(entity.Config{Store: db, Movable: true})
		s.moves(toStore, "failed", `already has data of the key "old"`)
		before := db.keys(t)
		s.moves(entity.Move{ToStore: true, Replace: true}, "done", "")
		if after := db.keys(t); before != "old" || after != "a" {
			t.Errorf("the store had %q, and has %q", before, after)
		}
	})
}

func TestAMoveIntoADictionaryWithoutRoomIsUndone(t *testing.T) {
	st := stage{seen: &journal{}}
	st.props = genserver.Props(func() genserver.Server { return &puppet{site: st.site, seen: st.seen} })
	runProps(t, st.props, entity.Config{Store: newTampered(), Movable: true}, func(_ *testing.T, s *site) {
		st.site = s
		long := strings.Repeat("x", 100_000)
		s.says("a", "", "add "+long, long)
		st.moves(toDictionary, "failed", "dictionary")
		s.says("a", "", "read", long)
	}, gdict.MaxTotal(50_000))
}

func TestAPauseThatIsTooLongEndsAndCountsForNothing(t *testing.T) {
	db := newTampered()
	perform(t, entity.Config{Store: db, Movable: true}, nil, func(t *testing.T, s stage) {
		s.says("a", "", "add x", "x")
		dawdle := func() {
			if s.move().Phase == "paused" {
				time.Sleep(3 * time.Second)
			}
		}
		db.onExport.Store(&dawdle)
		s.startMove(entity.Move{MaxPause: time.Second})
		for want := "x"; !s.move().Ended; actorstest.Sleep(100 * time.Millisecond) {
			began := time.Now()
			want += "y"
			if s.says("a", "", "add y", want); time.Since(began) > 1200*time.Millisecond {
				t.Fatalf("a call has waited for %v", time.Since(began))
			}
		}
		if got := s.move(); got.Phase != "failed" || !strings.Contains(got.Why, "--max-pause") {
			t.Errorf("%+v", got)
		}
		s.stored("a", "")
	})
}

func TestALateImportChangesNothing(t *testing.T) {
	perform(t, entity.Config{}, nil, func(_ *testing.T, s stage) {
		db := newTampered()
		s.says("a", "", "add x", "x")
		s.configure(entity.Config{Store: db, Movable: true})
		db.lateness.Store(int64(time.Minute))
		s.moves(toStore, "done", "")
		s.says("a", "", "add y", "xy")
		actorstest.Sleep(time.Minute)
		s.restart()
		s.says("a", "", "read", "xy")
	})
}

func TestAMoveThatARestoreHasRevivedErasesNothing(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db, backup := newTampered(), map[string][]byte{}
		s.says("a", "", "add x", "x")
		s.configure(entity.Config{Store: db, Movable: true})
		backUp := func() {
			if len(backup) == 0 && s.move().Phase == "copying" {
				for _, e := range s.member.Dict().View().ToList("entity/") {
					backup[e.Key] = e.Value
				}
			}
		}
		db.onExport.Store(&backUp)
		s.moves(toStore, "done", "")
		s.says("later", "", "add y", "y")
		if err := s.stop(); err != nil {
			t.Fatal(err)
		}
		if _, err := s.member.Dict().StoreMany(actorstest.Context(t), backup); err != nil {
			t.Fatal(err)
		}
		s.start()
		actorstest.Sleep(time.Minute)
		if got := s.move(); got.Phase != "failed" || !strings.Contains(got.Why, "restored") || db.keys(t) != "a later" {
			t.Errorf("%+v; the store has %q", got, db.keys(t))
		}
	})
}

func TestAMoveWhoseStoreIsDownRaisesAnAlarmAndGoesOn(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db := newTampered()
		s.says("a", "", "add x", "x")
		s.configure(entity.Config{Store: db, Movable: true})
		db.Refuse()
		s.startMove(toStore)
		actorstest.Sleep(time.Minute)
		s.says("a", "", "add y", "xy")
		if why := s.stats().StoreFailing.Why; !strings.Contains(why, "its move is still checking") || !strings.Contains(why, "refused") {
			t.Errorf("the alarm says %q", why)
		}
		db.Heal()
		s.moves(toStore, "done", "")
		s.says("a", "", "read", "xy")
	})
}

func TestARestoreToBeforeAMoveRaisesAnAlarm(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db := newTampered()
		s.says("a", "", "add x", "x")
		s.configure(entity.Config{Store: db, Movable: true})
		s.moves(toStore, "done", "")
		s.moves(toDictionary, "done", "")
		restore := db.Backup()
		s.moves(toStore, "done", "")
		s.moves(toStore, "done", "") // which has nothing to do
		restore()
		actorstest.Sleep(5 * time.Second)
		if lost := s.stats().LostWrites; !strings.Contains(lost.Why, `"a"`) {
			t.Errorf("%+v", lost)
		}
	})
}

func TestAMessageToAGroupInAnotherStoreRaisesAnAlarm(t *testing.T) {
	sends := play{"send": does(func(p *puppet) { p.Send(entity.Address{Group: "others", Key: "b"}, text("add x")) })}
	onEachStore(t, entity.Config{}, sends, func(t *testing.T, s stage) {
		declare := func(place []byte) {
			if _, err := s.member.Dict().Store(actorstest.Context(t), "entity/others/store", place); err != nil {
				t.Fatal(err)
			}
		}
		s.says("a", "", "read", "")
		declare([]byte("store elsewhere"))
		s.fails("a", "", "send x", process.ErrUnsupported, "need the same Store")
		during := s.stats().StoreFailing
		ours, _ := s.member.Dict().Find("entity/notes/store")
		declare(ours.Value)
		if after := s.stats().StoreFailing; !strings.Contains(during.Why, "gendac migrate") || after.Why != "" {
			t.Errorf("the alarm says %q, and then %q", during.Why, after.Why)
		}
	})
}
