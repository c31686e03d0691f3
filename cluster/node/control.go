package node

import (
	"context"
	"iter"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Control is what operators and programs can ask of the cluster, through any member. A wish is a record of the dictionary: it
// survives every leader, and whoever leads carries it out.
//
//	control := n.Control().As("ann", "new disk")
//	w, err := control.Drain(ctx, "m1", time.Minute) // returns when nothing is at m1 any more
//	...
//	err = control.Undrain(ctx, "m1")
type Control struct{ body assembly.Control }

// Control returns the member's way to ask for things, in the member's own name.
func (n *Node) Control() Control { return Control{n.core.Control()} }

// Ask stores a wish and returns it with its number. The leader begins at once; Await tells how it ends. With an error that
// matches admin.ErrNoLeader nothing was asked; with one that matches admin.ErrUncertain it may have been.
func (c Control) Ask(ctx context.Context, w model.Wish) (model.Wish, error) {
	return c.body.Ask(ctx, w)
}

// Wishes are those that hold, and the latest that have ended, the first one first, as this member knows them.
func (c Control) Wishes() []model.Wish { return c.body.Wishes() }

// History is what has moved units lately, and for how long they stood still, the first event first, as this member knows it.
func (c Control) History() []model.Event { return c.body.History() }

// Await returns a wish once it is not open any more: done, or ended with its reason. When ctx ends first it returns the wish as
// it is, with the cause.
func (c Control) Await(ctx context.Context, id uint64) (model.Wish, error) {
	return c.body.Await(ctx, id)
}

// Withdraw takes a wish back. What it has done stays done: a unit that has moved does not move back, and a member that was blocked
// may be chosen again. One that has ended already is left as it is. A Move, Restart or Rebalance may have begun just now: only the leader
// knows, and Await tells. What has begun is finished.
func (c Control) Withdraw(ctx context.Context, id uint64, by string) error {
	return c.body.Withdraw(ctx, id, by)
}

// Switchover orders the standby of a group, or of one of its copies (group/3), to take over from its active, whoever leads, and
// returns when that has begun: the change itself follows, and Status shows it. While the unit or its standby does not run yet it
// waits. When ctx ends first the order is taken back. Its errors are those of package admin; with ErrUncertain the order may stand.
func (n *Node) Switchover(ctx context.Context, group string) error {
	return n.core.Switchover(ctx, group)
}

// As returns the same control in the name of somebody. Each wish that is asked for through it says who asked, and why.
func (c Control) As(by, why string) Control { return Control{c.body.As(by, why)} }

// Do asks for something and returns when it is done. If it ends otherwise the error matches ErrNotDone. When ctx ends first the wish goes
// on: it is returned with its number, for Await and Withdraw.
func (c Control) Do(ctx context.Context, w model.Wish) (model.Wish, error) { return c.body.Do(ctx, w) }

// Drain empties a member and keeps it empty, until Undrain. If units are left there when the time is over, the wish ends with their names
// and the member may have units again. Zero is no deadline.
func (c Control) Drain(ctx context.Context, member string, within time.Duration) (model.Wish, error) {
	return c.body.Drain(ctx, member, within)
}

// Apply makes a specification the cluster's next version, and returns when that is stored. Units move, stop and start by the ordinary rules;
// AwaitVersion waits for them. Nobody may change s any more. If the options do not say who applies it, the control does (see As).
//
//	applied, err := n.Control().As("ann", "a third copy").Apply(ctx, s, admin.ApplyOptions{})
//	...
//	err = n.Control().AwaitVersion(ctx, applied.Version.Number)
//
// Besides the errors of a specification, and those of Ask, it returns admin.ErrOtherVersion, ErrFixed, ErrLosesMajority, ErrStopsActive and ErrNoProgram.
// Then nothing was stored, and the result says what would change as far as that is known. It costs time in the number of all units.
func (c Control) Apply(ctx context.Context, s *spec.Spec, o admin.ApplyOptions) (admin.Applied, error) {
	return c.body.Apply(ctx, s, o)
}

// Versions are the latest version of the specification and the former ones that are kept, the latest first, as this member knows them.
func (c Control) Versions(ctx context.Context) ([]spec.Version, error) { return c.body.Versions(ctx) }

// Version returns one of the Versions with what it says; zero is the latest. To go back to a former one, apply it again. The error may match
// admin.ErrUnknownVersion. Nobody may change the result.
func (c Control) Version(ctx context.Context, number uint64) (spec.Version, *spec.Spec, error) {
	return c.body.Version(ctx, number)
}

// AwaitVersion returns nil once all members in contact run by a version, every unit runs as it says, and nothing is left of what it has no
// more. If its rollout fails, or ctx ends first, the error is an *admin.Unsettled; if a later version comes it matches
// admin.ErrOtherVersion. Each look costs time in the number of all units.
func (c Control) AwaitVersion(ctx context.Context, version uint64) error {
	return c.body.AwaitVersion(ctx, version)
}

// Why says why a unit is where it is and, for every other member, why it is not there. Any member can answer. It waits until it knows
// what the leader knew when it was asked. If that takes a second, or ctx ends first, it answers from what it has: AsOf says how old that
// is. It costs time in the number of units.
func (c Control) Why(ctx context.Context, unit model.Unit) (model.Explanation, error) {
	return c.body.Why(ctx, unit)
}

// Events gives what has happened in the cluster as this member has seen it since its start, and before that what moved units. To follow it,
// it goes on until ctx ends, or the member. The reader may take as long as it likes: it then hears what it has missed.
func (c Control) Events(ctx context.Context, since model.Since) iter.Seq[model.Occurrence] {
	return c.body.Events(ctx, since)
}

// Foresee says what becomes of the cluster if something happens now. It changes nothing, and any member can answer from what it knows. It
// plans as the leader does, for a cluster in which everybody does at once what the leader says. The error matches admin.ErrUnknownMember for a
// member that there is not, and admin.ErrBadRequest for a wish or specification that would be refused. It costs time in the number of all units.
func (c Control) Foresee(ctx context.Context, what admin.Supposition) (admin.Outlook, error) {
	return c.body.Foresee(ctx, what)
}

// OkToStop says what the cluster would lose if a member stopped now: nothing if it may. A majority of the voters, which has the state, must
// remain. Every unit that is active on the member must have another one to go to. And of every unit that has standbys, as many places must run
// elsewhere as its group has under floor, or one. The error matches admin.ErrNoLeader if nobody can tell now, and admin.ErrUnknownMember.
func (c Control) OkToStop(ctx context.Context, member string) (losses []admin.Loss, err error) {
	return c.body.OkToStop(ctx, member)
}
