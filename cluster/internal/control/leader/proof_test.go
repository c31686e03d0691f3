package leader

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/model"
)

// withADeadMember returns the leader of some pairs whose actives' member refuses a dial just now.
func withADeadMember(t *testing.T, copies int, app string) *bench {
	t.Helper()
	w := newBench(newLeader(specified(t, parseSpec(t, fmt.Sprintf("- {name: a, copies: %d, members: [a1, b1, c1], pair: {active: [%s]}}", copies, app)))))
	w.settle()
	w.view.Members = slices.Clone(w.view.Members)
	w.view.Members[0].State, w.view.Members[0].SafeAt = genleader.Dead, w.now.Add(time.Second)
	return w
}

func TestAFailoverOfManyUnitsIsOneWriteIfTheGuardIsPrompt(t *testing.T) {
	w := withADeadMember(t, 100, "switch")
	if orders := w.pass(0); orders != 0 {
		t.Fatalf("%d orders before the guard's message", orders)
	}
	w.view.Members[0].Ended = true
	if orders := w.pass(5 * time.Millisecond); orders != 100 {
		t.Fatalf("%d orders after it", orders)
	}
	for _, c := range w.core.flying.changes {
		if c.Order.Active.Member.Name == "a1" {
			t.Fatalf("%v has not moved", c.Order.Unit)
		}
	}
}

func TestALossIsStoredThoughTheGuardSaysNothing(t *testing.T) {
	w := withADeadMember(t, 100, "switch")
	w.pass(0)
	if due := w.core.wake.Sub(w.now); due != proofWithin || w.pass(due) != 100 {
		t.Errorf("it looks again after %v, and writes %v", due, w.core.flying)
	}
}

func TestFewUnitsAndFastOnesAwaitNoGuard(t *testing.T) {
	for app, copies := range map[string]int{"switch": unitsToAwaitProof - 1, "quick": 100} {
		if orders := withADeadMember(t, copies, app).pass(0); orders != copies {
			t.Errorf("%d of %d units of %s have orders", orders, copies, app)
		}
	}
}

func TestNoLeaseIsGivenBackWhileAGuardIsAwaited(t *testing.T) {
	w := withADeadMember(t, 100, "switch")
	w.core.withheld = []model.Member{{Name: "b1", Incarnation: 1}}
	if w.look(nil); len(w.core.withheld) != 1 || w.core.flying != nil {
		t.Errorf("leases are withheld from %v, and it writes %v", w.core.withheld, w.core.flying)
	}
}
