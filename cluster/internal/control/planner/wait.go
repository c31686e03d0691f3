package planner

import "time"

// A wait is the result of a step: what keeps the unit from going on, and until when. With the zero wait, nothing does.
type wait struct {
	kind  waitKind
	what  string    // for people; may be empty
	alarm string    // the name of the alarm that has what as its reason; empty: the wait is no alarm
	until time.Time // when time alone ends the wait; zero if it does not, or if a Stage times the wait
	check time.Time // another moment at which the step may decide otherwise; zero: none
}

type waitKind uint8

const (
	forNothing waitKind = iota
	forStorage          // the step has changed the order, and goes on once that is stored
	forActive           // the next active cannot be activated, or does not run yet
	forProbe            // like forActive, and a probe may yet allow a member that is refused now
	forMove             // the unit would move or stop, and is held back
	forStandby          // a standby has yet to stand by, or to catch up
)

// acted is the result of a step that has done all that can be done in this turn.
var acted = wait{kind: forStorage}

func activeAwaits(what string) wait { return wait{kind: forActive, what: what} }

func moveAwaits(what string) wait { return wait{kind: forMove, what: what} }

// blocks reports whether the caller has to stop here.
func (w wait) blocks() bool { return w.kind != forNothing }

// then joins the results of two steps. The later reason counts, unless it would hide that a move is held back. The times of both
// count, and must be in the future.
func (w wait) then(later wait) wait {
	hasReason := later.what != "" && (later.kind != forStandby || w.kind != forMove)
	if hasReason || !w.blocks() {
		w, later = later, w
	}
	w.check = earlier(w.check, earlier(later.until, later.check))
	return w
}

// earlier returns the earlier of two moments, of which a zero one means never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}

// firstAfter returns the first of some moments that is later than now; zero if none is.
func firstAfter(now time.Time, moments ...time.Time) (next time.Time) {
	for _, at := range moments {
		if !at.IsZero() && at.After(now) {
			next = earlier(next, at)
		}
	}
	return next
}

// await is the one place that turns a wait into the unit's timer, its alarm, and the answer of Explain.
func (t *turn) await(w wait) {
	out := &t.out
	if !w.until.IsZero() || !w.check.IsZero() {
		out.wake = firstAfter(t.now, out.wake, w.until, w.check)
	}
	if w.alarm != "" {
		t.raise(w.alarm, w.what)
	}
	if w.blocks() && out.awaited.what == "" {
		out.awaited = w
	}
	switch w.kind {
	case forMove:
		out.held = hold(w.what)
	case forActive, forProbe:
		out.activation = w
	case forNothing, forStorage, forStandby:
	}
}
