package planner

import (
	"slices"
	"time"
)

// A stopwatch times the stages of one unit during its turn, and collects when the unit needs its next turn. Between two turns the wall
// clock may be set, so stages keep their moments on the monotonic clock. All other times are by the wall clock of this plan.
type stopwatch struct {
	wallNow, monoNow time.Time
	limits           interface{ limit(Stage) time.Duration }

	earlier []Stage   // at the end of the last turn
	current []Stage   // so far in this one
	next    time.Time // zero: no need
}

// wall converts a moment of the monotonic clock. Zero stays zero.
func (w *stopwatch) wall(at time.Time) time.Time {
	if at.IsZero() {
		return at
	}
	return w.wallNow.Add(at.Sub(w.monoNow))
}

// wakeAt asks for another turn at a moment, or earlier.
func (w *stopwatch) wakeAt(at time.Time) {
	if at.After(w.wallNow) && (w.next.IsZero() || at.Before(w.next)) {
		w.next = at
	}
}

// since says since when the unit has been in a stage: from now on, if it was not at the end of the last turn.
func (w *stopwatch) since(stage Stage) time.Time {
	for _, was := range w.earlier {
		if was.is(stage) && !was.Since.After(w.monoNow) {
			return w.wallNow.Add(was.Since.Sub(w.monoNow))
		}
	}
	return w.wallNow
}

// remember notes that the unit is in a stage.
func (w *stopwatch) remember(stage Stage) (deadline time.Time) {
	stage.Since = w.monoNow.Add(w.since(stage).Sub(w.wallNow))
	w.current = append(w.current, stage)
	return w.deadline(stage)
}

// deadline is until when a stage may last.
func (w *stopwatch) deadline(stage Stage) time.Time { return w.since(stage).Add(w.limits.limit(stage)) }

// over says whether a stage has lasted longer than it may.
func (w *stopwatch) over(stage Stage) bool { return !w.wallNow.Before(w.deadline(stage)) }

// outlasted stays in a stage, and says whether that is over. If not, it asks for a turn then.
func (w *stopwatch) outlasted(stage Stage) bool {
	if !slices.ContainsFunc(w.current, stage.is) {
		w.wakeAt(w.remember(stage))
	}
	return w.over(stage)
}

// endWaits drops the stages that this turn has waited in, because the unit goes on without what they waited for.
func (w *stopwatch) endWaits() { w.current = w.current[:0] }
