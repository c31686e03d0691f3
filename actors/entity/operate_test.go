package entity_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

// listed returns all messages that a filter selects, which it reads in pages of two.
func (s *site) listed(f entity.MessageFilter) (all []entity.ListedMessage) {
	s.t.Helper()
	for cursor := ""; ; {
		page, err := s.Messages(s.t.Context(), f, cursor, 2)
		if err != nil {
			s.t.Fatal(err)
		}
		if all, cursor = append(all, page.Messages...), page.Next; cursor == "" {
			return all
		}
	}
}

// lists checks the messages that a filter selects, each as STATE:BODY.
func (s *site) lists(f entity.MessageFilter, want ...string) []entity.ListedMessage {
	s.t.Helper()
	all := s.listed(f)
	var got []string
	for _, m := range all {
		got = append(got, m.State.String()+":"+strings.Trim(m.Body, `"`))
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		s.t.Errorf("%+v selects %q, wanted %q", f, got, want)
	}
	return all
}

func (s *site) treats(t entity.Treatment, messages []entity.ListedMessage, want int) {
	s.t.Helper()
	if changed, err := s.Treat(s.t.Context(), t, messages); err != nil || len(changed) != want {
		s.t.Errorf("treatment %d has changed %d messages, wanted %d; %v", t, len(changed), want, err)
	}
	actorstest.Sleep(0)
}

// risky has the verb "risk", which fails until it is mended, and "remind", which sends the key a reminder.
func risky(mended *atomic.Bool) play {
	return play{
		"pay": pays,
		"risk": func(p *puppet) genserver.Return {
			if mended.Load() {
				return p.say()
			}
			return genserver.ReplyError(errRefused)
		},
		"remind": func(p *puppet) genserver.Return {
			p.Send(p.Address(), text("ring "+p.arg), entity.After(time.Hour))
			return p.say()
		},
	}
}

var (
	everyMessage   = entity.MessageFilter{}
	failedMessages = entity.MessageFilter{AtLeast: entity.Failing}
	parkedMessages = entity.MessageFilter{AtLeast: entity.Parked}
)

func TestMessagesAreListedWithWhatBecameOfThem(t *testing.T) {
	onEachStore(t, entity.Config{Attempts: 3}, risky(new(atomic.Bool)), func(t *testing.T, s stage) {
		began := time.Now()
		s.says("a", "", "pay risk_1", "")
		s.says("a", "", "pay add_2", "")
		s.says("", "", "remind e", "e")
		s.says("ba", "", "remind f", "f")
		actorstest.Sleep(time.Minute)
		s.says("c", "", "pay risk_3", "")
		actorstest.Sleep(time.Millisecond)
		s.lists(everyMessage, "parked:risk 1", "waiting:add 2", "failing:risk 3", "waiting:ring e", "waiting:ring f")
		s.lists(failedMessages, "parked:risk 1", "failing:risk 3")
		s.lists(entity.MessageFilter{Key: new("")}, "waiting:ring e")
		s.lists(entity.MessageFilter{Key: new("b")}, "parked:risk 1", "waiting:add 2", "failing:risk 3")
		s.lists(entity.MessageFilter{Prefix: "ba", Type: "StringValue", FromGroup: "notes"}, "waiting:ring f")
		s.lists(entity.MessageFilter{Type: "Other"})
		s.lists(entity.MessageFilter{FromGroup: "others"})
		for _, m := range s.listed(everyMessage) {
			s.lists(entity.MessageFilter{ID: m.ID}, m.State.String()+":"+strings.Trim(m.Body, `"`))
		}
		for _, m := range s.lists(parkedMessages, "parked:risk 1") {
			if m.Key != "b" || m.From != at("a") || m.Attempts != 3 || m.LastError != "refused" || m.Sent.Sub(began).Abs() > time.Second {
				t.Errorf("%+v", m)
			}
		}
		for _, cursor := range []string{"x", "m!", "mAA"} {
			if _, err := s.Messages(t.Context(), everyMessage, cursor, 1); !errors.Is(err, entity.ErrBadQuery) {
				t.Errorf("the cursor %q: %v", cursor, err)
			}
		}
	})
}

func TestAnOperatorRetriesParksAndDrops(t *testing.T) {
	var mended atomic.Bool
	onEachStore(t, entity.Config{Attempts: 20}, risky(&mended), func(t *testing.T, s stage) {
		mended.Store(false)
		s.says("a", "", "pay risk_1", "")
		s.says("a", "", "pay add_2", "")
		s.says("c", "", "pay risk_3", "")
		s.says("d", "", "remind d", "d")
		actorstest.Sleep(time.Second)
		s.treats(entity.Park, s.listed(everyMessage), 3) // the reminder is not due
		attempts := s.seen.count("b:risk 1")
		s.restart()
		actorstest.Sleep(5 * time.Minute)
		s.saw("b:risk 1", attempts)
		all := s.lists(parkedMessages, "parked:risk 1", "parked:add 2", "parked:risk 3")

		first := slices.DeleteFunc(slices.Clone(all), func(m entity.ListedMessage) bool { return m.Body != `"risk 1"` })
		s.treats(entity.Drop, first, 1)
		s.treats(entity.Drop, first, 0)
		s.lists(parkedMessages, "parked:add 2", "parked:risk 3")
		s.hasNotes(2)

		mended.Store(true)
		s.treats(entity.Retry, all, 2)
		s.says("b", "", "read", "23")
		s.saw("b:risk 1", attempts)
		s.hasNotes(0)

		for range 40 {
			s.casts("d", "remind")
		}
		actorstest.Sleep(time.Second)
		reminders := s.listed(everyMessage)
		s.treats(entity.Drop, reminders[3:5], 2)
		s.treats(entity.Drop, reminders, 39)
		s.lists(everyMessage)
		s.says("d", "", "read", "d")
	})
}

// The pass has passed over the message to be parked, which waits behind a failing one, and is still busy with that of another sender.
func TestAMessageStaysParkedThoughAPassWasUnderWay(t *testing.T) {
	verbs := risky(new(atomic.Bool))
	verbs["slow"] = does(func(p *puppet) { p.after(2*time.Second, func() {}) })
	onEachStore(t, entity.Config{Attempts: 1}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "pay risk_1", "")
		s.says("a", "", "pay add_2", "")
		actorstest.Sleep(time.Minute)
		behind := slices.DeleteFunc(s.listed(everyMessage), func(m entity.ListedMessage) bool { return m.State != entity.Waiting })
		s.says("c", "", "pay slow", "")
		actorstest.Sleep(time.Second)
		s.treats(entity.Park, behind, 1)
		actorstest.Sleep(time.Minute)
		s.lists(everyMessage, "parked:risk 1", "parked:add 2")
	})
}

func TestAnOperatorDeletesAKey(t *testing.T) {
	onEachStore(t, entity.Config{}, risky(new(atomic.Bool)), func(t *testing.T, s stage) {
		s.says("b", "1", "remind x", "x")
		s.says("a", "", "pay risk_1", "")
		s.says("b", "", "add y", "xy")
		actorstest.Sleep(time.Minute)
		s.says("b", "", "read", "xy")
		ended := s.seen.count("b:terminate")
		for _, want := range []bool{true, false} {
			if existed, err := s.Delete(t.Context(), "b"); err != nil || existed != want {
				t.Errorf("it has existed: %v, wanted %v; %v", existed, want, err)
			}
		}
		s.saw("b:terminate", ended+1)
		s.lists(everyMessage, "failing:risk 1")
		s.fails("b", "1", "remind x", entity.ErrDeleted, "")
		s.says("b", "", "add z", "z")
	})
}

func TestAKeyWhoseActorCannotStartIsDeleted(t *testing.T) {
	run(t, entity.Config{}, func(t *testing.T, s *site) {
		if _, err := s.member.Dict().Store(t.Context(), "entity/notes/state/broken", []byte("{")); err != nil {
			t.Fatal(err)
		}
		if existed, err := s.Delete(t.Context(), "broken"); err != nil || !existed {
			t.Error(existed, err)
		}
		s.stored("broken", "")
	})
}

func TestKeysAreListedByPrefix(t *testing.T) {
	onEachStore(t, entity.Config{}, play{}, func(t *testing.T, s stage) {
		var want []string
		for i := range entity.MaxPage + 1 {
			want = append(want, fmt.Sprintf("k%04d", i))
		}
		for _, key := range append([]string{"", "j", "l"}, want...) {
			s.casts(key, "add x")
		}
		s.says("k without state", "", "read", "")
		actorstest.Sleep(time.Second)
		var got []string
		for key, err := range s.Keys(t.Context(), "k") {
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, key)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%d keys, wanted %d", len(got), len(want))
		}
	})
	perform(t, entity.Config{Store: struct{ entity.Store }{storetest.NewMemory()}}, play{}, func(t *testing.T, s stage) {
		if _, err := s.KeyPage(t.Context(), "", "", 1); !errors.Is(err, process.ErrUnsupported) {
			t.Errorf("a store that cannot list: %v", err)
		}
	})
}

// leave stores a key and a message of the group "old", as its unit would have.
func (s *site) leave(store entity.Store) {
	s.t.Helper()
	ctx, dict := s.t.Context(), s.member.Dict()
	s.says("a", "", "add x", "x")
	declared, _ := dict.Find("entity/notes/store")
	records := map[string]string{"store": string(declared.Value), "claim/0000000001/0000000000": "7", "failed/1": "{}"}
	if store == nil {
		records["state/k"], records["inbox/1/k/u1"], records["request/1/k/1"] = "1", "", ""
	} else {
		owner, k := storage.Owner{Group: "old", Unit: "old", Epoch: 7}, entity.Address{Group: "old", Key: "k"}
		_, err1 := store.Open(ctx, owner)
		change := storage.Change{Key: "k", Write: true, Record: storage.Record{State: []byte("1")}, Put: []storage.Message{{From: k, To: k, Body: []byte("1")}}}
		_, err2 := store.Commit(ctx, owner, change)
		if err := errors.Join(err1, err2); err != nil {
			s.t.Fatal(err)
		}
	}
	for key, value := range records {
		if _, err := dict.Store(ctx, "entity/old/"+key, []byte(value)); err != nil {
			s.t.Fatal(err)
		}
	}
}

func TestOnlyARemovedGroupIsPurged(t *testing.T) {
	for _, store := range []entity.Store{nil, storetest.NewMemory()} {
		perform(t, entity.Config{Store: store}, play{}, func(t *testing.T, s stage) {
			s.leave(store)
			ctx, dict, find := t.Context(), s.member.Dict(), surroundings{s.site}.Group
			if r, err := entity.RemainsOf(ctx, dict, find, "old"); err != nil || r.Keys != 1 || r.Messages != 1 || (r.Store == "") != (store == nil) {
				t.Errorf("%+v, %v", r, err)
			}
			for _, c := range []struct {
				group   string
				isAlive bool
			}{{"notes", false}, {"old", true}, {"", false}, {"notes/state", false}} {
				if _, err := entityhost.Purge(ctx, dict, find, func(string, uint64) bool { return c.isAlive }, c.group); !errors.Is(err, entityhost.ErrPurgeRefused) {
					t.Errorf("%+v: %v", c, err)
				}
			}
			_, err := entity.StartMove(ctx, dict, entity.Move{Groups: []string{"old"}, ToStore: store == nil})
			if _, refused := entityhost.Purge(ctx, dict, find, func(string, uint64) bool { return false }, "old"); err != nil || !errors.Is(refused, entityhost.ErrPurgeRefused) {
				t.Errorf("during a move: %v, %v", err, refused)
			}
			if _, err := dict.Erase(ctx, "entity//move"); err != nil {
				t.Fatal(err)
			}
			if isDone, err := entityhost.Purge(ctx, dict, find, func(string, uint64) bool { return false }, "old"); !isDone || err != nil {
				t.Error(isDone, err)
			}
			if left := dict.View().FetchKeys("entity/old/"); len(left) > 0 {
				t.Errorf("%q are left", left)
			}
			if store != nil {
				k := entity.Address{Group: "old", Key: "k"}
				record, _ := store.Load(ctx, k)
				inbox, _ := store.Inbox(ctx, storage.InboxQuery{To: k, Until: time.Now(), Limit: 1})
				if record.Version != 0 || len(inbox) > 0 {
					t.Errorf("%v and %v are left", record, inbox)
				}
			}
			s.restart()
			s.says("a", "", "read", "x")
		})
	}
}

// The group's unit starts between the purge's checks and its first write.
func TestAPurgeSparesAGroupThatHasStartedAgain(t *testing.T) {
	for _, store := range []entity.Store{nil, storetest.NewMemory()} {
		perform(t, entity.Config{Store: store}, play{}, func(t *testing.T, s stage) {
			s.leave(store)
			ctx, dict, find := t.Context(), s.member.Dict(), surroundings{s.site}.Group
			starts := func(string, uint64) bool {
				declared, _ := dict.Find("entity/old/store")
				_, err := dict.Txn(ctx, gdict.If(), gdict.Then(gdict.Store(declared.Key, declared.Value)))
				return err != nil
			}
			isDone, _ := entityhost.Purge(ctx, dict, find, starts, "old")
			if r, err := entity.RemainsOf(ctx, dict, find, "old"); isDone || err != nil || r.Keys != 1 {
				t.Errorf("done: %v; %+v, %v", isDone, r, err)
			}
		})
	}
}

func TestAListingWaitsForAUnit(t *testing.T) {
	onEachStore(t, entity.Config{}, play{}, func(t *testing.T, s stage) {
		s.says("a", "", "add x", "x")
		if err := s.stop(); err != nil {
			t.Fatal(err)
		}
		if _, err := s.KeyPage(t.Context(), "", "", 9); err == nil {
			t.Error("keys are listed without a unit")
		}
		time.AfterFunc(3*time.Second, s.start)
		if keys, err := s.KeyPage(t.Context(), "", "", 9); err != nil || len(keys) != 1 {
			t.Error(keys, err)
		}
		actorstest.Sleep(5 * time.Second)
	})
}

func TestAllMeansAlsoTheFailuresWithoutANote(t *testing.T) {
	const payments = 1100
	for name, c := range map[string]struct {
		attempts  int
		treatment entity.Treatment
		filter    entity.MessageFilter
		left      int
	}{
		"drop the failed":  {20, entity.Drop, failedMessages, 0},
		"park the failed":  {20, entity.Park, failedMessages, payments},
		"drop the parked":  {2, entity.Drop, parkedMessages, 0},
		"retry the failed": {20, entity.Retry, failedMessages, 0},
	} {
		t.Run(name, func(t *testing.T) {
			var mended atomic.Bool
			verbs := risky(&mended)
			verbs["spread"] = does(func(p *puppet) {
				for i := range 20 {
					p.Send(at(fmt.Sprint(p.arg, "-", i)), text("risk"))
				}
			})
			perform(t, entity.Config{Attempts: c.attempts}, verbs, func(t *testing.T, s stage) {
				for i := range payments / 20 {
					s.casts("a", fmt.Sprint("spread ", i))
				}
				actorstest.Sleep(time.Second)
				if told := s.logged.containing("too many durable messages fail"); told != 1 {
					t.Errorf("the unit has logged its bound %d times", told)
				}
				mended.Store(true)
				changed := 0
				for cursor, more := "", true; more; more = cursor != "" {
					page, err := s.TreatPage(t.Context(), c.treatment, c.filter, cursor, 64)
					if err != nil {
						t.Fatal(err)
					}
					changed, cursor = changed+len(page.Messages), page.Next
				}
				s.restart()
				actorstest.Sleep(5 * time.Second)
				if left := s.stats().Parked; changed != payments || left != c.left {
					t.Errorf("%d of %d messages were changed, and %d are parked", changed, payments, left)
				}
			})
		})
	}
}
