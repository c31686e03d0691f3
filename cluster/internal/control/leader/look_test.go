package leader

import (
	"slices"
	"testing"
	"time"
	"unsafe"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// TestAClockThatIsSetForwardMakesNothingSafe: the moment from which a lost member is safe is one of the monotonic clock. Orders are
// told by the wall clock; an hour that it jumps must not be taken for an hour that has passed.
func TestAClockThatIsSetForwardMakesNothingSafe(t *testing.T) {
	now := time.Now()
	if jumped := setForward(now, time.Hour); jumped.Sub(now) != 0 || jumped.Round(0).Sub(now.Round(0)) != time.Hour {
		t.Skip("this Go lays out time.Time in another way")
	}
	s := parseSpec(t, "- {name: solo, on: [a1, b1], run: [switch]}")
	l := newLeader(specified(t, s))
	a1, b1 := genleader.Member{Name: "a1", Incarnation: 1}, genleader.Member{Name: "b1", Incarnation: 1}
	view := genleader.View{Phase: genleader.Leading, Term: 1, ForeignSafeAt: now.Add(time.Second), Members: []genleader.MemberStatus{
		{Member: a1, State: genleader.Suspect, SafeAt: now.Add(time.Second)}, {Member: b1, State: genleader.Up},
	}}
	order := record.Order{Unit: scriptUnit(t, "solo"), Epoch: 1, Active: &record.Activation{Member: model.Member(a1), Epoch: 1, Apps: []string{"switch"}}}
	changes := store.Changes{Orders: []store.Order{{Order: &order, Rev: 1}}}
	said := &record.Report{Member: model.Member(b1), Instance: model.Instance{Unit: order.Unit, App: "switch"}, Phase: record.Idle}
	for _, look := range []struct {
		at   time.Time
		safe bool
	}{
		{now, false},
		{setForward(now.Add(500*time.Millisecond), time.Hour), false},
		{setForward(now.Add(time.Second), time.Hour), true},
	} {
		told := *said
		told.Err = look.at.String() // the unit is looked at again
		changes.Reports = []*record.Report{&told}
		ev := lookAt(look.at, view, changes)
		changes = store.Changes{}
		step(l, ev)
		for l.flying != nil { // what is written is stored at once
			outcomes := make([]store.Outcome, len(l.flying.records))
			for i := range outcomes {
				outcomes[i].Rev = l.gen + 1
			}
			ev = lookAt(look.at, view, changes)
			ev.what = written{gen: l.gen, outcomes: outcomes}
			step(l, ev)
		}
		o := l.known(order.Unit)
		if moved := o.Active.Member == model.Member(b1); moved != look.safe {
			t.Errorf("%v after the start by the monotonic clock the unit is at %v", look.at.Sub(now), o.Active)
		}
	}
}

// setForward moves the wall clock's reading in t and leaves the monotonic one. A test has no other way to set the clock.
func setForward(t time.Time, by time.Duration) time.Time {
	type layout struct {
		wall uint64
		ext  int64
		loc  *time.Location
	}
	(*layout)(unsafe.Pointer(&t)).wall += uint64(by/time.Second) << 30 // seconds lie above 30 bits of nanoseconds
	return t
}

// TestAnOutageDoesNotWaitBehindAMassStart: while thousands of units wait for their first order, one that was active is lost.
func TestAnOutageDoesNotWaitBehindAMassStart(t *testing.T) {
	s := parseSpec(t, "- {name: old, on: [a1, b1], run: [quick]}\n- {name: new, copies: 2000, on: [b1], run: [switch]}")
	l := newLeader(specified(t, s))
	now := time.Now()
	view := genleader.View{Phase: genleader.Leading, Term: 1, Members: []genleader.MemberStatus{
		{Member: genleader.Member{Name: "a1", Incarnation: 1}}, {Member: genleader.Member{Name: "b1", Incarnation: 1}},
	}}
	view.Members[0].State, view.Members[1].State = genleader.Up, genleader.Up
	old := scriptUnit(t, "old")
	order := record.Order{Unit: old, Epoch: 1, Active: &record.Activation{Member: model.Member{Name: "a1", Incarnation: 1}, Epoch: 1, Apps: []string{"quick"}}}
	step(l, lookAt(now, view, store.Changes{Orders: []store.Order{{Order: &order, Rev: 1}}}))
	if l.flying == nil || l.flying.has(old) || len(l.queue.of) < 1000 {
		t.Fatalf("the mass start is not under way: %d orders wait", len(l.queue.of))
	}
	view.Members = slices.Clone(view.Members)
	view.Members[0].State = genleader.Dead
	ev := lookAt(now, view, store.Changes{})
	ev.what = written{gen: l.gen, outcomes: make([]store.Outcome, len(l.flying.records))}
	step(l, ev)
	if first := l.flying.changes[0]; first.Order.Unit != old || first.Order.Active.Member.Name != "b1" {
		t.Errorf("the next write begins with %v", first.Order)
	}
}

func TestAnErasedOrderIsForgottenOnceNoWriteOfItIsUnderWay(t *testing.T) {
	l := newLeader(specified(t, parseSpec(t, "- {name: solo, on: [a1], run: [switch]}")))
	removed := &change{}
	removed.Order.Unit = model.Unit{Group: "removed"}
	l.flying = &batch{changes: []*change{removed}}
	step(l, event{changes: store.Changes{Orders: []store.Order{{Order: &removed.Order, Rev: 2, Erased: true}}}})
	during := len(l.orders)
	l.flying = nil
	step(l, event{})
	if after := len(l.orders) + len(l.erasures); during != 1 || after != 0 {
		t.Errorf("%d orders during the write, and %d after it", during, after)
	}
}
