// Package lease records until when this member may act. That keeps two members from acting at once.
//
// Applications use it through app.Context.Active. Other code takes the member's lease from Node.Lease, notes its Term with
// [Lease.Current] when it is given work, and calls [Lease.Holds] with that term before each act.
//
// The code that talks to the leader extends the lease. Applications read it before every act, from any goroutine, without
// a lock and without a message. An unbroken stretch of holding is a Term. A lease that ran out and was granted again is a
// new Term, so an application that was activated under the earlier one can never act again, however late it wakes up.
//
// It promises nothing about other members' clocks: the leader waits for the lease and a margin on its own clock, and
// only the rates of the two clocks have to agree.
//
// The clock is Go's monotonic one, which stands still on Linux while the whole machine is suspended, so that the rest of
// a lease is still there when the machine wakes. NoticeSuspend ends such a lease. Holds reads no other clock than the
// monotonic one, so between the waking and the next NoticeSuspend it still says yes.
package lease

import (
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
)

// A Term numbers the unbroken periods in which a lease is held. It never decreases, and zero is never held.
type Term uint64

type holding struct {
	term    Term
	until   time.Time
	endsAt  time.Duration // until, or a moment earlier, on the clock of package monotonic
	slept   time.Duration // how long the machine had been suspended when the member asked for it
	allowed time.Duration // a longer suspend ends it
	lapsed  bool          // a reader has seen the end
}

// A Lease is one member's permission to act. The zero value has never been granted, and notices no suspend. One goroutine
// extends it, any read it.
type Lease struct {
	held      atomic.Pointer[holding]
	suspended func() time.Duration // nil: not checked
	allowed   time.Duration
}

// New returns a lease that has not been granted. The function suspended returns the machine's total time in suspend, as Suspended
// does. The lease ends if that total has grown by more than allowed since the member asked for the grant.
func New(suspended func() time.Duration, allowed time.Duration) *Lease {
	return &Lease{suspended: suspended, allowed: allowed}
}

// Extend is Grant for a request that was made just now.
func (l *Lease) Extend(now, until time.Time) Term {
	var slept time.Duration
	if l.suspended != nil {
		slept = l.suspended()
	}
	return l.Grant(now, until, slept)
}

// Grant moves the end of the lease to until, and returns the term that is then held. Within a term the end never moves back. A new
// term begins if the last one had ended by now, or if a reader has seen it end. An until in the past grants nothing. Slept is the
// machine's total time in suspend when the member asked for this grant, or a lower bound of it.
func (l *Lease) Grant(now, until time.Time, slept time.Duration) Term {
	return l.GrantAllowing(now, until, slept, l.allowed)
}

// GrantAllowing is Grant with its own limit for suspends instead of that of New, for leases whose length varies.
func (l *Lease) GrantAllowing(now, until time.Time, slept, allowed time.Duration) Term {
	for {
		seen := l.held.Load()
		was := seen
		if was == nil {
			was = &holding{}
		}
		if !until.After(now) || !was.lapsed && !until.After(was.until) {
			return was.term
		}
		next := &holding{term: was.term, until: until, endsAt: monotonic.Now() + time.Until(until), slept: slept, allowed: allowed}
		if was.lapsed || !now.Before(was.until) {
			next.term++
		}
		if l.held.CompareAndSwap(seen, next) {
			return next.term
		}
	}
}

// Current returns the latest term and when it ends or ended. Both are zero for a lease that was never granted.
func (l *Lease) Current() (Term, time.Time) {
	held := l.held.Load()
	if held == nil {
		return 0, time.Time{}
	}
	return held.term, held.until
}

// Holds reports whether work that began under term may act at this instant. Once it has returned false for a granted term, it never
// returns true for that term again.
func (l *Lease) Holds(term Term) bool {
	held := l.held.Load() // before the clock: see holds
	return held.isOf(term) && monotonic.Now() < held.endsAt || l.holds(term, time.Now)
}

// HoldsAt is Holds for a caller that has read gendac's own clock just now. Programs have no use for it.
func (l *Lease) HoldsAt(term Term, now time.Duration) bool {
	held := l.held.Load()
	return held.isOf(term) && now < held.endsAt || l.holds(term, time.Now)
}

func (h *holding) isOf(term Term) bool { return h != nil && term != 0 && h.term == term && !h.lapsed }

// holds reads the clock last. So if the goroutine is paused between the two reads, the answer is still right.
func (l *Lease) holds(term Term, clock func() time.Time) bool {
	for {
		held := l.held.Load()
		if !held.isOf(term) {
			return false
		}
		if clock().Before(held.until) {
			return true
		}
		// The writer may have read the clock before this end and be about to extend it. It must not, now that the end was
		// seen. If it was quicker than this mark, look again.
		if l.held.CompareAndSwap(held, held.ended()) {
			return false
		}
	}
}

// NoticeSuspend ends the term that is held if the machine has been suspended since it was granted, and says whether it
// did so. It takes two or three system calls. Before an act that cannot be undone, call it and then Holds.
func (l *Lease) NoticeSuspend() bool {
	if l.suspended == nil {
		return false
	}
	for {
		held := l.held.Load() // before the clock, so that a grant from after the suspend is not ended by it
		if held == nil || held.lapsed || l.suspended()-held.slept <= held.allowed {
			return false
		}
		if l.held.CompareAndSwap(held, held.ended()) {
			return true
		}
	}
}

// Lapse ends the term that is held. A later grant begins another term.
func (l *Lease) Lapse() {
	for {
		held := l.held.Load()
		if held == nil || held.lapsed || l.held.CompareAndSwap(held, held.ended()) {
			return
		}
	}
}

func (h *holding) ended() *holding {
	end := *h
	end.lapsed = true
	return &end
}
