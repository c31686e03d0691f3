package replicated

import (
	"slices"
	"sync"
	"time"
)

const (
	attendFor    = 2 * time.Second // how long the leader keeps a caller's question for its answer open
	sweepEvery   = time.Second
	absentSweeps = 10 // sweeps are counted, and not time, so that a pause of the leader dismisses nobody
)

// attendance is what a leader knows of the callers that wait. It is not replicated, and is safe for any goroutine.
type attendance struct {
	mu      sync.Mutex
	waiters map[uint64]*attendee
}

type attendee struct {
	missed   int           // sweeps since the caller has asked
	answered chan struct{} // closed and nil once the wait is over
	isKept   bool          // see waiter.Unconfirmed
}

// reset begins anew, for a new leader or another agenda.
func (a *attendance) reset(waiters map[uint64]*waiter) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, former := range a.waiters {
		former.wake()
	}
	a.waiters = map[uint64]*attendee{}
	for index, w := range waiters {
		a.put(index, w)
	}
}

// update takes a waiter that has changed, or nil for one that has ended.
func (a *attendance) update(index uint64, w *waiter) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.put(index, w)
}

func (a *attendance) put(index uint64, w *waiter) {
	one := a.waiters[index]
	if one == nil {
		one = &attendee{answered: make(chan struct{})}
		a.waiters[index] = one
	}
	switch {
	case w == nil:
		one.wake()
		delete(a.waiters, index)
	case w.Caller.Name == "":
		one.missed = absentSweeps
	case w.Result != nil:
		one.isKept = w.Unconfirmed
		one.wake()
	}
}

func (one *attendee) wake() {
	if one.answered != nil {
		close(one.answered)
		one.answered = nil
	}
}

// attend records that a caller is still there. It returns a channel that is closed when the wait is over, or nil if it is over now.
func (a *attendance) attend(index uint64) <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	one := a.waiters[index]
	if one == nil {
		return nil
	}
	one.missed = 0
	return one.answered
}

// sweep returns the waiters that nobody has asked for, the latest first: so none of them inherits what an earlier one gives up.
func (a *attendance) sweep() (absent []uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for index, one := range a.waiters {
		one.missed++
		if one.missed > absentSweeps && !one.isKept {
			absent = append(absent, index)
		}
	}
	slices.Sort(absent)
	slices.Reverse(absent)
	return absent
}
