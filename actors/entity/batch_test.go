package entity_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A batchStore takes its time for each commit of the key "a", and refuses a state with a capital X.
type batchStore struct {
	*storetest.Memory
	takes   time.Duration
	refusal error
	commits atomic.Int32
	loses   int32 // the answer to this commit
}

func newBatchStore() *batchStore {
	return &batchStore{Memory: storetest.NewMemory(), takes: 100 * time.Millisecond, refusal: entity.ErrTooLarge}
}

func (p *batchStore) Commit(ctx context.Context, owner storage.Owner, c storage.Change) (uint64, error) {
	if c.Key != "a" {
		return p.Memory.Commit(ctx, owner, c)
	}
	number := p.commits.Add(1)
	time.Sleep(p.takes)
	if strings.Contains(string(c.Record.State), "X") {
		return 0, p.refusal
	}
	version, err := p.Memory.Commit(ctx, owner, c)
	if number == p.loses {
		return 0, errors.New("connection reset")
	}
	return version, err
}

func (p *batchStore) textOf(key string) string {
	record, _ := p.Load(context.Background(), at(key))
	return strings.Trim(string(record.State), `"`)
}

func (p *batchStore) has(t *testing.T, key, want string) {
	t.Helper()
	if got := p.textOf(key); got != want {
		t.Errorf("%s has stored %q, wanted %q", key, got, want)
	}
}

var batchVerbs = play{
	"pay":     does(func(p *puppet) { p.Send(at("b"), text("add "+p.arg)) }),
	"panic":   func(*puppet) genserver.Return { panic("spilt") },
	"nobody":  func(*puppet) genserver.Return { return genserver.ReplyError(active.ErrNobody) },
	"badsend": does(func(p *puppet) { p.Cancel(at("b"), "") }),
	"exit":    does(func(*puppet) { runtime.Goexit() }),
	"slow":    sleeps(500 * time.Millisecond),
	"hang":    sleeps(5 * time.Second),
	"remind":  does(func(p *puppet) { p.Send(at("b"), text("add "+p.arg), entity.Named("n"), entity.After(time.Second)) }),
	"cancel":  does(func(p *puppet) { p.Cancel(at("b"), "n") }),
	"spread": does(func(p *puppet) {
		for _, letter := range p.arg {
			verb := "add "
			if letter == 'S' {
				verb = "slow "
			}
			p.Send(at("a"), text(verb+string(letter)))
		}
	}),
}

type outcome struct {
	text string
	err  error
	took time.Duration
}

// queueUp calls "a" with "add 0", and queues the messages, as ID:MESSAGE, behind the commit of that. No reply may show what is not stored.
func queueUp(s stage, db *batchStore, messages ...string) []outcome {
	s.says("a", "", "read", "") // so that the store is open
	var calls sync.WaitGroup
	outcomes, began := make([]outcome, 1+len(messages)), time.Now()
	for i, msg := range append([]string{":add 0"}, messages...) {
		beside(&calls, func() {
			id, msg, _ := strings.Cut(msg, ":")
			got, err := s.call("a", id, msg)
			if stored := db.textOf("a"); !strings.HasPrefix(stored, got) {
				s.t.Errorf("%s is answered with %q, and %q is stored", msg, got, stored)
			}
			outcomes[i] = outcome{got, err, time.Since(began)}
		})
	}
	calls.Wait()
	actorstest.Sleep(10 * time.Second)
	return outcomes[1:]
}

func textsOf(outcomes []outcome) string {
	var texts []string
	for _, o := range outcomes {
		if o.err != nil {
			o.text = "failed"
		}
		texts = append(texts, o.text)
	}
	return strings.Join(texts, " ")
}

func TestWaitingTurnsShareACommit(t *testing.T) {
	for _, c := range []struct {
		name, messages, replies, received string
		commits                           int32
	}{
		{"calls", ":add 1,:read,x:add 2,:read", "01 01 012 012", "", 2},
		{"sends", ":pay 1,:pay 2,:pay 3", "01 012 0123", "123", 2},
		{"a repetition", "x:add 1,y:add 2,x:add 1,:add 3", "01 012 01 0123", "", 3},
		{"a replaced reminder", ":remind 1,:cancel,:remind 2,:remind 3", "01 01 012 0123", "3", 2},
		{"a cancelled reminder", ":remind 1,:cancel", "01 01", "", 2},
		{"only reads", ":read,:read", "0 0", "", 1},
		{"more than fit", "x:add 1," + strings.Repeat(":read,", 127) + ":add 2", strings.Repeat("01 ", 128) + "012", "", 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := newBatchStore()
			perform(t, entity.Config{Batch: true, Store: db}, batchVerbs, func(t *testing.T, s stage) {
				if got := textsOf(queueUp(s, db, strings.Split(c.messages, ",")...)); got != c.replies || db.commits.Load() != c.commits {
					t.Errorf("%q in %d commits, wanted %q in %d", got, db.commits.Load(), c.replies, c.commits)
				}
				db.has(t, "b", c.received)
				s.saw("a:init", 1)
			})
		})
	}
}

func TestWithoutBatchEachTurnHasItsCommit(t *testing.T) {
	db := newBatchStore()
	perform(t, entity.Config{Store: db}, batchVerbs, func(t *testing.T, s stage) {
		if queueUp(s, db, ":add 1", ":add 2"); db.commits.Load() != 3 {
			t.Errorf("%d commits", db.commits.Load())
		}
	})
}

func TestAFailingTurnOfABatchFailsNoOther(t *testing.T) {
	for _, c := range []struct {
		msg           string
		refusal, want error
	}{
		{"panic X", nil, entity.ErrCrashed},
		{"nobody X", nil, active.ErrNobody},
		{"badsend X", nil, nil},
		{"exit X", nil, active.ErrUncertain},
		{"hang X", nil, active.ErrUncertain},
		{"pay X", entity.ErrTooLarge, entity.ErrTooLarge},
		{"add X", entity.ErrFull, entity.ErrFull},
		{"add X", entity.ErrUnavailable, entity.ErrUnavailable},
		{"add X", entity.ErrConflict, active.ErrUncertain},
	} {
		for _, last := range []string{"add", "slow", "panic", "exit", "hang"} { // is under way when the batch fails
			t.Run(fmt.Sprint(c.msg, " ", c.refusal, " ", last), func(t *testing.T) {
				db := newBatchStore()
				db.refusal = c.refusal
				perform(t, entity.Config{Batch: true, Store: db, Timeout: time.Second}, batchVerbs, func(t *testing.T, s stage) {
					got := queueUp(s, db, ":pay 1", "x:add 2", ":"+c.msg, "y:pay 3", ":read", ":"+last)
					if textsOf(got[:5]) != "01 012 failed 0123 0123" || (c.want != nil && !errors.Is(got[2].err, c.want)) {
						t.Errorf("%+v", got)
					}
					if mayFail := last != "add" && last != "slow"; !mayFail && got[5].text != "0123" {
						t.Errorf("the last: %+v", got[5])
					}
					db.has(t, "a", "0123")
					db.has(t, "b", "13")
					s.saw("a:pay 1", 1)
				})
			})
		}
	}
}

func TestASlowTurnHoldsUpNoEarlierOne(t *testing.T) {
	db := newBatchStore()
	perform(t, entity.Config{Batch: true, Store: db}, batchVerbs, func(t *testing.T, s stage) {
		got := queueUp(s, db, ":add 1", ":slow 2", ":add 3")
		if textsOf(got) != "01 012 0123" || got[0].took > 2*db.takes+10*time.Millisecond {
			t.Errorf("%+v", got)
		}
	})
}

// The commit of the batch ends after the limit of the turn that hangs.
func TestTheSuccessorOfAnActorThatHangsFindsItsBatchStored(t *testing.T) {
	db := newBatchStore()
	db.takes = 995 * time.Millisecond
	perform(t, entity.Config{Batch: true, Store: db, Timeout: time.Second}, batchVerbs, func(t *testing.T, s stage) {
		if got := queueUp(s, db, ":add 1", ":hang X", ":read"); textsOf(got) != "01 failed 01" {
			t.Errorf("%+v", got)
		}
	})
}

func TestABatchWithAnUnknownOutcome(t *testing.T) {
	db := newBatchStore()
	db.loses = 2
	perform(t, entity.Config{Batch: true, Store: db}, batchVerbs, func(t *testing.T, s stage) {
		got := queueUp(s, db, ":pay 1", "x:pay 2", ":pay 3")
		if !errors.Is(got[0].err, active.ErrUncertain) || got[1].text != "012" || !errors.Is(got[2].err, active.ErrUncertain) {
			t.Errorf("%+v", got)
		}
		db.has(t, "a", "0123")
		db.has(t, "b", "123")
	})
}

func TestDurableMessagesShareACommit(t *testing.T) {
	letters := strings.Repeat("abcdefghij", 20)
	for _, loses := range []int32{0, 2} {
		db := newBatchStore()
		db.loses = loses
		perform(t, entity.Config{Batch: true, Store: db}, batchVerbs, func(t *testing.T, s stage) {
			s.says("c", "", "spread "+letters, letters)
			actorstest.Sleep(10 * time.Second)
			db.has(t, "a", letters)
			s.saw("a:add a", 20)
			if db.commits.Load() != 4 {
				t.Errorf("%d commits", db.commits.Load())
			}
		})
	}
}

func TestARefusedMessageOfABatchKeepsItsPlace(t *testing.T) {
	for _, rest := range []string{"cd", "cSd", strings.Repeat("c", 100)} {
		db := newBatchStore()
		perform(t, entity.Config{Batch: true, Store: db}, batchVerbs, func(t *testing.T, s stage) {
			s.says("c", "", "spread abX"+rest, "abX"+rest)
			actorstest.Sleep(50 * time.Millisecond)
			s.casts("a", "read") // keeps the key in memory when the batch fails
			s.says("d", "", "spread z", "z")
			actorstest.Sleep(10 * time.Second)
			if got := db.textOf("a"); strings.Replace(got, "z", "", 1) != "ab" || len(got) != 3 {
				t.Errorf("stored %q", got)
			}
			if g := s.stats(); g.Failing != 1 {
				t.Errorf("%+v", g)
			}
		})
	}
}

// The first message takes back the second, which is in the same page of the inbox.
func TestANamedMessageFollowsTheBatchThatCancelsIt(t *testing.T) {
	verbs := play{
		"begin": does(func(p *puppet) {
			p.Send(p.Address(), text("cancel 1"))
			p.Send(p.Address(), text("add 2"), entity.Named("n"))
		}),
		"cancel": does(func(p *puppet) { p.Cancel(p.Address(), "n") }),
	}
	db := newBatchStore()
	perform(t, entity.Config{Batch: true, Store: db}, verbs, func(t *testing.T, s stage) {
		s.says("a", "", "begin", "")
		actorstest.Sleep(10 * time.Second)
		db.has(t, "a", "1")
		s.saw("a:add 2", 0)
	})
}

func TestAnOperatorsDeletionFollowsTheBatch(t *testing.T) {
	db := newBatchStore()
	perform(t, entity.Config{Batch: true, Store: db}, nil, func(t *testing.T, s stage) {
		s.says("a", "", "read", "")
		var calls sync.WaitGroup
		beside(&calls, func() { s.says("a", "", "add 0", "0") })
		beside(&calls, func() { s.says("a", "", "add 1", "01") })
		if _, err := s.Delete(t.Context(), "a"); err != nil {
			t.Error(err)
		}
		calls.Wait()
		db.has(t, "a", "")
		s.saw("a:add 1", 1)
	})
}

func TestABatchOnTheDictionary(t *testing.T) {
	perform(t, entity.Config{Batch: true}, batchVerbs, func(_ *testing.T, s stage) {
		letters := strings.Repeat("abc", 10)
		s.says("c", "", "spread "+letters, letters)
		actorstest.Sleep(time.Second)
		s.stored("a", `"`+letters+`"`)
		s.saw("a:init", 1)
		s.hasNoMessages()
	})
}

// Somebody else writes the record while the first two messages are in a batch.
func TestAForeignWriteUnderABatchIsKept(t *testing.T) {
	var meddle sync.Once
	verbs := play{"spread": batchVerbs["spread"], "add": does(func(p *puppet) {
		if p.arg == "b" {
			meddle.Do(func() { _, _ = p.site.member.Dict().Store(context.Background(), "entity/notes/state/a", []byte(`"0"`)) })
		}
	})}
	perform(t, entity.Config{Batch: true}, verbs, func(_ *testing.T, s stage) {
		s.says("c", "", "spread abcd", "abcd")
		actorstest.Sleep(10 * time.Second)
		s.stored("a", `"0abcd"`)
		s.hasNoMessages()
	})
}
