package node

import (
	"context"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// ErrHeld means that Stop did not stop anything, because the others do not have all of this member's state yet.
var ErrHeld = admin.ErrHeld

type stopOptions struct{ force bool }

// A StopOption changes what Stop does.
type StopOption func(*stopOptions)

// Force makes Stop not wait for the others. If the state is kept in memory and the others do not have all of it yet, the
// dictionary and the epochs are lost.
func Force() StopOption { return func(o *stopOptions) { o.force = true } }

// StopTimeout is a deadline that leaves Stop enough time to wait for others and to stop this member's instances after that.
func (n *Node) StopTimeout() time.Duration { return n.core.StopTimeout() }

// Stopping says whether the member has begun to hand over and to stop its instances.
func (n *Node) Stopping() bool { return n.core.Stopping() }

// Stop hands over what is active here, then stops this member's instances, hands leadership over and leaves. ctx bounds it, or StopTimeout
// if ctx has no deadline; the error says what could not be done in time. A second call waits for the first; with Force it
// also ends the first call's wait for the others.
//
// A member that keeps its state in memory first waits until the others can do without it: in each of its groups a majority of
// the voters that remain must have everything. It waits for as long as ctx leaves time to stop the instances after that. If the
// others have not caught up by then it returns ErrHeld, which wraps a *genleader.HeldError with the reason: nothing has
// stopped, and the member goes on running. A member that is alone in its specification waits for nobody.
//
// If instances have not stopped, because ctx ends or because they exceed their timeouts (agent.ErrNotStopped), the
// member ends without a goodbye, as if it had died: the others do not take its groups over any sooner than that.
func (n *Node) Stop(ctx context.Context, options ...StopOption) error {
	var o stopOptions
	for _, option := range options {
		option(&o)
	}
	return n.core.Stop(ctx, o.force)
}

// Shutdown begins a Stop, and returns when it no longer waits for the others; the member then ends by itself. The admin
// API uses it. ctx bounds the wait. Errors: ErrHeld.
func (n *Node) Shutdown(ctx context.Context, force bool) error { return n.core.Shutdown(ctx, force) }
