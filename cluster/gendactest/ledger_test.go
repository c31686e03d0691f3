package gendactest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/gdict"
)

const (
	sumKey     = "sum"
	signatures = "signed/" // before an instance: the epochs under which it has written, in order
)

// A ledger is the account of what was written to the dictionary and what became of it.
type ledger struct {
	wantsHandover bool            // nobody takes over without what the one before has left
	wg            *sync.WaitGroup // of one bubble
	mu            sync.Mutex

	over      bool // nobody signs any more
	last      int
	stored    map[string]string // acknowledged: each key is written once
	sum       int64             // acknowledged additions
	uncertain int64             // additions that may have been made
	signed    map[string]int    // by instance: acknowledged signatures
}

func (l *ledger) begin() {
	l.over = false
	l.wg = &sync.WaitGroup{}
	l.last, l.sum, l.uncertain, l.stored, l.signed = 0, 0, 0, map[string]string{}, map[string]int{}
}

// sign adds the epoch of an instance to the list of its instance.
func (l *ledger) sign(by *app.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.over {
		return
	}
	l.wg.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_, err := by.Dict().AppendList(ctx, signatures+by.Instance(), strconv.AppendUint(nil, by.Epoch(), 10))
		l.mu.Lock()
		defer l.mu.Unlock()
		if err == nil {
			l.signed[by.Instance()]++
		}
	})
}

// store writes a key of its own, and every third time adds to a counter that all share.
func (l *ledger) store(ctx context.Context, m *Member) {
	l.mu.Lock()
	l.last++
	n := l.last
	l.mu.Unlock()
	if n%3 == 0 {
		_, err := m.Dict().UpdateCounter(ctx, sumKey, 1)
		l.mu.Lock()
		defer l.mu.Unlock()
		if err == nil {
			l.sum++
		} else if errors.Is(err, genleader.ErrUncertain) {
			l.uncertain++
		}
		return
	}
	key, value := fmt.Sprintf("key/%d", n), fmt.Sprintf("%d by %s", n, m.Name())
	if _, err := m.Dict().Store(ctx, key, []byte(value)); err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.stored[key] = value
	}
}

// holds compares every dictionary with the account, and with the others, when all is well.
func (l *ledger) holds(c *Cluster) error {
	if !c.Rest {
		return nil
	}
	l.mu.Lock()
	l.over = true
	l.mu.Unlock()
	l.wg.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	for _, m := range c.Members() { // so that all are compared at one instant: a thin member would ask the leader, which takes time
		stop, err := m.Dict().Follow(ctx, "")
		if err != nil {
			return fmt.Errorf("%s: %w", m.Name(), err)
		}
		defer stop()
	}
	actorstest.Sleep(time.Second)
	for waited := time.Duration(0); waited < time.Second && !sameRevision(c); waited += 10 * time.Millisecond {
		actorstest.Sleep(10 * time.Millisecond) // a write of the cluster itself is on its way
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	var first []gdict.Entry
	for i, m := range c.Members() {
		if err := errors.Join(l.hasAll(m.Dict()), l.signaturesRise(m.Dict())); err != nil {
			return fmt.Errorf("%s: %w", m.Name(), err)
		}
		entries, _ := m.Dict().ToList("")
		if i == 0 {
			first = entries
		} else if difference := differ(first, entries); difference != "" {
			return fmt.Errorf("the dictionary of %s is another: %s", m.Name(), difference)
		}
	}
	return nil
}

func sameRevision(c *Cluster) bool {
	revisions := map[uint64]bool{}
	for _, m := range c.Members() {
		_, rev := m.Dict().ToList(sumKey)
		revisions[rev] = true
	}
	return len(revisions) == 1
}

func (l *ledger) hasAll(dict *gdict.Dict) error {
	for key, want := range l.stored {
		if got, found := dict.Find(key); !found || string(got.Value) != want {
			return fmt.Errorf("%s was acknowledged as %q, and is %q", key, want, got.Value)
		}
	}
	entry, _ := dict.Find(sumKey)
	if n, _ := entry.Counter(); n < l.sum || n > l.sum+l.uncertain {
		return fmt.Errorf("%d of %d acknowledged and %d uncertain additions", n, l.sum, l.uncertain)
	}
	return nil
}

// signaturesRise holds that nobody has written after an instance with a newer epoch, and that what was acknowledged is there.
func (l *ledger) signaturesRise(dict *gdict.Dict) error {
	for instance, n := range l.signed {
		entry, _ := dict.Find(signatures + instance)
		epochs, err := entry.List()
		if err != nil || len(epochs) < n {
			return fmt.Errorf("%s has %d signatures (%w), of which %d were acknowledged", instance, len(epochs), err, n)
		}
		newest := uint64(0)
		for _, text := range epochs {
			epoch, _ := strconv.ParseUint(string(text), 10, 64)
			if epoch < newest {
				return fmt.Errorf("%s has written with epoch %d after one with epoch %d", instance, epoch, newest)
			}
			newest = epoch
		}
	}
	return nil
}

func differ(a, b []gdict.Entry) string {
	if len(a) != len(b) {
		return fmt.Sprintf("%d and %d entries", len(a), len(b))
	}
	for i := range a {
		if a[i].Key != b[i].Key || a[i].Rev != b[i].Rev || !bytes.Equal(a[i].Value, b[i].Value) {
			return fmt.Sprintf("%s@%d=%q and %s@%d=%q", a[i].Key, a[i].Rev, a[i].Value, b[i].Key, b[i].Rev, b[i].Value)
		}
	}
	return ""
}
