package planner

import (
	"slices"
	"time"
)

// A stopwatch times the stages of one unit during its turn. Between two turns the wall clock may be set, so stages keep
// their moments on the monotonic clock. All other times are by the wall clock of this plan.
type stopwatch struct {
	wallNow, monoNow time.Time
	limits           interface{ limit(Stage) time.Duration }

	earlier []Stage // at the end of the last turn
	current []Stage // so far in this one
}

// wall converts a moment of the monotonic clock. Zero stays zero.
func (w *stopwatch) wall(at time.Time) time.Time {
	if at.IsZero() {
		return at
	}
	return w.wallNow.Add(at.Sub(w.monoNow))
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
func (w *stopwatch) remember(stage Stage) {
	stage.Since = w.monoNow.Add(w.since(stage).Sub(w.wallNow))
	w.current = append(w.current, stage)
}

// deadline is until when a stage may last.
func (w *stopwatch) deadline(stage Stage) time.Time { return w.since(stage).Add(w.limits.limit(stage)) }

// over says whether a stage has lasted longer than it may.
func (w *stopwatch) over(stage Stage) bool { return !w.wallNow.Before(w.deadline(stage)) }

// stayIn keeps the unit in a stage, and says whether the stage still has time.
func (w *stopwatch) stayIn(stage Stage) (hasTime bool) {
	if !slices.ContainsFunc(w.current, stage.is) {
		w.remember(stage)
	}
	return !w.over(stage)
}

// endWaits drops the stages that this turn has waited in, because the unit goes on without what they waited for.
func (w *stopwatch) endWaits() { w.current = w.current[:0] }
