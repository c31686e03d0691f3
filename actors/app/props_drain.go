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

// quickLooks is how often Flush looks at a tree as soon as a message has ended. A tree that stays busy is then looked at every millisecond.
const quickLooks = 8

// Flush implements departure.Tree.
func (g *mailGuard) Flush(ctx context.Context) {
	for _, a := range g.fronts() {
		a.flush(ctx)
	}
	g.flushed.Store(g.tree.backlog())
	for looks, stirred := 1, g.tree.stirred; !g.tree.isAtRest(ctx) && ctx.Err() == nil; looks++ {
		if looks == quickLooks {
			stirred = nil
		}
		select {
		case <-stirred:
		case <-time.After(time.Millisecond):
		}
	}
	g.isCutShort.Store(g.failure() != nil || g.isCutOff())
}

// isAtRest reports whether the actors have finished what they have passed on to each other. That is so if each is found between two messages
// with an empty mailbox, and none has finished a message meanwhile.
func (t *tree) isAtRest(ctx context.Context) bool {
	t.isQuiet.Store(true)
	actors := t.living()
	backlogs := make(chan int, len(actors))
	for _, a := range actors {
		a.proc.SendSystemMessage(a.pid, probe(func() { backlogs <- a.backlog() }))
	}
	waiting := 0
	for range actors {
		select {
		case n := <-backlogs:
			waiting += max(n, 0) // a mailbox counts a message after it has queued it
		case <-ctx.Done():
			return false
		}
	}
	return waiting == 0 && t.isQuiet.Load()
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
	return g.screen(who, envelope, departure.Stamp{}, false)
}

// screen is holdsOff for a message whose stamp is either the given one or in its header. It takes the stamp off. A future that meets a jam is
// held off too, if it has come through a router.
func (g *mailGuard) screen(who *actor.PID, envelope *actor.MessageEnvelope, stamp departure.Stamp, isJammed bool) (isHeldOff bool) {
	role := g.role()
	g.stamps.Lock()
	if stamp.Number == 0 {
		stamp = departure.TakeStamp(envelope)
	}
	isClosed := role.departure.IsClosed()
	if stamp.Number != 0 && (isClosed || isJammed) {
		if isClosed {
			stamp.Return(role.System(), role.Instance(), role.Epoch(), envelope)
		} else {
			g.jam.shed(func() { refuse(g.tree.system, who, envelope) })
		}
		envelope.Header = map[string]string{heldOffHeader: "yes"} // the sender may use its own map again
	}
	isHeldOff = envelope.GetHeader(heldOffHeader) != ""
	g.stamps.Unlock()
	switch call, isCall := envelope.Message.(*process.Request); {
	case isHeldOff && isCall:
		role.departure.Forget(call.From)
	case isClosed && isCall:
		call.Refuse(who)
		return true
	}
	return isHeldOff
}

// heldOffHeader tells the other workers of a broadcast pool, which share an envelope, that its message has been sent back or refused.
const heldOffHeader = "gendac-held-off"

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
