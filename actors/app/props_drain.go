package app

import (
	"context"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/process"
)

// A flushMark is closed when an actor has come to it in its mailbox. The actor does not see it.
type flushMark chan struct{}

// IgnoreDeadLetterLogging keeps protoactor quiet if the actor has just ended.
func (flushMark) IgnoreDeadLetterLogging() {}

// Flush implements departure.Tree.
func (g *mailGuard) Flush(ctx context.Context) {
	for _, a := range g.fronts() {
		a.flush(ctx)
	}
}

// flushCallee lets a callee that is still in a message refuse its backlog, which its parent's Stop would overtake and drop.
func (g *mailGuard) flushCallee(ctx context.Context) {
	for _, a := range g.fronts() {
		if !a.isTop && a.isUnflushed.Load() {
			a.flush(ctx)
		}
	}
}

func (a *treeActor) flush(ctx context.Context) {
	mark := make(flushMark)
	a.isUnflushed.Store(true)
	go a.proc.SendUserMessage(a.pid, mark) // a full mailbox may block
	for ctx.Err() == nil && a.stoppingAt.Load() == nil {
		select {
		case <-mark:
			return
		case <-ctx.Done():
		case <-time.After(lookEvery):
		}
	}
}

// holdsOff keeps new work from the front during a planned stop, and reports whether it has done so. Other messages still arrive while the
// role is held, because the work under way may need them.
func (g *mailGuard) holdsOff(who *actor.PID, envelope *actor.MessageEnvelope) bool {
	role := g.role()
	g.stamps.Lock()
	stamp, isClosed := departure.TakeStamp(envelope), role.departure.IsClosed()
	isReturned := isClosed && stamp.Return(role.System(), role.Instance(), role.Epoch(), envelope)
	if isReturned {
		envelope.SetHeader(sentBackHeader, "yes")
	}
	isReturned = isClosed && envelope.GetHeader(sentBackHeader) != ""
	g.stamps.Unlock()
	switch call, isCall := envelope.Message.(*process.Request); {
	case !isCall || !isClosed:
		return isReturned
	case isReturned:
		role.departure.Forget(call.From)
	default:
		call.Refuse(who)
	}
	return true
}

// sentBackHeader tells the other workers of a broadcast pool, which share an envelope, that its message has gone back to its router.
const sentBackHeader = "gendac-sent-back"

// Blocker implements departure.Tree.
func (g *mailGuard) Blocker() (who, stack string) { return g.blockerOf(g.tree.busy()) }

func (g *mailGuard) blockerOf(busy []stall) (who, stack string) {
	if len(busy) > 0 {
		longest := slices.MinFunc(busy, func(a, b stall) int { return a.since.Compare(*b.since) }).actor
		return "actor " + longest.pid.GetId(), stackOf(longest)
	}
	if left := g.tree.living(); len(left) > 0 {
		return "actor " + left[len(left)-1].pid.GetId(), ""
	}
	return "a function of Go", ""
}
