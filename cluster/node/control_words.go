package node

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/model"
)

// ErrNotDone means that a wish was refused, withdrawn or timed out, or that its move has lost a handover.
// The error gives the reason, and also matches the corresponding error
// of package admin, if there is one.
var ErrNotDone = wishes.ErrNotDone

// Each method below stores one wish, or withdraws one. A unit without a copy means all units of its group, and the zero unit means all units.

// Switchover makes the standby of a unit take over, or the next candidate if the unit has no standbys.
// If ctx ends before the switchover has begun, the wish is withdrawn.
func (c Control) Switchover(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.body.Switchover(ctx, unit)
}

// Takeover moves a unit to the given member, even if the specification prefers another. If the unit cannot start there, the former
// active continues.
func (c Control) Takeover(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Move, Unit: unit, Member: member})
}

// ForceTakeover is Takeover without regard to the probes. Writes that the member lacks are lost.
func (c Control) ForceTakeover(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Move, Unit: unit, Member: member, Force: true})
}

// Maintain puts a unit into maintenance on a member, or on all members if member is empty, until Unmaintain. The unit does not fail over
// meanwhile. After Maintain has returned, the member can stop and leave the unit's services running for its next process.
func (c Control) Maintain(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Maintain, Unit: unit, Member: member})
}

// Unmaintain ends a Maintain, and waits up to 3 s until the units can move again. If a member is down or takes longer, that is no error:
// its units stay there until it has left the maintenance.
func (c Control) Unmaintain(ctx context.Context, unit model.Unit, member string) error {
	return c.body.End(ctx, model.Wish{What: model.Maintain, Unit: unit, Member: member})
}

// Restart stops the active of a unit and starts it again on the same member.
func (c Control) Restart(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Restart, Unit: unit})
}

// Rebalance evens out the actives over the members with as few moves as possible, and then the standbys.
func (c Control) Rebalance(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Rebalance, Unit: unit})
}

// Clear forgets the failures of a unit on a member, or on all members if member is empty. The unit may start there again at once.
func (c Control) Clear(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Clear, Unit: unit, Member: member})
}

// Stop halts a unit until Start.
func (c Control) Stop(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Halt, Unit: unit})
}

// Start lets a unit run again after Stop. Use AwaitActive to wait until it runs.
func (c Control) Start(ctx context.Context, unit model.Unit) error {
	return c.body.End(ctx, model.Wish{What: model.Halt, Unit: unit})
}

// Unpermit bars a unit from a member until Permit. The unit moves away, or stops if no other member can run it.
func (c Control) Unpermit(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Bar, Unit: unit, Member: member})
}

// Permit ends an Unpermit. Use AwaitActive to wait until the unit runs.
func (c Control) Permit(ctx context.Context, unit model.Unit, member string) error {
	return c.body.End(ctx, model.Wish{What: model.Bar, Unit: unit, Member: member})
}

// Undrain lets a drained member take units again.
func (c Control) Undrain(ctx context.Context, member string) error {
	return c.body.End(ctx, model.Wish{What: model.Drain, Member: member})
}

// Pause stops new placements of a unit until Resume. Standbys may still take over.
func (c Control) Pause(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Pause, Unit: unit})
}

// Resume ends a Pause.
func (c Control) Resume(ctx context.Context, unit model.Unit) error {
	return c.body.End(ctx, model.Wish{What: model.Pause, Unit: unit})
}

// Lock keeps a unit on its member until Unlock. It still fails over if the member is lost or the unit fails there.
func (c Control) Lock(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Lock, Unit: unit})
}

// Unlock ends a Lock.
func (c Control) Unlock(ctx context.Context, unit model.Unit) error {
	return c.body.End(ctx, model.Wish{What: model.Lock, Unit: unit})
}

// Mode runs only the groups that the specification lists for this mode, until LeaveMode or another Mode.
func (c Control) Mode(ctx context.Context, mode string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Mode, Mode: mode})
}

// LeaveMode lets all groups run again.
func (c Control) LeaveMode(ctx context.Context) error {
	return c.body.End(ctx, model.Wish{What: model.Mode})
}
