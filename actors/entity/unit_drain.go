package entity

import (
	"cmp"
	"context"
	"math"
	"strconv"

	"github.com/gendac/gendac/actors/internal/departure"
)

// A drain is the part of a unit in a planned stop, between the closing of its door and the end of its role:
//
//  1. Queued calls go to the successor, and durable messages stay in the store.
//  2. Each key finishes its running callback and its casts, and then its actor ends. All that is stored with the role still held.
//  3. The role ends when no key is left, or at the controller's limit. The casts and last changes that are not stored count as lost.
type drain unit

var _ departure.Tree = (*drain)(nil)

// Drain implements departure.Tree. A running callback or an open call has the call grace, unless casts wait behind it.
func (d *drain) Drain(ctx context.Context) {
	u := (*unit)(d)
	u.mu.Lock()
	u.stopped = true
	u.isDraining = true
	u.limits = leaveLimits{grace: cmp.Or(departure.Of(u.role).CallGrace, maxGrace), patience: math.MaxInt64 / 2} // the controller ends the role in time
	u.lost.Store(0)
	u.mu.Unlock()
	u.vacate(ctx, func(string) bool { return true })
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
