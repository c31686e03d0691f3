package node

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/wishes"
	"github.com/gendac/gendac/cluster/model"
)

// ErrNotDone means that something that was asked for has ended without being done. The error says why, and matches the error of package
// admin for that if there is one.
var ErrNotDone = wishes.ErrNotDone

// Every word below is one wish, or the end of one. A unit without a copy is all units of its group, and the zero unit is all there are.

// Switchover has the standby of a unit take over. If ctx ends before that has begun, the wish is withdrawn.
func (c Control) Switchover(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.body.Switchover(ctx, unit)
}

// Takeover has a unit become active on a member, whether the specification prefers that one or not. If it cannot, the old active goes on.
func (c Control) Takeover(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Move, Unit: unit, Member: member})
}

// ForceTakeover is Takeover whatever the probes say. Writes that the member lacks are lost.
func (c Control) ForceTakeover(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Move, Unit: unit, Member: member, Force: true})
}

// Maintain puts a unit into maintenance on a member, or without one on all, until Unmaintain. No other member becomes active for it. When
// Maintain has returned, the member can stop and leave the unit's services running for its next process.
func (c Control) Maintain(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Maintain, Unit: unit, Member: member})
}

// Unmaintain ends a Maintain.
func (c Control) Unmaintain(ctx context.Context, unit model.Unit, member string) error {
	return c.body.End(ctx, model.Wish{What: model.Maintain, Unit: unit, Member: member})
}

// Restart has the active of a unit stop, and start again where it was.
func (c Control) Restart(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Restart, Unit: unit})
}

// Rebalance moves as few actives as can be until all members have about as many, and then does the same for standbys.
func (c Control) Rebalance(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Rebalance, Unit: unit})
}

// Clear has the failures of a unit forgotten on a member, so that this one may be tried again at once; without a member, on all.
func (c Control) Clear(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Clear, Unit: unit, Member: member})
}

// Stop has a unit stop, until Start.
func (c Control) Stop(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Halt, Unit: unit})
}

// Start lets a unit run again that was stopped by Stop. AwaitActive waits until it does.
func (c Control) Start(ctx context.Context, unit model.Unit) error {
	return c.body.End(ctx, model.Wish{What: model.Halt, Unit: unit})
}

// Unpermit keeps a unit from a member, until Permit. What runs there moves, or stops if nobody else can have it.
func (c Control) Unpermit(ctx context.Context, unit model.Unit, member string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Bar, Unit: unit, Member: member})
}

// Permit lets a member have a unit again. AwaitActive waits until the unit runs.
func (c Control) Permit(ctx context.Context, unit model.Unit, member string) error {
	return c.body.End(ctx, model.Wish{What: model.Bar, Unit: unit, Member: member})
}

// Undrain lets a member have units again that was emptied by Drain.
func (c Control) Undrain(ctx context.Context, member string) error {
	return c.body.End(ctx, model.Wish{What: model.Drain, Member: member})
}

// Pause has a unit go to no member that has no place of it, until Resume.
func (c Control) Pause(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Pause, Unit: unit})
}

// Resume ends a Pause.
func (c Control) Resume(ctx context.Context, unit model.Unit) error {
	return c.body.End(ctx, model.Wish{What: model.Pause, Unit: unit})
}

// Lock has a unit stay where it is unless it is lost or fails there, until Unlock.
func (c Control) Lock(ctx context.Context, unit model.Unit) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Lock, Unit: unit})
}

// Unlock ends a Lock.
func (c Control) Unlock(ctx context.Context, unit model.Unit) error {
	return c.body.End(ctx, model.Wish{What: model.Lock, Unit: unit})
}

// Mode has only those groups run that the specification names for the mode, until LeaveMode or another Mode.
func (c Control) Mode(ctx context.Context, mode string) (model.Wish, error) {
	return c.Do(ctx, model.Wish{What: model.Mode, Mode: mode})
}

// LeaveMode lets all groups run again.
func (c Control) LeaveMode(ctx context.Context) error {
	return c.body.End(ctx, model.Wish{What: model.Mode})
}
