package appctrl

import (
	"time"

	"github.com/gendac/gendac/actors/app"
	journals "github.com/gendac/gendac/behaviours/plumbing/journal"
)

// The pause before a failed stop is retried doubles from firstRetry up to lastRetry.
const (
	firstRetry = time.Second
	lastRetry  = 30 * time.Second
)

// writePoll is how often a controller looks whether a write in flight has returned.
const writePoll = 100 * time.Millisecond

// A failedStop is a stop of an active instance that has not succeeded yet. It is never changed in place.
type failedStop struct {
	Err     string
	Pause   time.Duration // before the latest retry
	Calling bool          // App.Stop has yet to return
	// AwaitsWrite is true if the value is given up, and only a write in flight is waited for.
	AwaitsWrite bool `json:",omitempty"`
}

// mustStop says whether only a successful App.Stop ends the present role.
func (t *turn) mustStop() bool { return t.Limits.RetryStop && t.Role == app.Active }

// hold stays in the phase of a stop that has failed, and reports that. A Stop that has returned is retried; one that has not is waited for.
func (t *turn) hold(why string, calling bool) {
	failed := &failedStop{Err: why, Calling: calling}
	if t.Unstopped != nil {
		failed.Pause = t.Unstopped.Pause
	}
	if !calling {
		failed.Pause = min(max(2*failed.Pause, firstRetry), lastRetry)
		t.do(arm{Gen: t.Gen, What: retryDeadline, After: failed.Pause})
	}
	t.Unstopped = failed
	t.tell()
}

// discardAfterWrites discards the value, but holds an active role as a failed stop while a write to one of its journals is in flight.
func (t *turn) discardAfterWrites(abandon bool) {
	if !t.in.Writing {
		t.discard(abandon)
		return
	}
	t.Gen++ // the result of a callback that is under way is dropped
	t.Phase = Stopping
	t.Calling = false
	t.Waits = 0
	t.Unstopped = &failedStop{Err: journals.WriteInFlight, Calling: abandon, AwaitsWrite: true}
	t.do(revoke{Gen: t.Gen}, arm{Gen: t.Gen, What: retryDeadline, After: writePoll})
	t.tell()
}

func (t *turn) retryStop() {
	switch failed := t.Unstopped; {
	case failed == nil:
	case failed.AwaitsWrite:
		t.discardAfterWrites(failed.Calling)
	case !failed.Calling:
		t.Unstopped = &failedStop{Err: failed.Err, Pause: failed.Pause, Calling: true}
		t.leave(t.Phase)
	}
}

// release takes a failed stop for done. The epoch is spent, so that one confirmation cannot cover a later failure.
func (t *turn) release(ev Release) {
	if failed := t.Unstopped; failed != nil && t.Epoch <= ev.Epoch {
		t.do(disarm{})
		t.spend()
		t.discard(failed.Calling)
	}
}

// abandon gives up a callback that is over its deadline. If the instance must stop, its Stop follows when the callback has returned.
// Otherwise its successor needs a higher epoch, by which a fence can tell the two apart.
func (t *turn) abandon() {
	if t.mustStop() {
		t.leave(Stopping)
		return
	}
	if t.restartsInEpoch() {
		t.giveUp("it may still act under its epoch")
	}
	t.discardAfterWrites(true)
}

// endsActiveRole reports whether a step lets a successor of the active role start, here or on another member.
func endsActiveRole(before, next state) bool {
	wasActive := before.Role == app.Active && before.Born != 0 && before.Phase != Quiesced
	hasStopped := before.Phase == Quiescing && (next.Phase == Quiesced || next.Phase == Starting)
	return wasActive && (hasStopped || next.Born != before.Born)
}
