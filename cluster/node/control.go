package node

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Control operates the cluster, through any member. Its requests are called wishes. They are stored in the dictionary, so they
// survive a change of leader.
//
//	control := n.Control().As("ann", "new disk")
//	w, err := control.Drain(ctx, "m1", time.Minute) // returns when nothing is at m1 any more
//	...
//	err = control.Undrain(ctx, "m1")
type Control struct {
	body assembly.Control
	node *Node
}

// Control returns the interface for operating the cluster. Its wishes carry this member's name; see Control.As.
func (n *Node) Control() Control { return Control{n.core.Control(), n} }

// Ask stores a wish and returns it with its ID. The leader starts on it at once; Await reports the outcome. If the error matches
// admin.ErrNoLeader, the wish was not stored. If it matches admin.ErrUncertain, it may have been. With Wish.Expect it may match
// admin.ErrChanged.
func (c Control) Ask(ctx context.Context, w model.Wish) (model.Wish, error) {
	return c.body.Ask(ctx, w)
}

// Wishes returns the wishes in force and the latest ended ones, oldest first, from this member's local copy.
func (c Control) Wishes() []model.Wish { return c.body.Wishes() }

// History returns the recent moves of units with their outages, oldest first, from this member's local copy.
func (c Control) History() []model.Event { return deep.Copy(c.body.History()) }

// Await waits until a wish is done or has ended otherwise, and returns it. If ctx ends first, it returns the open wish and the cause.
func (c Control) Await(ctx context.Context, id uint64) (model.Wish, error) {
	return c.body.Await(ctx, id)
}

// Withdraw cancels a wish without undoing its effects: a unit that has moved stays, and a blocked member becomes eligible again. It does
// nothing to a wish that has ended. A Move, Restart or Rebalance that has already begun is finished; Await reports whether it was.
// For a Maintain, it waits as Unmaintain does.
func (c Control) Withdraw(ctx context.Context, id uint64, by string) error {
	return c.body.Withdraw(ctx, id, by)
}

// Switchover makes the standby of a group, or of one of its copies (group/3), take over. It returns when the switchover has begun;
// Status shows its progress. It waits while the unit or its standby is still starting, and withdraws the request if ctx ends first.
// Its errors are those of package admin. After ErrUncertain the request may still be carried out.
func (n *Node) Switchover(ctx context.Context, group string) error {
	return n.core.Switchover(ctx, group)
}

// As returns a Control whose wishes record who asked, and why.
func (c Control) As(by, why string) Control { return Control{c.body.As(by, why), c.node} }

// Do stores a wish and waits until it is done. If it ends otherwise, the error matches ErrNotDone. If ctx ends first, the wish stays in
// force, and Do returns it for Await or Withdraw.
func (c Control) Do(ctx context.Context, w model.Wish) (model.Wish, error) { return c.body.Do(ctx, w) }

// Drain moves all units off a member and keeps it empty until Undrain. If units remain after the given time, the wish ends with their names
// and the member may take units again. Zero means no deadline.
func (c Control) Drain(ctx context.Context, member string, within time.Duration) (model.Wish, error) {
	return c.body.Drain(ctx, member, within)
}

// Apply makes a specification the cluster's next version, and returns when that is stored. AwaitVersion waits for the rollout. It
// fills the defaults into s, and keeps no reference to it. The options' By and Why default to those of As.
//
//	applied, err := n.Control().As("ann", "a third copy").Apply(ctx, s, admin.ApplyOptions{})
//	...
//	err = n.Control().AwaitVersion(ctx, applied.Version.Number)
//
// Besides the errors of a specification, and those of Ask, it returns admin.ErrOtherVersion, ErrFixed, ErrLosesMajority,
// ErrStopsActive and ErrNoProgram. Then nothing was stored, and the result says what would change as far as that is known. It costs
// time in the number of all units.
func (c Control) Apply(ctx context.Context, s *spec.Spec, o admin.ApplyOptions) (admin.Applied, error) {
	return c.body.Apply(ctx, s, o)
}

// Versions lists the stored versions of the specification, newest first.
func (c Control) Versions(ctx context.Context) ([]spec.Version, error) { return c.body.Versions(ctx) }

// Version returns a stored version of the specification; zero is the latest. The result is a copy: edit it and pass it to Apply to
// change the cluster, or apply it unchanged to roll back. The error may match admin.ErrUnknownVersion.
func (c Control) Version(ctx context.Context, number uint64) (spec.Version, *spec.Spec, error) {
	version, s, err := c.body.Version(ctx, number)
	return version, deep.Copy(s), err
}

// AwaitVersion waits until a version is rolled out: all members in contact have it, every unit runs as specified, removed units
// have stopped, and no Raft group on this member needs the vote of a removed member that is up. Retired groups, and groups with
// candidates of their own, do not count. If the rollout fails, or ctx ends first, the error is an *admin.Unsettled. If a later version is
// applied, it matches admin.ErrOtherVersion. Each poll costs time in the number of units.
func (c Control) AwaitVersion(ctx context.Context, version uint64) error {
	return c.body.AwaitVersion(ctx, version)
}

// Why explains why a unit is on its member, and why it is on no other. Any member can answer. It first catches up with the leader; if that
// takes a second, or ctx ends, it answers from its local copy, whose age is in AsOf. It costs time in the number of units.
func (c Control) Why(ctx context.Context, unit model.Unit) (model.Explanation, error) {
	return c.body.Why(ctx, unit)
}

// Events yields the cluster's events since this member started, preceded by earlier moves of units. With Since.Follow it continues until
// ctx or the member ends. A slow reader is told what it has missed.
func (c Control) Events(ctx context.Context, since model.Since) iter.Seq[model.Occurrence] {
	return func(yield func(model.Occurrence) bool) {
		for o := range c.body.Events(ctx, since) {
			if !yield(deep.Copy(o)) {
				return
			}
		}
	}
}

// Foresee predicts what the cluster would do if something happened now. It changes nothing, and any member can answer. It plans as the
// leader does, and assumes that every order is carried out at once. The error matches admin.ErrUnknownMember for an unknown member, and
// admin.ErrBadRequest for a malformed wish or specification; Outlook.Refused has other refusals. It costs time in the number of all units.
func (c Control) Foresee(ctx context.Context, what admin.Supposition) (admin.Outlook, error) {
	return c.body.Foresee(ctx, what)
}

// OkToStop returns what the cluster would lose if a member stopped now. The result is empty if the stop is safe: an up-to-date
// majority of the voters remains, each active unit of the member has another member to go to, and each unit with standbys keeps its
// floor of places (one by default) on other members. The error matches admin.ErrNoLeader if that cannot be judged now, or
// admin.ErrUnknownMember.
func (c Control) OkToStop(ctx context.Context, member string) (losses []admin.Loss, err error) {
	if losses, err = c.body.OkToStop(ctx, member); err != nil {
		return nil, err
	}
	return slices.Concat(losses, c.node.restartLosses(ctx, member), trustLosses(ctx, c.node, member)), nil
}
