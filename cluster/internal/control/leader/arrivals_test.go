package leader

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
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
	if orders := w.arrive(900 * time.Millisecond); orders != 64 {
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

func TestHowLongTheFirstPlanWaitsForAnOpenType(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name            string
		units, members  int
		gap, linkedLate time.Duration // between two admissions, and from each until its member is up
		want            time.Duration // from the first admission until the first plan
	}{
		{"few units", 199, 3, 100 * ms, 0, 0},
		{"alone", 200, 1, 0, 0, 500 * ms},
		{"few members", 200, 3, 400 * ms, 0, 1300 * ms},
		{"slow members", 200, 3, 600 * ms, 0, 500 * ms},
		{"many members", 200, 10, 400 * ms, 0, 4600 * ms},
		{"admitted, but not yet up", 200, 5, 400 * ms, 2000 * ms, 4100 * ms},
		{"no end of members", 200, 50, 400 * ms, 0, 10000 * ms},
	} {
		text := fmt.Sprintf("member_types: {worker: {open: true, max: 100}}\ngroups: [{name: a, copies: %d, run: [quick]}]", c.units)
		declared := specified(t, parseSpec(t, text))
		var a arrivals
		var waited time.Duration
		for began := time.Now(); ; waited += 100 * ms {
			admitted := store.Admissions{ByName: map[string]store.Admission{}}
			var members []planner.MemberFacts
			for i := range c.members {
				who, at := model.Member{Name: fmt.Sprint("m", i), Incarnation: 1}, time.Duration(i)*c.gap
				if at <= waited {
					admitted.ByName[who.Name] = store.Admission{Member: who, Type: "worker"}
				}
				if at+c.linkedLate <= waited {
					members = append(members, planner.MemberFacts{Member: who, State: model.Up})
				}
			}
			if a.wait(declared.With(admitted), members, began.Add(waited)) == 0 {
				break
			}
		}
		if waited != c.want {
			t.Errorf("%s: it waits %v, want %v", c.name, waited, c.want)
		}
	}
}

func TestAProcessOfAnOpenTypeHasArrivedWhenItIsAdmitted(t *testing.T) {
	declared := specified(t, parseSpec(t, "member_types: {worker: {open: true}}\ngroups: [{name: a, run: [quick]}]"))
	former, present := model.Member{Name: "w", Incarnation: 1}, model.Member{Name: "w", Incarnation: 2}
	for admitted, want := range map[model.Member]int{former: 0, present: 1} {
		s := declared.With(store.Admissions{ByName: map[string]store.Admission{"w": {Member: admitted, Type: "worker"}}})
		if up := upMembers(s, []planner.MemberFacts{{Member: present, State: model.Up}}); len(up) != want {
			t.Errorf("with the admission of %v: %v", admitted, up)
		}
	}
}
