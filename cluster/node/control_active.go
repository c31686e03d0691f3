package node

import (
	"context"

	"github.com/gendac/gendac/cluster/model"
)

// AwaitActive waits until all applications of a unit have started as active. Call it after Start or Permit, which only end a wish. A
// unit without a copy means all units of its group, and the zero unit means all units.
//
// If the unit cannot run, the error matches admin.ErrNoActive and gives the reason. AwaitActive fails at once if the unit is halted,
// has completed, or has no eligible member on which it has not failed. If the unit is waiting, for example for a lease or a needed
// group, it fails when ctx ends, and the error matches that cause too. Each poll costs time in the number of units.
func (c Control) AwaitActive(ctx context.Context, unit model.Unit) error {
	return c.body.AwaitActive(ctx, unit)
}
