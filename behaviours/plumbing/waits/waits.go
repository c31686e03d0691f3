// Package waits is not for users. It derives the defaults that have to outlast a failover from the cluster's timing, and keeps them for the
// actor system of each member.
//
// The defaults have this order, each with a margin:
//
//	a failover  <  a call without a deadline  <  a start or a message that hangs
//
// So a call outlasts the loss of a machine, and the handler that makes the call is not restarted for the wait.
package waits

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

const (
	// LeastCall and LeastHang are the defaults of a short timing, and of an actor system that is no member.
	LeastCall = 5 * time.Second
	LeastHang = LeastCall + handlerMargin

	successorMargin = 2 * time.Second // for the successor to start and to answer
	startMargin     = 5 * time.Second // a start has this long for its work besides a call
	handlerMargin   = 7 * time.Second // for the work of a handler besides its call
)

// Defaults are the waits of one timing.
type Defaults struct {
	// Failover is the longest time until a successor starts: a machine goes silent, and has had the leader too.
	Failover time.Duration
	// Call is how long a call, a write or a read waits if its context has no deadline.
	Call time.Duration
	// Start is how long Go code may take to start if the user has set no limit.
	Start time.Duration
	// Hang is how long one message may take if the user has set no limit.
	Hang time.Duration
}

// For returns the defaults of a timing.
func For(election, startAfter time.Duration) Defaults {
	failover := startAfter + 2*election
	call := max(LeastCall, (failover + successorMargin + time.Second - 1).Truncate(time.Second))
	return Defaults{Failover: failover, Call: call, Start: call + startMargin, Hang: call + handlerMargin}
}

// Within returns the defaults beside a limit that the user has set for a start or a message. A call gives up before that limit, even if it
// then does not outlast a failover.
func (d Defaults) Within(limit time.Duration) Defaults {
	d.Call = max(LeastCall, min(d.Call, limit-handlerMargin))
	return d
}

// current holds the Defaults of one actor system.
type current struct{ atomic.Pointer[Defaults] }

var currentID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*current) ExtensionID() extensions.ExtensionID { return currentID }

func currentOf(system *actor.ActorSystem) *current {
	return hostapi.ExtensionOf(system, currentID, func(*actor.ActorSystem) *current { return new(current) })
}

// Set replaces the defaults of an actor system. Waits that have begun keep their deadlines.
func Set(system *actor.ActorSystem, d Defaults) { currentOf(system).Store(&d) }

// Of returns the defaults of an actor system, which may be nil.
func Of(system *actor.ActorSystem) Defaults {
	if system != nil {
		if d := currentOf(system).Load(); d != nil {
			return *d
		}
	}
	return For(0, 0)
}

// Bound gives a context without a deadline that of a call.
func Bound(ctx context.Context, system *actor.ActorSystem) (context.Context, context.CancelFunc) {
	if _, has := ctx.Deadline(); has {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, Of(system).Call)
}
