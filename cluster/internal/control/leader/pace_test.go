package leader

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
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
		"prompt writes grow": {16, []time.Duration{25 * ms, 0, 0}, []next{{0, 128}, {0, 192}, {0, 256}}},
		"a delayed one pauses, and the pause shrinks by steps": {
			32, []time.Duration{0, 64 * ms, 0, 0, 0}, []next{{0, 64}, {192 * ms, 32}, {144 * ms, 32}, {108 * ms, 32}, {0, 64}},
		},
		"it does not shrink while writes are delayed": {
			32, []time.Duration{80 * ms, 50 * ms, 0}, []next{{240 * ms, 32}, {240 * ms, 32}, {180 * ms, 32}},
		},
		"for a lease at most":       {32, []time.Duration{time.Second, 0}, []next{{time.Second, 32}, {750 * ms, 32}}},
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
	if p.pause != 0 || p.ordersPerWrite(16) != 256 {
		t.Errorf("after ten writes: %+v", p)
	}
}

func TestABurstBeginsSlowlyOnlySoonAfterADelayedWrite(t *testing.T) {
	const members = 32
	timing, now := spec.DefaultTiming(), time.Unix(1000, 0)
	delayed := pace{}.after(&batch{began: now.Add(-time.Second)}, members, timing, now)
	if delayed.until.After(now) {
		t.Error("a pause follows a write that was not full")
	}
	for later, want := range map[time.Duration]time.Duration{time.Second: 500 * time.Millisecond, 3 * time.Second: 0} {
		at := now.Add(later)
		next := delayed.after(&batch{began: at, changes: make([]*change, fewestOrders)}, members, timing, at)
		if got := max(0, next.until.Sub(at)); got != want {
			t.Errorf("%v later, a prompt write is followed by a pause of %v", later, got)
		}
	}
}

func TestFormerProcessesAreForgottenAtThePaceOfOrders(t *testing.T) {
	for members, want := range map[int]int{largeCluster: largeCluster, 32: 1} {
		w := newCluster(t, members)
		for range members {
			w.arrive(0)
		}
		w.finish()
		for i := range members {
			w.changes.Members = append(w.changes.Members, store.MemberRecord{Member: model.Member{Name: fmt.Sprint("former", i), Incarnation: 1}, Digest: "x"})
		}
		w.look(nil)
		forgotten := len(w.core.flying.records) / len(store.Forget(model.Member{}))
		if forgotten != want {
			t.Errorf("of %d, the first write forgets %d", members, forgotten)
		}
		if w.storeAfter(100 * time.Millisecond); w.core.flying != nil {
			t.Errorf("of %d: no pause follows a delayed write", members)
		}
		w.now = w.now.Add(time.Second)
		if w.look(woken{}); (w.core.flying != nil) != (forgotten < members) {
			t.Errorf("of %d: after the pause it writes %+v", members, w.core.flying)
		}
	}
}

func TestEveryFormerProcessIsForgotten(t *testing.T) {
	const members = 32
	w := newCluster(t, members)
	for range members {
		w.arrive(0)
	}
	w.finish()
	for _, name := range []string{"former1", "former2"} { // their reports have come after their member records were erased
		instance := model.Instance{Unit: model.Unit{Group: "removed"}, App: "quick"}
		w.changes.Reports = append(w.changes.Reports, &record.Report{Member: model.Member{Name: name, Incarnation: 1}, Instance: instance, Phase: record.Idle})
	}
	w.core.house = true
	w.look(nil)
	failed := slices.Repeat([]store.Outcome{{Err: context.DeadlineExceeded}}, len(w.core.flying.records))
	w.look(written{gen: w.core.flying.gen, outcomes: failed})
	w.now = w.now.Add(time.Second)
	w.look(woken{})
	var erased []string
	for i := 0; w.core.flying != nil && i < 5; i++ {
		for _, r := range w.core.flying.records {
			if strings.HasPrefix(r.Key, "gendac/report/") {
				erased = append(erased, r.Key)
			}
		}
		w.storeAfter(0)
	}
	if want := []string{"gendac/report/former1/1/", "gendac/report/former2/1/"}; !slices.Equal(erased, want) {
		t.Errorf("after a write that has failed, it erases %q", erased)
	}
}
