package assembly

import (
	"sync/atomic"
	"time"
)

// onsets record when this member's own alarms began.
type onsets struct{ group, discovery onset }

// An onset is when a problem began. One goroutine notes it, and any read it.
type onset struct{ at atomic.Pointer[time.Time] }

func (o *onset) note(problem bool, now time.Time) {
	if problem {
		o.at.CompareAndSwap(nil, &now)
	} else {
		o.at.Store(nil)
	}
}

// since is zero if there is no problem.
func (o *onset) since() time.Time {
	if at := o.at.Load(); at != nil {
		return at.UTC()
	}
	return time.Time{}
}
