package leader

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/store"
)

// storeAfter ends the write under way after a time.
func (w *bench) storeAfter(took time.Duration) {
	w.now, w.rev = w.now.Add(took), w.rev+1
	outcomes := slices.Repeat([]store.Outcome{{Rev: w.rev}}, len(w.core.flying.records))
	w.look(written{gen: w.core.flying.gen, outcomes: outcomes})
}

func TestThePaceOfABurstOfOrders(t *testing.T) {
	const ms = time.Millisecond
	type next struct {
		pause  time.Duration
		orders int
	}
	for name, c := range map[string]struct {
		members int
		takes   []time.Duration
		want    []next
	}{
		"prompt writes grow":        {16, []time.Duration{25 * ms, 0}, []next{{0, 256}, {0, 256}}},
		"a delayed one pauses":      {32, []time.Duration{0, 100 * ms, 0}, []next{{0, 128}, {200 * ms, 64}, {0, 128}}},
		"for an election at most":   {32, []time.Duration{time.Second, 0}, []next{{500 * ms, 64}, {0, 128}}},
		"a small cluster is spared": {largeCluster, []time.Duration{time.Second}, []next{{0, 488}}},
	} {
		w := newCluster(t, c.members)
		for range c.members {
			w.arrive(0)
		}
		var got []next
		for _, took := range c.takes {
			w.storeAfter(took)
			var pause time.Duration
			if w.core.flying == nil {
				pause, w.now = w.core.wake.Sub(w.now), w.core.wake
				w.look(woken{})
			}
			got = append(got, next{pause, len(w.core.flying.changes)})
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestASlowLinkIsNoLastingDelay(t *testing.T) {
	timing, now := parseSpec(t, "- {name: a, run: [quick]}").Timing, time.Now()
	var p pace
	for range 10 {
		b := &batch{began: now, changes: make([]*change, p.ordersPerWrite(16))}
		now = now.Add(50 * time.Millisecond)
		p = p.after(b, 16, timing, now)
	}
	if !p.until.IsZero() || p.ordersPerWrite(16) != 256 {
		t.Errorf("after ten writes: %+v", p)
	}
}
