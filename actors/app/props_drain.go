package app

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/internal/departure"
)

const (
	// restWithin is for how long a planned stop waits for a tree to come to rest, before it tells accepted work from other messages.
	restWithin = time.Second
	// ceasedAfter is the time without a new message after which nothing feeds a mailbox any more.
	ceasedAfter = time.Second
	// drainLookEvery is the time between two looks at a backlog.
	drainLookEvery = 10 * time.Millisecond
	// quickLooks is how often a tree is looked at as soon as a message has ended. A tree that stays busy is then looked at every millisecond.
	quickLooks = 8
)

// Drain implements departure.Tree. Most trees come to rest at once. In any other, a backlog follows the accepted work.
func (g *mailGuard) Drain(ctx context.Context) {
	hasFailed := func() bool { return g.role().departure.Phase() == departure.Closed && ctx.Err() == nil }
	defer func() {
		top := g.endedTop.Load() // the panic of a behaviour shows only as its end
		hasLostTop := g.failure() != nil || (top != nil && takesCallsItself(top.ctx.Actor()))
		g.isCutShort.Store(hasLostTop || hasFailed() || g.isCutOff())
	}()
	if hasFailed() || g.tree.awaitRest(ctx) {
		return
	}
	b := newBacklog(g)
	defer b.close()
	for fed := g.tree.living(); len(fed) > 0; fed = b.further(ctx) {
		b.accept(fed)
		if !happens(ctx, func() bool { return hasFailed() || b.isFinished() }) || hasFailed() {
			return
		}
	}
}

// awaitRest reports whether the tree has come to rest within restWithin.
func (t *tree) awaitRest(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, restWithin)
	defer cancel()
	for looks, stirred := 1, t.stirred; ctx.Err() == nil; looks++ {
		if t.isAtRest(ctx) {
			return true
		}
		if looks == quickLooks {
			stirred = nil
		}
		select {
		case <-stirred:
		case <-time.After(time.Millisecond):
		}
	}
	return false
}

// isAtRest reports whether the actors have finished what they have passed on to each other. That is so if each is found between two messages
// with an empty mailbox, and none has finished a message meanwhile.
func (t *tree) isAtRest(ctx context.Context) bool {
	t.isQuiet.Store(true)
	actors := t.living()
	backlogs := make(chan int, len(actors))
	for _, a := range actors {
		a.busySince() // so that a hang counts from here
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

// happens reports whether a condition has come true before ctx has ended.
func happens(ctx context.Context, isTrue func() bool) bool {
	for !isTrue() {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(drainLookEvery):
		}
	}
	return true
}

// Lost implements departure.Tree.
func (g *mailGuard) Lost() (messages int) {
	ticks := 0
	if b := g.tree.backlog.Load(); b != nil {
		messages, ticks = b.lost(), b.skippedTicks()
	}
	if g.isCutShort.Load() {
		if top := g.endedTop.Load(); top != nil {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			top.awaitMailbox(ctx)
		}
		messages = max(messages, int(g.dropped.Load()+g.droppedAtTop.Load())-ticks)
	}
	return messages
}

// countDropped notes messages that an actor has ended too early for, if it is a descendant in a tree that is on its way out.
func (a *treeActor) countDropped(messages int) {
	if messages > 0 && !a.isFront() && a.guard.isOnItsWayOut() {
		a.guard.dropped.Add(int64(messages))
	}
}

// warnOfDropped logs the messages that the end of a tree has made dead letters.
func (g *mailGuard) warnOfDropped(log *slog.Logger) {
	if dropped := g.dropped.Load(); dropped > 0 {
		log.Warn("the stop has made dead letters of messages that waited for actors", slog.String("actor", g.top.Load().GetId()), slog.Int64("items", dropped))
	}
	if late := g.late.Swap(0); late > 0 {
		log.Warn("messages came after the role had ended", slog.String("actor", g.top.Load().GetId()), slog.Uint64("items", late))
	}
}

// Blocker implements departure.Tree.
func (g *mailGuard) Blocker() (who, stack string) {
	who, blocked := g.blockerOf(g.tree.busy())
	return who, blocked.stack()
}

// blockerOf returns the zero stall if no actor is in a message.
func (g *mailGuard) blockerOf(busy []stall) (who string, _ stall) {
	if len(busy) > 0 {
		longest := slices.MinFunc(busy, func(a, b stall) int { return a.since.Compare(*b.since) })
		return "actor " + longest.actor.pid.GetId(), longest
	}
	if left := g.tree.living(); len(left) > 0 {
		return "actor " + left[len(left)-1].pid.GetId(), stall{}
	}
	return "a function of Go", stall{}
}
