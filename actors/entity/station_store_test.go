package entity_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func onMemory(t *testing.T, verbs play, f func(*testing.T, stage, *storetest.Memory)) {
	db := storetest.NewMemory()
	perform(t, entity.Config{Store: db}, verbs, func(t *testing.T, s stage) { f(t, s, db) })
}

func (s *site) callWithin(d time.Duration, key, id, msg string) (err error) {
	ctx, cancel := context.WithTimeout(s.t.Context(), d)
	defer cancel()
	if id == "" {
		_, err = entity.Call[any](ctx, s.Group, key, text(msg))
	} else {
		_, err = entity.CallOnce[any](ctx, s.Group, key, id, text(msg))
	}
	return err
}

func TestWhatFollowsAnUncertainCommitWaitsForAConfirmedWrite(t *testing.T) {
	for end, want := range map[string]int{"Heal": 1, "Failover": 2} {
		for name, meanwhile := range map[string]func(*site){"the same unit": func(*site) {}, "the next unit": (*site).restart} {
			t.Run(end+", "+name, func(t *testing.T) {
				onMemory(t, nil, func(t *testing.T, s stage, db *storetest.Memory) {
					s.says("a", "", "add x", "x")
					actorstest.Sleep(time.Minute)
					db.StallReplication()
					if err := s.callWithin(20*time.Second, "a", "1", "add y"); !errors.Is(err, active.ErrUncertain) {
						t.Errorf("the first attempts: %v", err)
					}
					meanwhile(s.site)
					for _, id := range []string{"1", ""} {
						if err := s.callWithin(20*time.Second, "a", id, map[string]string{"1": "add y", "": "read"}[id]); !errors.Is(err, entity.ErrUnavailable) {
							t.Errorf("with the id %q: %v", id, err)
						}
					}
					map[string]func(){"Heal": db.Heal, "Failover": db.Failover}[end]()
					actorstest.Sleep(3 * time.Second)
					s.says("a", "1", "add y", "xy")
					s.saw("a:add y", want)
					if g := s.stats(); g.LostWrites != (entityhost.Trouble{}) || g.StoreFailing != (entityhost.Trouble{}) {
						t.Errorf("%+v", g)
					}
				})
			})
		}
	}
}

// The commit is given up, the store is opened again, and only then does the commit arrive, at a standby that has just stalled.
func TestALateCommitIsConfirmedBeforeItsReplyCounts(t *testing.T) {
	memory := storetest.NewMemory()
	db := &lateStore{Memory: memory}
	perform(t, entity.Config{Store: db}, nil, func(t *testing.T, s stage) {
		s.says("a", "", "read", "")
		db.isLate.Store(true)
		if err := s.callWithin(time.Microsecond, "a", "1", "add x"); !errors.Is(err, active.ErrUncertain) {
			t.Error(err)
		}
		actorstest.Sleep(3 * time.Second)
		if err := s.callWithin(20*time.Second, "a", "1", "add x"); !errors.Is(err, entity.ErrUnavailable) {
			t.Error(err)
		}
		memory.Failover()
	})
}

type lateStore struct {
	*storetest.Memory
	isLate atomic.Bool
}

func (l *lateStore) Commit(ctx context.Context, owner storage.Owner, c storage.Change) (uint64, error) {
	if !l.isLate.Swap(false) {
		return l.Memory.Commit(ctx, owner, c)
	}
	time.AfterFunc(time.Second, func() {
		l.StallReplication()
		_, _ = l.Memory.Commit(ctx, owner, c)
	})
	return 0, context.DeadlineExceeded
}

// The store goes back while b handles a message, and gives that message's Ref to a new one.
func TestAMessageThatTheStoreHasLostErasesNoOther(t *testing.T) {
	verbs := play{
		"send": does(func(p *puppet) { p.Send(at("b"), text("slow "+p.arg)) }),
		"slow": sleeps(time.Second),
	}
	onMemory(t, verbs, func(_ *testing.T, s stage, db *storetest.Memory) {
		s.says("a", "", "read", "")
		restore := db.Backup()
		s.says("a", "", "send x", "x")
		actorstest.Sleep(time.Second / 2)
		s.saw("b:slow x", 1)
		restore()
		s.says("c", "", "send y", "y")
		actorstest.Sleep(time.Minute)
		s.says("b", "", "read", "y")
	})
}

func TestAGroupRecoversFromARestoreAndSaysSo(t *testing.T) {
	for name, story := range map[string]func(s stage, restore func()){
		"of an earlier epoch": func(s stage, restore func()) {
			s.restart()
			s.says("a", "", "read", "xy")
			restore()
			s.says("b", "1", "add b", "b")
		},
		"that nobody calls after": func(_ stage, restore func()) { restore() },
		"under writes to the same key": func(s stage, restore func()) {
			restore()
			s.says("a", "2", "add", "x")
		},
		"under writes to other keys": func(s stage, restore func()) {
			actorstest.Sleep(2 * time.Second)
			restore()
			for i := range 20 {
				s.says(fmt.Sprint(i), "", "add x", "x")
				actorstest.Sleep(100 * time.Millisecond)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			onMemory(t, nil, func(t *testing.T, s stage, db *storetest.Memory) {
				s.says("a", "", "add x", "x")
				restore := db.Backup()
				actorstest.Sleep(time.Minute)
				s.says("a", "", "add y", "xy")
				story(s, restore)
				actorstest.Sleep(3 * time.Second)
				s.says("a", "", "read", "x")
				s.says("a", "", "add z", "xz")
				s.restart()
				loss := s.stats().LostWrites
				if !strings.Contains(loss.Why, "has lost an acknowledged write") || loss.Record != "entity/notes/lost" {
					t.Errorf("%+v", loss)
					return
				}
				if _, err := s.member.Dict().Erase(t.Context(), loss.Record); err != nil {
					t.Error(err)
				}
				if actorstest.Sleep(time.Minute); s.stats().LostWrites != (entityhost.Trouble{}) {
					t.Errorf("it is raised again: %+v", s.stats())
				}
			})
		})
	}
}

// A pickyStore refuses one kind of request.
type pickyStore struct {
	entity.Store
	refusesCommits atomic.Bool
}

func (p *pickyStore) Commit(ctx context.Context, owner storage.Owner, c storage.Change) (uint64, error) {
	if p.refusesCommits.Load() {
		return 0, fmt.Errorf("%w: permission denied", entity.ErrUnavailable)
	}
	return p.Store.Commit(ctx, owner, c)
}

func TestAFailingStoreRaisesAnAlarmUntilItRecovers(t *testing.T) {
	for words, c := range map[string]struct {
		fail      func(*storetest.Memory, *pickyStore)
		needsCall bool
	}{
		"connection refused": {fail: func(m *storetest.Memory, _ *pickyStore) { m.Refuse() }},
		"deadline exceeded":  {fail: func(m *storetest.Memory, _ *pickyStore) { m.Stall() }},
		"deadline":           {func(m *storetest.Memory, _ *pickyStore) { m.StallReplication() }, true},
		"permission denied":  {func(_ *storetest.Memory, p *pickyStore) { p.refusesCommits.Store(true) }, true},
	} {
		memory := storetest.NewMemory()
		db := &pickyStore{Store: memory}
		perform(t, entity.Config{Store: db}, nil, func(t *testing.T, s stage) {
			s.says("a", "", "add x", "x")
			c.fail(memory, db)
			for range 6 {
				if c.needsCall {
					_ = s.callWithin(time.Second, "b", "", "add x")
				}
				actorstest.Sleep(2 * time.Second)
			}
			if g := s.stats(); !strings.Contains(g.StoreFailing.Why, words) {
				t.Errorf("%s: %+v", words, g)
			}
			memory.Heal()
			db.refusesCommits.Store(false)
			actorstest.Sleep(2 * time.Second)
			s.says("a", "", "add y", "xy")
			if g := s.stats(); g.StoreFailing != (entityhost.Trouble{}) || g.LostWrites != (entityhost.Trouble{}) {
				t.Errorf("%s: %+v", words, g)
			}
		})
	}
}

func TestAStoreWaitsForTheUnitsThatUseTheDictionary(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		const claim = "entity/notes/claim/0000000002/0000000002"
		s.says("a", "", "read", "")
		if _, err := s.member.Dict().Store(t.Context(), claim, []byte("1")); err != nil {
			t.Error(err)
		}
		s.use(storetest.NewMemory())
		s.fails("a", "", "add x", entity.ErrUnavailable, "still use the dictionary")
		if _, err := s.member.Dict().Erase(t.Context(), claim); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(time.Second)
		s.says("a", "", "add x", "x")

		// A write to the dictionary that has not looked at the group's store.
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/state/b", []byte(`"y"`)); err != nil {
			t.Error(err)
		}
		if g := s.stats(); !strings.Contains(g.LostWrites.Why, "entity/notes/state/*") {
			t.Errorf("%+v", g)
		}
	})
}

func TestAUnitStopsWhenItsGroupHasDeclaredAnotherStore(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		s.says("a", "", "read", "")
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/store", []byte("store one")); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(watch)
		s.fails("a", "", "add x", entity.ErrUnavailable, "has used store one")
		s.fails("b", "", "read", entity.ErrUnavailable, "has used store one")
	})
}

// watch is long enough for a station to look at its store.
const watch = 1100 * time.Millisecond

// A narrowStore has few connections, and takes a millisecond for each commit and each read of an inbox.
type narrowStore struct {
	entity.Store
	connections chan struct{}
}

func (n narrowStore) use() {
	n.connections <- struct{}{}
	time.Sleep(time.Millisecond)
	<-n.connections
}

func (n narrowStore) Commit(ctx context.Context, owner storage.Owner, c storage.Change) (uint64, error) {
	n.use()
	return n.Store.Commit(ctx, owner, c)
}

func (n narrowStore) Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	n.use()
	return n.Store.Inbox(ctx, q)
}

func TestABurstOfMessagesLeavesRoomForCalls(t *testing.T) {
	const burst = 1500
	verbs := play{"burst": does(func(p *puppet) {
		for i := range burst {
			p.Send(at(fmt.Sprint(i)), text("add x"))
		}
	})}
	perform(t, entity.Config{}, verbs, func(t *testing.T, s stage) {
		s.use(narrowStore{storetest.NewMemory(), make(chan struct{}, 4)})
		s.says("a", "", "burst", "")
		actorstest.Sleep(20 * time.Millisecond)
		began := time.Now()
		if s.says("b", "", "add y", "y"); time.Since(began) > 10*time.Millisecond {
			t.Errorf("the call took %v", time.Since(began))
		}
		actorstest.Sleep(2 * time.Second)
		s.says(fmt.Sprint(burst-1), "", "read", "x")
	})
}

// A unit that has not seen the claim would declare its store on the condition that the record is unchanged.
func TestAClaimOnTheDictionaryChangesTheRecordOfTheStore(t *testing.T) {
	perform(t, entity.Config{}, nil, func(t *testing.T, s stage) {
		s.says("a", "", "read", "")
		claim, _ := s.member.Dict().Find("entity/notes/unit/0000000000")
		if declared, _ := s.member.Dict().Find("entity/notes/store"); declared.Rev != claim.Rev {
			t.Errorf("the claim has the revision %d, and the record %d", claim.Rev, declared.Rev)
		}
	})
}

// Another member has found the loss.
func TestAnActorDoesNotAnswerFromLostState(t *testing.T) {
	onMemory(t, nil, func(t *testing.T, s stage, db *storetest.Memory) {
		s.says("a", "", "add x", "x")
		actorstest.Sleep(time.Minute)
		restore := db.Backup()
		s.says("a", "", "add y", "xy")
		restore()
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/lost", []byte("elsewhere")); err != nil {
			t.Error(err)
		}
		actorstest.Sleep(watch)
		s.says("a", "", "read", "x")
	})
}

func TestALostDeletionOrReminderIsALostWrite(t *testing.T) {
	verbs := play{"delete": does((*puppet).Delete), "remind": does(func(p *puppet) { p.Send(p.Address(), text("read"), entity.After(time.Hour)) })}
	for verb, id := range map[string]string{"delete": "", "remind": "1"} {
		for _, isRestored := range []bool{false, true} {
			onMemory(t, verbs, func(t *testing.T, s stage, db *storetest.Memory) {
				s.says("a", "", "add x", "x")
				restore := db.Backup()
				s.says("a", id, verb, "x")
				if actorstest.Sleep(time.Minute); isRestored {
					restore()
				}
				actorstest.Sleep(10 * time.Minute)
				if loss := s.stats().LostWrites; strings.Contains(loss.Why, `"a"`) != isRestored {
					t.Errorf("%s, restored: %v: %+v", verb, isRestored, loss)
				}
			})
		}
	}
}
