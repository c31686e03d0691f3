package recorder

import (
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
)

// renewals are kept also without a provider, because the page shows the lease margin.
type renewals struct {
	mu   sync.Mutex
	used peak // of beyondLeases
}

// beyondLeases turns the least that was left into a peak, whatever the length of the lease is at the time.
const beyondLeases = time.Duration(1 << 60)

// Renewed records how much of the lease was left at a renewal. It is the hook genleader.Config.Renewed.
func (r *Recorder) Renewed(left time.Duration) {
	r.renewals.mu.Lock()
	defer r.renewals.mu.Unlock()
	r.renewals.used.add(time.Now(), beyondLeases-left)
}

// LeaseMargin returns the least that was left of the member's lease in the last minute. It is zero if the member was without one.
func (r *Recorder) LeaseMargin(held *lease.Lease) time.Duration {
	r.renewals.mu.Lock()
	defer r.renewals.mu.Unlock()
	now := time.Now() // first, or a pause of this goroutine would look like a late renewal
	_, until := held.Current()
	return max(0, min(until.Sub(now), beyondLeases-r.renewals.used.most(now)))
}
