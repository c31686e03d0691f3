package leader

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// successor returns a new leader with the orders of a cluster of 16 members and 1,000 units, and with a membership in which some were up.
func successor(t *testing.T, self genleader.Member, wereUp ...model.Member) *bench {
	t.Helper()
	before := newCluster(t, 16)
	for range 16 {
		before.arrive(0)
	}
	before.finish()
	w := newCluster(t, 16)
	w.rev, w.view.Leader, w.view.ForeignSafeAt = before.rev, self, w.now
	w.changes.Orders = slices.Collect(maps.Values(before.core.orders))
	w.changes.Membership = &store.Published{Rev: 1}
	for _, m := range wereUp {
		w.changes.Membership.Members = append(w.changes.Membership.Members, record.MemberStatus{Member: m, State: model.Up})
	}
	return w
}

// restart lets a new process of the next member be up after a while, and returns how many orders are being written then.
func (w *bench) restart(after time.Duration) int {
	who := genleader.Member{Name: "m" + strconv.Itoa(len(w.view.Members)+1), Incarnation: 2}
	w.view.Members = append(w.view.Members, genleader.MemberStatus{Member: who, State: genleader.Up})
	return w.pass(after)
}

var (
	newM1    = genleader.Member{Name: "m1", Incarnation: 2}
	formerM4 = model.Member{Name: "m4", Incarnation: 1} // it is active for some units
)

func TestWhenAClusterThatReturnsIsPlanned(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		members int
		gap     time.Duration
		last    func(w *bench) int // must end the wait
	}{
		"all are up":       {15, 500 * ms, func(w *bench) int { return w.restart(500 * ms) }},
		"one stays away":   {15, 0, func(w *bench) int { return w.pass(2 * time.Second) }},
		"they come slowly": {7, 1500 * ms, func(w *bench) int { return w.restart(1500 * ms) }},
	} {
		w := successor(t, newM1, formerM4)
		for i := range c.members {
			if orders := w.restart(c.gap); orders > 0 {
				t.Fatalf("%s: %d orders with %d members", name, orders, i+1)
			}
		}
		if c.last(w) == 0 {
			t.Errorf("%s: nothing is planned", name)
		}
	}
}

func TestWhichNewLeaderWaitsForAReturn(t *testing.T) {
	for name, c := range map[string]struct {
		wereUp []model.Member
		waits  bool
	}{
		"the first after a stop of all":    {[]model.Member{formerM4}, true},
		"the next one, during the wait":    {[]model.Member{model.Member(newM1)}, true},
		"one that was up beside an active": {[]model.Member{model.Member(newM1), formerM4}, false},
	} {
		if waits := successor(t, newM1, c.wereUp...).restart(0) == 0; waits != c.waits {
			t.Errorf("%s: waits: %v", name, waits)
		}
	}
}

func TestAClusterThatReturnsSaysWhoIsBackAndForgetsNothing(t *testing.T) {
	w := successor(t, newM1, formerM4)
	w.changes.Membership.Alarms = []model.Alarm{{Name: model.AlarmStopFailed}}
	w.changes.Members = []store.MemberRecord{{Member: model.Member{Name: "gone", Incarnation: 1}, Digest: "x"}}
	w.view.Members = []genleader.MemberStatus{{Member: newM1, State: genleader.Up}}
	w.look(nil)
	if !slices.ContainsFunc(w.core.effects, func(e effect) bool { return strings.Contains(e.String(), "may return") }) {
		t.Errorf("it does not say why it waits: %v", w.core.effects)
	}
	for _, latest := range []string{"m1/2", "m2/2"} {
		records := w.core.flying.records
		if text := records[0].Value; len(records) != 1 || !strings.Contains(text, latest) || !strings.Contains(text, model.AlarmStopFailed) {
			t.Errorf("it writes %v", records)
		}
		w.finish()
		w.view.Members = append(w.view.Members, genleader.MemberStatus{Member: genleader.Member{Name: "m" + strconv.Itoa(len(w.view.Members)+1), Incarnation: 2}, State: genleader.Up})
		w.look(nil)
	}
}

func TestTheWaitForAReturnCountsFromTheFirstLease(t *testing.T) {
	w := successor(t, newM1, formerM4)
	for range 5 {
		w.pass(time.Second)
	}
	if w.restart(time.Second) > 0 {
		t.Error("the first member with a lease gets units")
	}
	if w = successor(t, newM1, formerM4); w.pass(0) > 0 || w.pass(10*time.Second) == 0 {
		t.Error("nothing is planned if nobody gets a lease")
	}
}

func TestAFailoverOfAllOfAFewUnitsIsNoReturn(t *testing.T) {
	published := []record.MemberStatus{{Member: model.Member(newM1), State: model.Up}, {Member: formerM4, State: model.Dead}}
	lost := store.Order{Order: &record.Order{Active: &record.Activation{Member: formerM4}}}
	orders := map[model.Unit]store.Order{{Group: "db"}: lost}
	if !hasRun(published, map[model.Member]bool{model.Member(newM1): true}, orders) {
		t.Error("a new leader waits, although its process was up before")
	}
	if hasRun(published, map[model.Member]bool{{Name: "m1", Incarnation: 3}: true}, orders) {
		t.Error("a new leader does not wait, although no present process was up before")
	}
}
