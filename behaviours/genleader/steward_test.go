package genleader

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// asHosted runs a task on a leader's steward as if the group had a Host, and waits for the effects.
func asHosted(leader *Group, task stewardTask) {
	leader.tell(stewardTask(func(w *steward) {
		w.processes.enabled = true
		w.elected(w.shell.core.leadingTerm())
		task(w)
	}))
	actorstest.Sleep(time.Second)
}

func TestNoOrderIsGivenThatAReplicaWouldIgnore(t *testing.T) {
	inGroupOf(t, newJobQueue, func(t *testing.T, n *net) {
		leader, other := n.roles()
		refusal := make(chan error, 1)
		asHosted(leader.group, func(w *steward) {
			w.heard(other.group.Member(), &wire.Frame{Version: 1}) // without TakesOrders
			refusal <- w.checkOrder()
		})
		if err := <-refusal; !strings.Contains(fmt.Sprint(err), "upgrade it first") {
			t.Errorf("got %v", err)
		}
	})
}

func TestALeaderWithoutTheStateLeavesAnEndToTheNextLeader(t *testing.T) {
	for _, lacksState := range []bool{false, true} {
		inGroupOf(t, func() Behaviour { return guesser{applied: new(sync.Map)} }, func(t *testing.T, n *net) {
			leader, other := n.roles()
			who := Member{"caller", 1}
			asHosted(leader.group, func(w *steward) {
				w.shell.lacksState = lacksState
				w.meet(who)
				leader.group.tell(processGone{who, ErrGone})
			})
			if isListed := other.group.appliedLedger().Session(ledger.Process(who)) != 0; isListed != lacksState {
				t.Errorf("the leader lacks the state: %v; the process is still listed: %v", lacksState, isListed)
			}
		})
	}
}

func TestAStuckLeaderDoesNotSayThatItLeads(t *testing.T) {
	g := &Group{}
	g.view.Store(&View{Phase: Leading})
	g.pulse.step()
	for looks := range stuckLooks + 1 {
		_ = g.pulse.look()
		if leads := serveRelay(g, &wire.Relay{}).GetLeads(); leads != (looks < stuckLooks) {
			t.Errorf("after %d looks it leads: %v", looks+1, leads)
		}
	}
}
