package leases

import (
	"slices"
	"time"
)

// keepStamps is how many stamps of one member may wait to be granted, or to be used.
const keepStamps = 16

// appendSpread appends to a queue of stamps. From a full queue it drops the stamp whose neighbours are closest, so that the others stay spread
// over the whole wait. With only the oldest ones, a lease would age by two waits between its renewals.
func appendSpread[S any](queue []S, newest S, between func(earlier, later S) time.Duration) []S {
	queue = append(queue, newest)
	if len(queue) <= keepStamps {
		return queue
	}
	drop := 1
	for i := 2; i < keepStamps; i++ {
		if between(queue[i-1], queue[i+1]) < between(queue[drop-1], queue[drop+1]) {
			drop = i
		}
	}
	return slices.Delete(queue, drop, drop+1)
}
