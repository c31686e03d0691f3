// Package journal is not for users: it fences the journals of actors that use Proto.Actor's persistence.
//
// Go cannot end a goroutine, so an abandoned actor runs on beside its successor. These rules leave each journal one writer:
//
//  1. An actor below a Fence that is closed, or whose lease has ended, panics at its next write, and so cannot acknowledge it.
//  2. A successor starts at once. Under a substitute name, it uses the journal of the name that it stands in for.
//  3. The replay of a journal waits for a write that is in flight on this member. Whoever lets a successor start on another member first
//     closes the Fence, and then waits while it IsWriting.
//
// A write counts itself before it looks at its fences, so either the write sees the closed Fence, or the one who has closed it sees the write.
package journal

import (
	"runtime"
	"sync"
	"sync/atomic"
	"weak"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/lease"
)

// WriteInFlight is the reason of a failed stop that waits while a Fence IsWriting.
const WriteInFlight = "a write to a journal has not returned, and could replace those of a successor"

// A Fence stands for one role of an application, or for one actor with its descendants. The zero value is open.
type Fence struct {
	Instance string       // empty for the Fence of an actor
	Lease    *lease.Lease // nil unless the role is active
	Term     lease.Term

	isClosed   atomic.Bool
	hasWriters atomic.Bool
	writes     atomic.Int32 // the number of writes in flight

	// substitute is the name of an actor that stands in for the name own. Both are set before it starts, or are empty.
	substitute, own string
}

// Close refuses all writes that have not begun.
func (f *Fence) Close() { f.isClosed.Store(true) }

// HasWriters reports whether an actor has begun to replay a journal below the Fence. After Close, no further one can.
func (f *Fence) HasWriters() bool { return f.hasWriters.Load() }

// IsWriting reports whether the Fence is closed, and a write from before that has not returned.
func (f *Fence) IsWriting() bool { return f.isClosed.Load() && f.writes.Load() > 0 }

func (f *Fence) hasLapsed() bool { return f.Lease != nil && !f.Lease.Holds(f.Term) }

// actorFences has a *Fence by the weak.Pointer of a PID. Most actors are neither abandoned nor above a persistent one, and never get an entry.
var actorFences sync.Map

// Of returns the Fence of an actor that has the option Guard. The PID is the very pointer that the actor has as its own, since an earlier or
// a later actor may have the same name.
func Of(pid *actor.PID) *Fence {
	key := weak.Make(pid)
	fence, isKnown := actorFences.LoadOrStore(key, &Fence{})
	if !isKnown {
		runtime.AddCleanup(pid, func(key weak.Pointer[actor.PID]) { actorFences.Delete(key) }, key)
	}
	return fence.(*Fence)
}

// StandIn is an option for an actor that is spawned as substitute, because an abandoned actor has the name own. The Props need Guard too.
func StandIn(substitute, own string) actor.PropsOption {
	return actor.WithOnInit(func(c actor.Context) {
		if c.Self().GetId() == substitute { // the workers of a router have other names, which are new at each start
			fence := Of(c.Self())
			fence.substitute, fence.own = substitute, own
		}
	})
}
