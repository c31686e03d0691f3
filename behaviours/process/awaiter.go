package process

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
)

// An Awaiter takes the answer to a call that its owner has put into an actor's mailbox itself. Its methods may be called from any
// goroutine, and must not block.
type Awaiter interface {
	// Awaits reports whether the call is still open.
	Awaits() bool
	// Answered takes an answer, and reports whether it was the first.
	Answered(value any, err error) bool
}

// A Return is the way from a From to an Awaiter. It is meant to be a field of the Awaiter, so that a call allocates nothing. It serves
// one call.
type Return struct {
	to    Awaiter
	plane *plane
	seen  atomic.Bool // a handler has got the request
}

var _ caller = (*Return)(nil)

// Open returns the From of a new call within system, whose answer goes to an Awaiter.
func (r *Return) Open(system *actor.ActorSystem, to Awaiter) From {
	r.to, r.plane = to, planeOf(system)
	return From{r, r.plane.seq.Add(1)}
}

func (r *Return) incarnation() uint64 { return r.plane.incarnation }
func (r *Return) waits(uint64) bool   { return r.to.Awaits() }

func (r *Return) deliver(_ uint64, out outcome) bool {
	if out.refused && r.seen.Load() {
		out.err = ErrForwarded
	}
	return r.to.Answered(out.value, out.err)
}

// ExitReason returns why an actor made with Props is ending or has ended. It is nil while the actor handles messages, and for a plain
// actor. Call it only in the actor's turn or between two turns.
func ExitReason(a actor.Actor) error {
	if ours, is := a.(alive); is {
		return ours.lifeOf().reason
	}
	return nil
}

// HostOf returns the Machine.Host of an actor made with Props that has begun to start, and otherwise nil. Call it only in the actor's
// turn or between two turns.
func HostOf(a actor.Actor) any {
	if ours, is := a.(interface{ host() any }); is {
		return ours.host()
	}
	return nil
}

func (i *interpreter[S, E, F]) host() any { return i.machine.Host }
