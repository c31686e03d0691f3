package leader

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// newCluster is the leader of so many members, of which none is up yet, and of 1,000 units.
func newCluster(t *testing.T, members int) *bench {
	t.Helper()
	var names []string
	for i := range members {
		names = append(names, fmt.Sprintf("m%d: {}", i+1))
	}
	s := parseSpec(t, "members: {"+strings.Join(names, ", ")+"}\ngroups: [{name: a, copies: 1000, run: [quick]}]")
	w := newBench(newLeader(specified(t, s)))
	w.view.Members = nil
	return w
}

// arrive lets the next member be up after a while, and returns how many orders are being written then.
func (w *bench) arrive(after time.Duration) int {
	who := genleader.Member{Name: fmt.Sprint("m", len(w.view.Members)+1), Incarnation: 1}
	w.view.Members = append(w.view.Members, genleader.MemberStatus{Member: who, State: genleader.Up})
	return w.pass(after)
}

func (w *bench) pass(d time.Duration) int {
	w.now = w.now.Add(d)
	w.look(nil)
	if w.core.flying == nil {
		return 0
	}
	orders := len(w.core.flying.changes)
	if orders == 0 { // the membership
		w.finish()
	}
	return orders
}

func TestTheFirstPlanOfALargeClusterWaitsWhileMembersArrive(t *testing.T) {
	w := newCluster(t, 16)
	for i := range 15 {
		if orders := w.arrive(900 * time.Millisecond); orders > 0 {
			t.Fatalf("%d orders with %d members", orders, i+1)
		}
	}
	if orders := w.arrive(900 * time.Millisecond); orders != 256 {
		t.Errorf("the first write has %d orders", orders)
	}
	w.finish()
	actives := map[string]int{}
	for _, o := range w.core.orders {
		actives[o.Active.Member.Name]++
	}
	for name, n := range actives {
		if n != 62 && n != 63 {
			t.Errorf("%s is active for %d units", name, n)
		}
	}
}

func TestTheFirstPlanDoesNotWaitForAMemberThatStaysAway(t *testing.T) {
	w := newCluster(t, 16)
	for range 15 {
		w.arrive(0)
	}
	if due := w.core.wake.Sub(w.now); due != time.Second {
		t.Errorf("it looks again after %v", due)
	}
	if w.pass(time.Second) == 0 {
		t.Error("nothing is planned")
	}
}

func TestTheFirstPlanOfASmallClusterDoesNotWait(t *testing.T) {
	if orders := newCluster(t, largeCluster-1).arrive(0); orders != 512 {
		t.Errorf("the first write has %d orders", orders)
	}
}
