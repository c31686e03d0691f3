package replicated

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/process"
)

const (
	undoShare   = 10               // each undo is paid for by so many times its duration
	undoCredit  = time.Second      // a replica that owes less does nothing against repeats
	maxUndoDebt = 10 * time.Second // so that a request which would succeed by now is soon tried again
	maxSuspects = 1024
)

// repeats keeps a request that panics again and again from taking the group's time, since each undo decodes the whole state. It acts only
// while undoing is costly, and changes no outcome of an entry.
type repeats struct {
	paidUntil time.Time
	suspects  map[uint64]error // the panics of requests, by their hash
	latest    failedRequest    // zero once the state may have changed
}

type failedRequest struct {
	version int
	body    []byte
	err     error
}

func (r *repeats) isInDebt() bool { return time.Until(r.paidUntil) > undoCredit }

func (r *repeats) undone(version int, body []byte, err error, took time.Duration) {
	debt := max(0, time.Until(r.paidUntil)) + undoShare*took
	r.paidUntil = time.Now().Add(min(debt, maxUndoDebt))
	r.latest = failedRequest{version, bytes.Clone(body), err}
	if !r.isInDebt() {
		return
	}
	if r.suspects == nil || len(r.suspects) == maxSuspects {
		r.suspects = map[uint64]error{}
	}
	r.suspects[hashText(body)] = err
}

func (r *repeats) applied(body []byte) {
	r.latest = failedRequest{}
	if len(r.suspects) > 0 {
		delete(r.suspects, hashText(body))
	}
}

// knownPanic returns the panic of a function that depends only on state and request, if both are as at the latest undo.
func (r *repeats) knownPanic(version int, body []byte) error {
	if r.latest.version == version && r.isInDebt() && bytes.Equal(r.latest.body, body) {
		return r.latest.err
	}
	return nil
}

// refusal returns why a leader keeps a request out of the log. Once the debt is paid, it lets one suspect through.
func (r *repeats) refusal(body []byte) error {
	if len(r.suspects) == 0 {
		return nil
	}
	switch err, debt := r.suspects[hashText(body)], time.Until(r.paidUntil); {
	case debt < -maxUndoDebt:
		r.suspects = nil
	case err == nil:
	case debt > 0:
		return fmt.Errorf("replicated: not applied, because the same request keeps panicking: %w", err)
	default:
		r.paidUntil = time.Now().Add(undoCredit)
	}
	return nil
}

// pauseAfterPanic holds up a caller for a multiple of the time that its call has taken, which includes the undo. So a loop of calls that
// panic leaves most of the group's time to others, even if its requests differ.
func pauseAfterPanic(ctx context.Context, err error, began time.Time) {
	if _, panicked := errors.AsType[*process.PanicError](err); !panicked {
		return
	}
	const longest = 5 * time.Second
	pause := min(undoShare*time.Since(began), longest)
	if deadline, has := ctx.Deadline(); has {
		pause = min(pause, time.Until(deadline)/2) // whoever waits for the caller still learns of the panic
	}
	select {
	case <-time.After(pause):
	case <-ctx.Done():
	}
}
