package node

import (
	"context"
	"iter"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/global"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/gdict"
)

// Done is closed when the member has ended, in order or not; Err then says why, and is nil after Stop.
func (n *Node) Done() <-chan struct{} { return n.core.Done() }

// Err returns why the member ended by itself: the error wraps ErrFailed, or ErrRemoved after a graceful end. It is nil before Done
// is closed, and after a requested Stop.
func (n *Node) Err() error { return n.core.Err() }

// Dict is the dictionary that all members share. Keys that begin with store.Reserved are the cluster's own: they
// can be read, and a write that could change one fails with a *gdict.RefusedError.
func (n *Node) Dict() *gdict.Dict { return n.core.Dict() }

// Self is this member's process in the cluster's own group, for gdict.OwnedBy with Dict. For other groups use
// Group.Member, which changes when the group is opened again. Call Self when the group has a leader: until then the
// incarnation may change, if this member's clock was behind.
func (n *Node) Self() genleader.Member { return n.core.Self() }

// Lease is this member's lease in the cluster's own group. If you act on a change in Dict, act only while the lease holds
// in the term of that change: see gdict.Event.
func (n *Node) Lease() *lease.Lease { return n.core.Lease() }

// Active returns a target for calls to the active instance of a unit, on whatever member it runs: see package active. The name is
// GROUP or GROUP/COPY. If the unit runs several applications, add one: GROUP/COPY/APPLICATION. The lookup is local. It fails if the
// specification has no such unit or application.
func (n *Node) Active(name string) (*active.Target, error) { return n.core.Active(name) }

// Journal yields the latest 32 steps of each instance on this member, or of the named instances. Write the entries with a
// json.Encoder, and appctrl.Replay can check that a later version takes the same steps. If ctx ends first, Journal yields an error.
func (n *Node) Journal(ctx context.Context, instances ...model.Instance) iter.Seq2[appctrl.Entry, error] {
	return n.core.Journal(ctx, instances...)
}

// Names returns the registry of cluster-wide actor names: see package global. process.WhereIs finds these names too.
func (n *Node) Names() *global.Names { return n.core.Names() }

// Ready returns nil if this member is fully in service. In each of its Raft groups it must have joined, have everything that was
// committed before the call, and vote if it should, and no change of the voters may be under way. Otherwise the error says what is
// missing. With a start_after of 5 s or more, a new process also waits twice that long at most for units whose active is lost.
// In a rolling restart, wait for Ready before you stop the next member. It asks the leaders, and takes at most two seconds.
func (n *Node) Ready(ctx context.Context) error { return n.core.Ready(ctx) }

// Role reports whether this member has a role for a unit (GROUP or GROUP/COPY) at this instant: all applications of the role run
// here, and for the active role their lease still holds. Otherwise the error says what is missing. The check is local and does not
// wait.
func (n *Node) Role(name string, role app.Role) (admin.Held, error) { return n.core.Role(name, role) }

// WatchRoles follows the roles that this member holds, as Role judges them. The watch ends with the member, or when the caller closes it.
func (n *Node) WatchRoles() *roles.Watch { return n.core.WatchRoles() }

// Alive is a liveness check: it returns nil if the member's lease renewal loop responds within one lease. It needs no leader; Ready
// does. Alive also fails if an abandoned application keeps a unit without an active from running here, unless a restart of this member
// could cost a majority.
func (n *Node) Alive(ctx context.Context) error { return n.core.Alive(ctx) }

// Specification returns the cluster's current specification and its version. Until this member has learned of a stored one, it
// returns Config.Spec as version zero. The lookup is local. The result is a copy that you may edit and apply, so each call costs
// time in the number of units.
func (n *Node) Specification() *store.Specification { return deep.Copy(n.core.Specification()) }

// Status returns this member's view of the cluster, without asking other members. If the member is cut off, the view is stale:
// Leader is empty, and AsOf has its age.
func (n *Node) Status() admin.Status { return deep.Copy(n.core.Status()) }

// Joined returns nil once this member has joined the cluster. Until then its dictionary is empty, and the error matches
// admin.ErrNotJoined.
func (n *Node) Joined() error { return n.core.Joined() }
