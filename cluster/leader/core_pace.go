package leader

import (
	"time"

	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

const (
	fewestOrders  = 64 // the smallest size of a paced write; below it, the round to all members costs more than the orders
	pausePerDelay = 2  // the pause after a delayed write, in multiples of its delay
)

// A pace spreads a burst of orders in a large cluster. Every member reads each order and each report of it, so a burst at full speed can fill the
// processors or the network that members share, until heartbeats come too late for the leases. Writes take the same path as heartbeats, so
// their delay shows that early. They grow while they are prompt; a delayed one halves the next, and is followed by a pause.
//
// The zero value is ready for a burst.
type pace struct {
	extra int           // how many orders the next write may have beyond smallestWrite
	usual time.Duration // the time of a write without delay
	until time.Time     // the end of the pause
}

// smallestWrite returns the size of the first write of a burst, which is also the step by which the writes grow.
func smallestWrite(members int) int {
	const ordersTimesMembers = 2048
	return max(fewestOrders, ordersTimesMembers/members)
}

// ordersPerWrite returns how many orders the next write may have. The leader sends each write to every member, and no heartbeat meanwhile, so the
// limit falls with the number of members.
func (p pace) ordersPerWrite(members int) int {
	if members <= largeCluster {
		return store.MaxRecords
	}
	return min(smallestWrite(members)+p.extra, max(store.MaxRecords*largeCluster/members, store.MaxRecords/4))
}

// after returns the pace that follows a write. A write that was not full has ended its burst. The usual time falls at once and rises slowly, so
// that it follows the disks and links, and not the load.
func (p pace) after(b *batch, members int, timing spec.Timing, now time.Time) pace {
	took, size := now.Sub(b.began), len(b.changes)
	delay := max(0, took-p.usual)
	next := pace{usual: min(took, p.usual+min(delay, timing.Heartbeat.Std())/8)}
	switch {
	case members <= largeCluster, size < p.ordersPerWrite(members):
	case delay <= timing.Heartbeat.Std()/4:
		next.extra = size
	default:
		next.extra = max(0, size/2-smallestWrite(members))
		next.until = now.Add(min(pausePerDelay*delay, timing.Election.Std()))
	}
	return next
}
