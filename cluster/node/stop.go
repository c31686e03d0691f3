package node

import (
	"context"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// ErrHeld means that Stop has stopped nothing, because the other members do not have all of this member's state yet.
var ErrHeld = admin.ErrHeld

type stopOptions struct{ force bool }

// A StopOption changes what Stop does.
type StopOption func(*stopOptions)

// Force makes Stop not wait for the others. If the state is kept in memory and the others do not have all of it yet, the
// dictionary and the epochs are lost.
func Force() StopOption { return func(o *stopOptions) { o.force = true } }

// StopTimeout returns how long Stop may need: for its wait for the other members, and then for this member's instances.
func (n *Node) StopTimeout() time.Duration { return n.core.StopTimeout() }

// Stopping says whether the member has begun to hand over and to stop its instances.
func (n *Node) Stopping() bool { return n.core.Stopping() }

// Stop ends the member gracefully: it hands over its active units, stops its instances, passes leadership on and leaves. It is
// bounded by ctx, or by StopTimeout if ctx has no deadline, and the error says what did not finish. A second call waits for the
// first; with Force it also ends the wait described below.
//
// A member with InMemory first waits until, in each of its Raft groups, a majority of the remaining voters has all state. It leaves
// enough of ctx to stop its instances afterwards. If the others have not caught up by then, Stop returns ErrHeld, which wraps a
// *genleader.HeldError with the reason, and the member keeps running. The only member of a specification does not wait.
//
// The error also names each instance whose stop has lost accepted messages or its handover. The member has ended all the same.
//
// If instances do not stop before ctx ends, or exceed their timeouts (agent.ErrNotStopped), the member ends without a goodbye. The
// others then treat it as dead, and take over its units no sooner than after a crash.
func (n *Node) Stop(ctx context.Context, options ...StopOption) error {
	var o stopOptions
	for _, option := range options {
		option(&o)
	}
	return n.core.Stop(ctx, o.force)
}

// Shutdown begins a Stop for the admin API. It returns once the wait for the other members is over; the member then ends in the
// background. ctx bounds that wait, and the error may be ErrHeld.
func (n *Node) Shutdown(ctx context.Context, force bool) error { return n.core.Shutdown(ctx, force) }
