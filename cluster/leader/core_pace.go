package leader

import (
	"time"

	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

const (
	fewestOrders  = 64 // in the first write of a burst, and the step by which the writes grow
	pausePerDelay = 2  // the pause after a delayed write, in multiples of its delay
)

// A pace spreads a burst of orders in a large cluster. Every member reads each order and each report of it, so a burst at full speed can fill the
// processors or the network that members share, until heartbeats come too late for the leases. Writes take the same path as heartbeats, so
// their delay shows that early. They grow while they are prompt; a delayed one halves the next, and is followed by a pause.
//
// The zero value is ready for a burst.
type pace struct {
	extra    int           // how many orders the next write may have beyond fewestOrders
	quickest time.Duration // the shortest write of this term; what a write takes beyond that is its delay
	measured bool          // a write has ended in this term
	until    time.Time     // the end of the pause
}

// ordersPerWrite returns how many orders the next write may have. The leader sends each write to every member, and no heartbeat meanwhile, so the
// limit falls with the number of members.
func (p pace) ordersPerWrite(members int) int {
	if members <= largeCluster {
		return store.MaxRecords
	}
	return min(fewestOrders+p.extra, max(store.MaxRecords*largeCluster/members, store.MaxRecords/4))
}

// after returns the pace that follows a write. A write that was not full has ended its burst.
func (p pace) after(b *batch, members int, timing spec.Timing, now time.Time) pace {
	took := now.Sub(b.began)
	next := pace{quickest: took, measured: true}
	if p.measured {
		next.quickest = min(p.quickest, took)
	}
	size, delay := len(b.changes), took-next.quickest
	switch {
	case members <= largeCluster, size < p.ordersPerWrite(members):
	case delay <= timing.Heartbeat.Std()/4:
		next.extra = size
	default:
		next.extra = max(0, size/2-fewestOrders)
		next.until = now.Add(min(pausePerDelay*delay, timing.Election.Std()))
	}
	return next
}
