package node

import (
	"context"

	"github.com/gendac/gendac/cluster/model"
)

// AwaitActive returns nil once a unit runs: all its applications have started as active. Call it after Start or Permit, which only end a
// wish. A unit without a copy is all units of its group, and the zero unit is all there are.
//
// If the unit cannot run, the error matches admin.ErrNoActive and says why. It comes at once if the unit is halted, has completed, or has no
// member left that may have it and has not failed. If the unit waits for something else, such as a lease, a group that it needs or a
// member that may still be starting, the error comes when ctx ends, and matches that cause too.
// Each look costs time in the number of all units.
func (c Control) AwaitActive(ctx context.Context, unit model.Unit) error {
	return c.body.AwaitActive(ctx, unit)
}
