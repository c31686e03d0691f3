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
	"github.com/gendac/gendac/cluster/internal/deep"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/store"
	"github.com/gendac/gendac/gdict"
)

// Done is closed when the member has ended, in order or not; Err then says why, and is nil after Stop.
func (n *Node) Done() <-chan struct{} { return n.core.Done() }

// Err is why the member ended by itself: it wraps ErrFailed, or ErrRemoved after an orderly end. It is nil before Done and after a Stop
// that somebody here has asked for.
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

// Active returns the way to the active instance of a unit, on whatever member it is: see package active. The name is that of the unit, GROUP
// or GROUP/COPY. If the unit runs several applications, the name of one follows: GROUP/COPY/APPLICATION. Where the instance is, this member
// knows by itself, so no message is sent to find it. The error says that there is no such unit or application now.
func (n *Node) Active(name string) (*active.Target, error) { return n.core.Active(name) }

// Journal yields what this member's instances were told lately and what they did about it: of all instances, or of those that are
// named, one after the other, and at most 32 entries of each. Written with a json.Encoder, each entry is one line, and
// appctrl.Replay finds out from these whether the same steps are taken again. It ends when ctx does, with an error.
func (n *Node) Journal(ctx context.Context, instances ...model.Instance) iter.Seq2[appctrl.Entry, error] {
	return n.core.Journal(ctx, instances...)
}

// Names are names of actors that hold on all members: see package global. process.WhereIs finds them, too.
func (n *Node) Names() *global.Names { return n.core.Names() }

// Ready returns nil if this member does its part. In each of its groups it has joined, it has everything that was
// committed when this was called, it votes if it should, and no change of the voters is under way. Otherwise the error
// says what is missing. A rolling restart waits for it before it stops the next member. Ready asks the leaders, and takes
// at most two seconds.
func (n *Node) Ready(ctx context.Context) error { return n.core.Ready(ctx) }

// Role says whether this member has a role for a unit (GROUP or GROUP/COPY) at this instant: every application of that role runs
// here, and for the active role the lease under which they were activated is held. Else the error says what is missing. It asks
// nobody and waits for nothing.
func (n *Node) Role(name string, role app.Role) (admin.Held, error) { return n.core.Role(name, role) }

// WatchRoles follows the roles that this member holds, as Role judges them. The watch ends with the member, or when the caller closes it.
func (n *Node) WatchRoles() *roles.Watch { return n.core.WatchRoles() }

// Alive returns nil if this member's own turn comes within the lease. It does not say that there is a leader: see Ready.
func (n *Node) Alive(ctx context.Context) error { return n.core.Alive(ctx) }

// Specification is what the cluster runs by, with its version. As long as this member knows of none in the dictionary it is what the
// member was started with, as version zero. It asks no other member, and is safe for concurrent use. The result is a copy that the caller
// may edit and apply, so each call costs time in the number of units.
func (n *Node) Specification() *store.Specification { return deep.Copy(n.core.Specification()) }

// Status is what this member knows now. It asks no other member. On a member that is cut off, the status of the others is
// therefore old: Leader is empty, and AsOf says how old the rest is.
func (n *Node) Status() admin.Status { return deep.Copy(n.core.Status()) }

// Joined returns nil once this member is in the cluster: its dictionary is the cluster's then, however old. Before that it
// is empty and says nothing, and the error matches admin.ErrNotJoined.
func (n *Node) Joined() error { return n.core.Joined() }
