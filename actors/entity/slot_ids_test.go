package entity_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// lookups counts the reads of single replies.
type lookups struct {
	*storetest.Memory
	count atomic.Int32
}

func (l *lookups) Reply(ctx context.Context, of entity.Address, id string) ([]byte, error) {
	if of.Group == "notes" {
		l.count.Add(1)
	}
	return l.Memory.Reply(ctx, of, id)
}

// pastDoubt is longer than a unit of withKnownIDs distrusts its store.
const pastDoubt = 4 * time.Second

func withKnownIDs(t *testing.T, f func(stage, *lookups)) {
	store := &lookups{Memory: storetest.NewMemory()}
	verbs := play{"nap": does(func(*puppet) { time.Sleep(time.Millisecond) })}
	perform(t, entity.Config{Store: store, Timeout: 2 * time.Second, Batch: true}, verbs, func(_ *testing.T, s stage) {
		actorstest.Sleep(pastDoubt)
		f(s, store)
	})
}

func TestALiveEntityKnowsItsIDs(t *testing.T) {
	withKnownIDs(t, func(s stage, store *lookups) {
		const calls = 150
		round := func() {
			for i := range calls {
				s.says("a", fmt.Sprint(i), "read", "")
			}
			s.saw("a:read", calls)
		}
		round()
		if n := store.count.Load(); n != 1 {
			s.t.Errorf("%d new ids were looked up, and only the first needs that", n)
		}
		round()
		s.restart()
		actorstest.Sleep(pastDoubt)
		round()
	})
}

func TestAListingMissesNoIDOfABatch(t *testing.T) {
	withKnownIDs(t, func(s stage, _ *lookups) {
		const calls = 80 // more than the first listing has room for
		for range 2 {
			var all sync.WaitGroup
			for i := range calls {
				beside(&all, func() { s.says("a", fmt.Sprint(i), "nap", "") })
			}
			all.Wait()
		}
		s.saw("a:nap", calls)
	})
}

func TestAReplyThatAppearsBehindAnEntitysBackCounts(t *testing.T) {
	for name, c := range map[string]struct {
		after   func(stage, *lookups)
		handled int
	}{
		"unnoticed, it undoes the second turn": {func(stage, *lookups) {}, 1},
		"after an outage": {func(s stage, store *lookups) {
			store.Refuse()
			s.fails("b", "", "read", entity.ErrUnavailable, "")
			actorstest.Sleep(time.Second)
			store.Heal()
			actorstest.Sleep(pastDoubt)
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withKnownIDs(t, func(s stage, store *lookups) {
				s.says("other", "1", "add x", "x")
				s.says("a", "2", "read", "")
				s.says("a", "3", "read", "") // the second call lists the ids
				value, _ := store.Reply(s.t.Context(), at("other"), "1")
				writer := storage.Owner{Group: "notes", Unit: "notes/9", Epoch: 1}
				s.must(store.Open(s.t.Context(), writer))
				s.must(store.Commit(s.t.Context(), writer, storage.Change{Key: "a", Replies: []storage.Reply{{ID: "1", Value: value, At: time.Now()}}}))
				c.after(s, store)
				s.says("a", "1", "add x", "x")
				s.says("a", "", "read", "")
				s.saw("a:add x", c.handled)
			})
		})
	}
}

// unlistable has more ids than any listing takes, and needs a while for each read.
type unlistable struct{ lookups }

func (*unlistable) ReplyIDs(context.Context, entity.Address, int) ([]string, bool, error) {
	return nil, false, nil
}

func (u *unlistable) Reply(ctx context.Context, of entity.Address, id string) ([]byte, error) {
	defer time.Sleep(100 * time.Microsecond)
	return u.lookups.Reply(ctx, of, id)
}

func TestAKeyWithTooManyIDsReadsThoseOfItsQueueTogether(t *testing.T) {
	store := &unlistable{lookups{Memory: storetest.NewMemory()}}
	perform(t, entity.Config{Store: store, Timeout: 2 * time.Second, Batch: true}, play{}, func(t *testing.T, s stage) {
		actorstest.Sleep(pastDoubt)
		const calls = 150
		burst := func(idOf func(int) int) time.Duration {
			var all sync.WaitGroup
			began := time.Now()
			for i := range calls {
				beside(&all, func() { s.says("a", fmt.Sprint(idOf(i)), "read", "") })
			}
			all.Wait()
			return time.Since(began)
		}
		if took := burst(func(i int) int { return i }); took > time.Millisecond {
			t.Errorf("new ids have taken %v", took)
		}
		burst(func(i int) int { return i })
		s.saw("a:read", calls)
		burst(func(i int) int { return calls + i%40 }) // each is repeated in the queue, also while its turn waits in a batch
		s.saw("a:read", calls+40)
		if n := store.count.Load(); n > 5*calls {
			t.Errorf("%d reads", n)
		}
	})
}
