package process

import (
	"sync"
	"time"
)

// An expiry ends the calls of one slot at their deadlines. Most calls are answered long before, so its timer stays set from one call to
// the next, and looks at the call that waits when it fires. The zero value is ready.
type expiry struct {
	mu       sync.Mutex
	seq      uint64 // the latest call
	deadline time.Time
	timer    *time.Timer
	firesAt  time.Time // zero: the timer is not set
}

// expireAt makes call seq time out at its deadline, unless it is answered before.
func (s *slot) expireAt(seq uint64, deadline time.Time) {
	e := &s.expiry
	e.mu.Lock()
	defer e.mu.Unlock()
	e.seq, e.deadline = seq, deadline
	if !e.firesAt.IsZero() && !deadline.Before(e.firesAt) {
		return
	}
	e.firesAt = deadline
	if e.timer == nil {
		e.timer = time.AfterFunc(time.Until(deadline), s.checkExpiry)
		return
	}
	e.timer.Reset(time.Until(deadline))
}

func (s *slot) checkExpiry() {
	e := &s.expiry
	e.mu.Lock()
	defer e.mu.Unlock()
	e.firesAt = time.Time{}
	switch left := time.Until(e.deadline); {
	case !s.waits(e.seq):
	case left <= 0:
		s.deliver(e.seq, outcome{expired: true})
	default:
		e.firesAt = e.deadline
		e.timer.Reset(left)
	}
}

// stop stops the timer, so that an unused slot can be collected.
func (e *expiry) stop() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.timer != nil {
		e.timer.Stop()
	}
}
