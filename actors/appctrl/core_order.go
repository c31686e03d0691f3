package appctrl

import (
	"fmt"

	"github.com/gendac/gendac/actors/app"
)

// With Limits.Order, an instance enters and leaves roles only in its turn, which somebody who sees all instances of the unit gives it.
//
//  1. Before App.Start, it reports Starting with Waits set to ToStart. It keeps its phase, so any goal can end the wait.
//  2. Before App.Stop or Demote, it is Quiescing or Stopping with Waits set to ToStop. If it leaves as planned, its Context stays
//     active during the wait, because later instances still use it. After a crash or the end of the lease, the Context is left at once.
//  3. Each wait has a new ticket. Admit ends the wait with that ticket, and no other.
//  4. No deadline runs during a wait. The deadlines of the other instances bound it. After a stop from outside, Order.Later does,
//     and the Context is left at once.

// A Wait is what an instance needs its turn for.
type Wait uint8

// What an instance can wait for. The zero Wait is none.
const (
	ToStart Wait = iota + 1
	ToStop
)

// String returns the wait as reports show it.
func (w Wait) String() string { return [...]string{"nothing", "start", "stop"}[w] }

type (
	// Admit gives an instance the turn for which it has reported this ticket.
	Admit struct{ Ticket uint32 }
	// Yield restarts a running instance, because the earlier application For has to. That counts as no crash.
	Yield struct{ For string }
)

func (Admit) event() {}
func (Yield) event() {}

func (e Admit) String() string { return fmt.Sprintf("admit %d", e.Ticket) }
func (e Yield) String() string { return "yield for " + e.For }

// mayEnter says whether it is the instance's turn to enter the role of its goal. If not, the instance reports that it waits.
func (t *turn) mayEnter() bool {
	if t.Limits.Order == nil || t.admitted {
		return true
	}
	start := t.Goal.start()
	if t.Told.Waits != ToStart || t.Told.Role != start.Role || t.Told.Epoch != start.Epoch {
		t.Ticket++
	}
	if start.Role == app.Active {
		t.Acted = start.Epoch // a report of Idle after the wait ends this activation too
	}
	t.Waits = ToStart
	t.tell()
	return false
}

// mayLeave says whether the callback that ends the role may run now. If not, the instance begins to wait.
func (t *turn) mayLeave(by exit) bool {
	t.Waits = 0
	retry, completed := t.Unstopped != nil, t.Then == Completed
	if t.Limits.Order == nil || by == byDetach || retry || completed {
		return true
	}
	t.Ticket++
	t.Waits, t.Exit = ToStop, by
	if !t.planned {
		t.do(revoke{Gen: t.Gen})
	}
	return false
}

func (t *turn) admit(ev Admit) {
	if ev.Ticket != t.Ticket {
		return
	}
	switch t.Waits {
	case ToStart:
		t.admitted = true
	case ToStop:
		t.Waits = 0
		t.callExit(t.Exit)
		t.tell()
	}
}

func (t *turn) yield(ev Yield) {
	leaseEnded := t.Role == app.Active && t.ended(t.Term)
	if t.Phase != Running || t.Waits != 0 || leaseEnded {
		return
	}
	t.Err, t.planned = "starts again after "+ev.For, true
	t.noteCrash() // a service with data passes the leader's verdict before every restart
	t.leave(Stopping)
}

// followsTable says whether a change of phase that involves a wait is one that the table has without waits.
func followsTable(before, next state, edge Edge) bool {
	if next.Waits == ToStart {
		edge.To = Starting
	}
	if edge.Event == "Yield" {
		edge.Event = "broke"
	}
	if before.Waits == ToStart && declared()[Edge{edge.From, "Goal", edge.To}] { // the goal is carried out only now
		return true
	}
	return edge.From == edge.To || declared()[edge]
}
