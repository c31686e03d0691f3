package planner

import "github.com/gendac/gendac/cluster/internal/control/record"

// A history is what the planner knows about earlier versions of the specification.
type history struct {
	applied bool   // there were any
	highest uint64 // of the epochs of all stored orders
}

// nextEpoch is the epoch of the activation after last. A resource remembers the highest epoch that it has seen, from whatever unit. So a
// unit that may be taking one over from another unit starts above all of them.
func (t *turn) nextEpoch(last *record.Activation) uint64 {
	floor := max(t.order.Epoch, t.epochsAbove)
	if t.order.Epoch == 0 { // it may have had an order that was erased
		floor = max(floor, t.epochsErased)
	}
	if t.history.applied && len(t.share().Gains(last, t.order.Completed)) > 0 {
		floor = max(floor, t.epochsErased, t.history.highest)
	}
	return floor + 1
}
