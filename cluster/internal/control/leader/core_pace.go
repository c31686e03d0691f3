package leader

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	fewestOrders  = 32 // the smallest size of a paced write; below it, the round to all members costs more than the orders
	pausePerDelay = 3  // the pause after a delayed write, in multiples of its delay
)

// A pace spreads a burst of orders in a large cluster. Every member reads each order and each report of it, so a burst at full speed can fill the
// processors or the network that members share, until heartbeats come too late for the leases. Writes take the same path as heartbeats, so
// their delay shows that early. After a delayed write, the writes are small and have pauses between them. One prompt write says little, because
// the work that it causes comes after it. So the pause shrinks by steps, with each prompt write and with idle time, and the writes grow only once it is gone.
//
// The zero value is ready for a burst.
type pace struct {
	extra int           // how many orders the next write may have beyond smallestWrite
	usual time.Duration // the time of a write without delay
	pause time.Duration // follows a full write
	until time.Time     // the end of the latest write, or of the pause after it
}

// smallestWrite returns the size of the first write of a burst, which is also the step by which the writes grow.
func smallestWrite(members int) int {
	const ordersTimesMembers = 1024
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

// forgottenPerWrite returns how many incarnations the next write may forget. Each takes the reports of its units with it, and after a restart of all
// members those are the reports of all units.
func (p pace) forgottenPerWrite(members, units int) int {
	if members <= largeCluster {
		return store.MaxRecords
	}
	unitsEach := max(1, units/members)
	return max(1, p.ordersPerWrite(members)/unitsEach)
}

// after returns the pace that follows a write. A write that was not full has ended its burst, but its delay counts, so that a burst on busy
// members begins slowly. The usual time falls at once and rises slowly, so that it follows the disks and links, and not the load.
func (p pace) after(b *batch, members int, timing spec.Timing, now time.Time) pace {
	heartbeat, lease := timing.Heartbeat.Std(), timing.Lease.Std()
	took, size := now.Sub(b.began), len(b.changes)
	if b.forgetsMore {
		size = p.ordersPerWrite(members)
	}
	delay := max(0, took-p.usual)
	next := pace{usual: min(took, p.usual+min(delay, heartbeat)/8), until: now}
	if members <= largeCluster {
		return next
	}
	idle := max(0, b.began.Sub(p.until))
	left := p.pause - idle/4
	if isPrompt := pausePerDelay*delay <= heartbeat; isPrompt {
		left -= p.pause / 4
	}
	pause := max(min(pausePerDelay*delay, lease), left)
	if pause > heartbeat {
		next.pause = pause
	}
	switch {
	case size < p.ordersPerWrite(members):
	case next.pause == 0:
		next.extra = size
	default:
		next.until = now.Add(pause)
	}
	return next
}
