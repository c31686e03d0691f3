package entity_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict/gdicttest"
)

// A database is a store outside of the cluster, which can fail.
type database struct {
	entity.Store
	name  string
	down  atomic.Bool
	slow  atomic.Bool  // a commit takes a second
	hangs atomic.Bool  // the next Load lasts until its context ends
	late  atomic.Int64 // the next commit fails, and is done after so long
	lossy atomic.Int32 // so many commits are done, and their answers lost
}

var errDown = fmt.Errorf("%w: connection refused", entity.ErrUnavailable)

func (d *database) Open(ctx context.Context, owner storage.Owner) (string, error) {
	if d.down.Load() {
		return "", errDown
	}
	_, err := d.Store.Open(ctx, owner)
	return d.name, err
}

func (d *database) Load(ctx context.Context, of entity.Address) (storage.Record, error) {
	if d.hangs.Swap(false) {
		<-ctx.Done()
		return storage.Record{}, ctx.Err()
	}
	if d.down.Load() {
		return storage.Record{}, errors.New("connection refused")
	}
	return d.Store.Load(ctx, of)
}

func (d *database) Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	if d.down.Load() {
		return nil, errDown
	}
	return d.Store.Inbox(ctx, q)
}

func (d *database) Commit(ctx context.Context, owner storage.Owner, c storage.Change) (uint64, error) {
	if d.down.Load() {
		return 0, errDown
	}
	if late := time.Duration(d.late.Swap(0)); late > 0 {
		time.AfterFunc(late, func() { _, _ = d.Store.Commit(context.WithoutCancel(ctx), owner, c) })
		return 0, context.DeadlineExceeded
	}
	if d.slow.Load() {
		time.Sleep(time.Second)
	}
	version, err := d.Store.Commit(ctx, owner, c)
	if d.lossy.Add(-1) >= 0 {
		return 0, errors.New("connection reset")
	}
	return version, err
}

func newDatabase(t *testing.T, name string) *database {
	return &database{Store: dictstore.New(gdicttest.Start(t).Dict()), name: name}
}

// use restarts the unit with a store.
func (s stage) use(store entity.Store) {
	s.newApp = entity.OfProps("notes", s.props, entity.Config{Store: store}).App()
	s.restart()
}

var reminds = play{"remind": does(func(p *puppet) { p.Send(at("b"), text("add r"), entity.After(time.Second)) })}

func TestAStoreThatIsDownLosesNothing(t *testing.T) {
	perform(t, entity.Config{}, reminds, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		s.use(db)
		s.says("a", "1", "remind x", "x")
		db.down.Store(true)
		s.fails("a", "2", "add y", entity.ErrUnavailable, "refused")
		s.fails("a", "", "read", entity.ErrUnavailable, "refused")
		actorstest.Sleep(10 * time.Second)
		s.restart()
		s.fails("a", "", "read", entity.ErrUnavailable, "refused")
		db.down.Store(false)
		actorstest.Sleep(time.Second + time.Second/10)
		s.says("a", "2", "add y", "xy")
		s.says("b", "", "read", "r")
		s.stored("a", "")
	})
}

func TestAReadThatEndsWithTheLeaseGoesOnAtTheNextUnit(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		usual := s.lease
		s.lease = time.Second / 20
		s.use(db)
		s.lease = usual
		db.hangs.Store(true)
		done := make(chan struct{})
		go func() {
			defer close(done)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			if _, err := entity.Call[any](ctx, s.Group, "a", text("add x")); err != nil {
				t.Error(err)
			}
		}()
		actorstest.Sleep(time.Second / 10)
		s.restart()
		<-done
		s.says("a", "", "read", "x")
	})
}

func TestALostAnswerOfTheStoreDoublesNothing(t *testing.T) {
	perform(t, entity.Config{}, reminds, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		s.use(db)
		db.lossy.Store(2) // the call's, and the reminder's
		s.says("a", "1", "remind x", "x")
		actorstest.Sleep(10 * time.Second)
		s.says("b", "", "read", "r")
		s.saw("b:init", 2)
	})
}

func TestAWriteThatOutlastsTheLeaseIsNotAcknowledged(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		s.lease = time.Second / 2
		s.use(db)
		db.slow.Store(true)
		s.fails("a", "", "add x", active.ErrUncertain, "lease")
	})
}

func TestNoWriteBeginsAfterTheLease(t *testing.T) {
	perform(t, entity.Config{}, play{"slow": sleeps(time.Second)}, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		s.lease = time.Second / 2
		s.use(db)
		s.fails("a", "", "slow x", active.ErrUncertain, "lease")
		if record, err := db.Load(t.Context(), at("a")); record.Version != 0 || err != nil {
			t.Errorf("%+v, %v", record, err)
		}
	})
}

// A write is given up, the next actor starts without it, and then it takes effect.
func TestAnActorLearnsOfALateWrite(t *testing.T) {
	perform(t, entity.Config{Timeout: 10 * time.Second}, nil, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		s.use(db)
		actorstest.Sleep(time.Minute)
		db.late.Store(int64(time.Second))
		s.fails("a", "", "add x", active.ErrUncertain, "")
		s.says("a", "", "read", "")
		actorstest.Sleep(time.Minute)
		s.says("a", "", "read", "x")

		// However late the write is, no read misses it once its reply has been seen.
		db.late.Store(int64(time.Minute))
		ctx, cancel := context.WithTimeout(t.Context(), time.Microsecond)
		defer cancel()
		if _, err := entity.CallOnce[any](ctx, s.Group, "a", "1", text("add y")); !errors.Is(err, active.ErrUncertain) {
			t.Error(err)
		}
		actorstest.Sleep(30 * time.Second)
		s.says("a", "", "read", "x")
		actorstest.Sleep(40 * time.Second)
		s.says("a", "1", "add y", "xy")
		s.says("a", "", "read", "xy")
	})
}

func TestAMessageToAnotherStoreIsRefused(t *testing.T) {
	perform(t, entity.Config{}, sendsToOthers, func(t *testing.T, s stage) {
		if _, err := s.member.Dict().Store(t.Context(), "entity/others/store", []byte("store one")); err != nil {
			t.Error(err)
		}
		s.fails("a", "", "send x", process.ErrUnsupported, "others uses store one, and notes uses the dictionary")
		s.stored("a", "")
	})
}

var sendsToOthers = play{"send": does(func(p *puppet) { p.Send(entity.Address{Group: "others", Key: "b"}, nil) })}

func TestAMessageInADatabaseWaitsUntilItsReceiversStoreIsKnown(t *testing.T) {
	for declared, want := range map[string]error{"store one": nil, "store two": process.ErrUnsupported, "": process.ErrUnsupported} {
		perform(t, entity.Config{}, sendsToOthers, func(t *testing.T, s stage) {
			s.use(newDatabase(t, "one"))
			s.fails("a", "1", "send x", entity.ErrUnavailable, "of others: entity: the store is unavailable: that group has never opened")
			s.says("a", "", "read", "")
			time.AfterFunc(time.Second, func() {
				if _, err := s.member.Dict().Store(t.Context(), "entity/others/store", []byte(declared)); err != nil {
					t.Error(err)
				}
			})
			if want == nil {
				s.says("a", "1", "send x", "x")
				return
			}
			s.fails("a", "1", "send x", want, "need the same Store")
			s.says("a", "", "read", "")
		})
	}
}

// sendFromOthers stores a message to "notes" as a group that uses the dictionary does.
func sendFromOthers(t *testing.T, s stage) error {
	stores, owner := dictstore.New(s.member.Dict()), storage.Owner{Group: "others", Unit: "others", Epoch: 1}
	if _, err := stores.Open(t.Context(), owner); err != nil {
		t.Fatal(err)
	}
	m := storage.Message{From: entity.Address{Group: "others", Key: "a"}, To: at("b")}
	_, err := stores.Commit(t.Context(), owner, storage.Change{Key: "a", Put: []storage.Message{m, m}})
	return err
}

func TestAGroupWithMessagesInTheDictionaryRefusesAnotherStore(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		db := newDatabase(t, "one")
		db.down.Store(true)
		s.use(db)
		if _, err := s.member.Dict().Erase(t.Context(), "entity/notes/store"); err != nil {
			t.Error(err)
		}
		if err := sendFromOthers(t, s); err != nil {
			t.Error(err)
		}
		if _, has := s.member.Dict().Find("entity/notes/store"); !has {
			t.Error("the send would not conflict with a declaration that is under way")
		}
		db.down.Store(false)
		actorstest.Sleep(2 * time.Second)
		s.fails("b", "", "read", entity.ErrUnavailable, "a group that uses the dictionary has sent durable messages")
	})
}

// The receiver has declared its store between the Send and the commit.
func TestTheDictionaryTakesNoMessageForAnotherStore(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		s.use(newDatabase(t, "one"))
		s.says("b", "", "read", "")
		if err := sendFromOthers(t, s); !errors.Is(err, entity.ErrConflict) {
			t.Error(err)
		}
		s.hasNoMessages()
	})
}

func TestAGroupRefusesAnotherStore(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		erase := func(key string) {
			if _, err := s.member.Dict().Erase(t.Context(), key); err != nil {
				t.Error(err)
			}
			actorstest.Sleep(2 * time.Second)
		}
		s.says("a", "", "add x", "x")
		s.use(newDatabase(t, "one"))
		s.fails("a", "", "read", entity.ErrUnavailable, "has state in the dictionary")
		erase("entity/notes/state/a")
		s.says("a", "", "add y", "y")
		s.use(newDatabase(t, "two"))
		s.fails("a", "", "read", entity.ErrUnavailable, "has used store one, and Config.Store is store two")
		s.use(nil)
		s.fails("a", "", "read", entity.ErrUnavailable, "is the dictionary")
		erase("entity/notes/store")
		s.says("a", "", "read", "")
	})
}
