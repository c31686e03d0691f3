package entity

import (
	"context"
	"math"
	"strconv"
	"time"

	"github.com/gendac/gendac/actors/internal/departure"
)

// A drain is the part of a unit in a planned stop, between the closing of its door and the end of its role:
//
//  1. Queued calls go to the successor, and durable messages stay in the store.
//  2. Each key finishes its running callback and its casts, and then its actor ends. All that is stored with the role still held.
//  3. The role ends when no key is left, or at the controller's limit. The casts and last changes that are not stored count as lost.
type drain unit

var _ departure.Tree = (*drain)(nil)

// callGrace is the time that a running callback or an open call has, unless casts wait behind it.
const callGrace = 6 * time.Second

// Drain returns when no key is left, or when ctx ends.
func (d *drain) Drain(ctx context.Context) {
	u := (*unit)(d)
	u.mu.Lock()
	u.stopped = true
	u.isDraining = true
	u.limits = leaveLimits{grace: callGrace, patience: math.MaxInt64 / 2} // the controller ends the role in time
	u.lost.Store(0)
	u.mu.Unlock()
	u.vacate(ctx, func(string) bool { return true })
}

// Flush implements departure.Tree.
func (d *drain) Flush(ctx context.Context) { d.Drain(ctx) }

// WorkOff implements departure.Tree. Only the end of the actors shows what is dropped, so that is left to Lost.
func (*drain) WorkOff(ctx context.Context, _ time.Duration) (dropped int) {
	<-ctx.Done()
	return 0
}

// Lost implements departure.Tree.
func (d *drain) Lost() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isDraining {
		return 0
	}
	return int(d.lost.Load())
}

// Post implements departure.Tree. A unit has no actor that takes all its calls.
func (*drain) Post(any, departure.Stamp) bool { return false }

// Blocker implements departure.Tree.
func (d *drain) Blocker() (who, stack string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.watched) == 0 {
		return "application " + d.role.Instance(), ""
	}
	return "entity " + strconv.Quote(d.watched[0].key) + " of " + d.group, ""
}
