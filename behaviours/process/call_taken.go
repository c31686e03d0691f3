package process

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// A call is repeated, or reported as not handled, only on proof that no handler has seen it:
//
//  1. The proof is that the target does not exist, or that it has called Request.Refuse before anybody called Request.Take.
//  2. A dead letter proves nothing. It does not say who has sent the message there.

// ErrForwarded is the Reason of an ExitError whose target has passed the call on to an actor that did not take it. The target itself may
// have acted on the call, and may still run.
var ErrForwarded = errors.New("process: the call was passed on to an actor that did not take it")

func forwardedBy(who *actor.PID) error {
	return &ExitError{Who: who, Reason: ErrForwarded, Taken: true}
}

var errSkipped = fmt.Errorf("%w: the call has too little time for the backlog, and was skipped", ErrOverload)

// doomedPause delays the answer to a call that is skipped without a wait. Callers that retry at once would take the processor that the backlog needs.
const doomedPause = time.Second

// Refuse tells the caller that who has not looked at the request. Programs have no use for it.
func (r *Request) Refuse(who *actor.PID) { r.refuse(who, ErrNoProc) }

func (r *Request) refuse(who *actor.PID, reason error) {
	if c := r.From.caller; c != nil {
		c.deliver(r.From.seq, outcome{err: &ExitError{Who: who, Reason: reason}, refused: true})
	}
}

// Take is called before a handler gets the request. It returns false if the request is to be skipped, and then tells the caller.
// Programs have no use for it.
func (r *Request) Take() bool {
	d, isDelegated := r.From.caller.(*delegated)
	if !isDelegated {
		return r.take()
	}
	d.decided.Do(func() { d.isTaken = r.take() }) // the workers of a broadcast pool must agree
	return d.isTaken
}

// Withhold makes every later Take return false. It returns false if a handler has passed the request on, or if another worker of a broadcast
// pool has come to Take or Withhold first. After true, the caller of Withhold has to answer. Programs have no use for it.
func (r *Request) Withhold() (isWithheld bool) {
	own, isDelegated := r.From.caller.(*delegated)
	for d, is := own, isDelegated; is; d, is = d.caller.(*delegated) {
		if d.seen.Load() {
			return false
		}
	}
	if isDelegated {
		own.decided.Do(func() { isWithheld = true })
	}
	return isWithheld
}

func (r *Request) take() bool {
	origin, wasSeen := r.From.caller, false
	for d, is := origin.(*delegated); is; d, is = origin.(*delegated) {
		wasSeen = d.seen.Swap(true) || wasSeen
		origin = d.caller
	}
	if back, is := origin.(*Return); is {
		back.seen.Store(true)
	}
	if wasSeen || r.tally == nil {
		return true
	}
	wait := r.tally.Foresee(waitOf(origin, r.From.seq), r.Body, r.hasAmpleTime)
	switch {
	case !r.tally.Skips(wait):
		return true
	case wait == outcomes.Doomed:
		time.AfterFunc(doomedPause, func() { Respond(r.From, nil, errSkipped) })
	default:
		Respond(r.From, nil, errSkipped)
	}
	return false
}

// WasTaken reports whether a handler has passed the request on. Programs have no use for it.
func (r *Request) WasTaken() bool {
	switch c := r.From.caller.(type) {
	case *delegated:
		return c.seen.Load()
	case *Return:
		return c.seen.Load()
	}
	return false
}

// A lateness is the time from which a call is late. It is set only once the call has waited for watchAfter.
type lateness struct{ at atomic.Pointer[time.Time] }

func (l *lateness) setFor(left time.Duration) {
	l.at.Store(new(time.Now().Add(outcomes.LateAfter(left))))
}

func (l *lateness) waited() outcomes.Wait {
	switch at := l.at.Load(); {
	case at == nil:
		return outcomes.Prompt
	case time.Now().Before(*at):
		return outcomes.InTime
	}
	return outcomes.Late
}

func waitOf(c caller, seq uint64) outcomes.Wait {
	timed, is := c.(interface{ waited() outcomes.Wait })
	if !is {
		return outcomes.InTime
	}
	if wait := timed.waited(); c.waits(seq) {
		return wait
	}
	return outcomes.Gone
}
