package app

import (
	"context"
	"maps"
	"reflect"
	"sync"
	"time"
)

// What user code has passed on cannot go back to a router, so a planned stop finishes it with the role still held:
//
//  1. Accepted is what the actors handle or have in their mailboxes when the backlog begins.
//  2. So is all that the handler of an accepted message sends within the tree, unless that goes round in a circle, as the polls of a poller
//     do. With Actor.FinishBacklog a circle counts too, and so it does while more messages are in it than a poller has.
//  3. Any other message is a stray. Timers, goroutines and other applications send those for as long as the role lasts.
//  4. If the strays of an actor cease, they may have come from the goroutines of a handler. They are accepted, once for each actor.
//  5. A stray that comes again and again, or has nothing but a time, is a tick. While ticks come at least as fast as the actor handles
//     messages, they keep its mailbox filled. Those among the accepted messages are then skipped, and are no loss.
//  6. When the backlog is closed, the accepted messages that are left become dead letters, and count as lost.

// A backlog follows the accepted work of a tree that has not come to rest in a planned stop.
type backlog struct {
	guard  *mailGuard
	limits stopLimits

	mu       sync.Mutex
	queues   map[uintptr]*queue // by the address of the actor, as a stack shows it
	owing    map[*queue]bool    // the queues that have accepted work
	isClosed bool
	dropped  int // accepted messages that no handler has got
}

// A queue is what a backlog knows of one actor. Positions count the messages of its mailbox from the beginning of the backlog.
type queue struct {
	actor    *treeActor
	taken    int // messages that the actor has begun
	finished int // messages that it has finished
	arrived  int // messages that have come since the beginning

	acceptedTo int                    // all messages before this position are accepted
	dueTo      int                    // no message from this position on is accepted
	feeds      map[reflect.Type]*feed // by the type of the messages that have come
	posting    int                    // accepted messages that are on their way into the mailbox
	generation int                    // rises with each accepted message, so that an earlier probe settles nothing
	isProbed   bool                   // a probe is on its way
	turn       *step                  // the accepted message that the actor handles; nil if there is none
	isInherent bool                   // the actor is still in the message that it handled at the beginning
	hasStrays  bool                   // a stray has come
	circled    int                    // the strays that handlers of accepted messages have sent, since the actor's messages were last accepted
	ticks      int                    // the strays that are ticks
	skipped    int                    // the ticks that were skipped
	isPoller   bool                   // the latest stray is one with which the actor keeps itself busy
	hadStrays  bool                   // the actor's strays have been accepted
}

func newBacklog(g *mailGuard) *backlog {
	b := &backlog{guard: g, limits: g.stopLimits(), queues: map[uintptr]*queue{}, owing: map[*queue]bool{}}
	g.tree.backlog.Store(b)
	return b
}

// lock takes mu. If the role has ended, it closes the backlog first: a handler can see that end before Drain does, and what its actor then
// drops must count.
func (b *backlog) lock() {
	b.mu.Lock()
	if !b.isClosed && (b.guard.role().Err() != nil || b.guard.isCutOff()) {
		b.closeLocked()
	}
}

// queueOf is called with mu held.
func (b *backlog) queueOf(a *treeActor) *queue {
	address := reflect.ValueOf(a).Pointer()
	if b.queues[address] == nil {
		b.queues[address] = &queue{actor: a}
	}
	return b.queues[address]
}

// accept makes accepted work of all that some actors handle or have waiting.
func (b *backlog) accept(actors []*treeActor) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, a := range actors {
		q := b.queueOf(a)
		q.isInherent = q.taken == q.finished
		q.acceptedTo = q.taken + max(a.backlog(), 0)
		q.dueTo, q.circled = q.acceptedTo, 0
		if q.turn == nil {
			q.turn = &step{actor: a}
		}
		b.owe(q)
	}
}

func (b *backlog) owe(q *queue) {
	q.generation++
	if !q.actor.ended.Load() {
		b.owing[q] = true
		q.actor.isOwing.Store(true)
	}
}

func (b *backlog) acquit(q *queue) {
	delete(b.owing, q)
	q.actor.isOwing.Store(false)
}

// waiting returns how many accepted messages may still be in the mailbox.
func (q *queue) waiting() int { return max(0, min(q.dueTo-q.taken, q.actor.backlog())) }

// beginTurn is called in the actor's turn, before a message of its mailbox or a system message.
func (b *backlog) beginTurn(a *treeActor, msg any, isSystem bool) {
	b.lock()
	defer b.mu.Unlock()
	q, kind := b.queueOf(a), kindOf(msg)
	if q.isInherent && !isSystem { // no probe has come first, so the mailbox may have given the message out before accept has counted
		q.acceptedTo++
		q.dueTo++
	}
	q.turn, q.isInherent = nil, false
	isDue := q.posting > 0 || q.taken < q.dueTo || isSystem
	switch f := q.feeds[kind]; {
	case !b.owing[q]:
	case isDue && f != nil && f.step != nil:
		q.turn = f.step
	case !isSystem && q.taken < q.acceptedTo:
		q.turn = &step{actor: a, kind: kind}
	case !isDue:
		b.acquit(q)
	}
	if !isSystem {
		q.taken++
	}
}

// endTurn follows beginTurn.
func (b *backlog) endTurn(a *treeActor) {
	b.lock()
	defer b.mu.Unlock()
	q := b.queueOf(a)
	q.turn, q.finished = nil, q.taken
}

// skips reports whether the message that an actor has just taken is kept from its handler, because it is a surplus tick, or is too late.
func (b *backlog) skips(a *treeActor, msg any) bool {
	b.lock()
	defer b.mu.Unlock()
	q := b.queueOf(a)
	switch {
	case q.turn == nil:
		return false
	case q.taken <= q.acceptedTo && q.isSurplusTick(bodyOf(msg)):
		q.skipped++
		b.guard.dropped.Add(1)
		return true
	case b.isClosed:
		b.dropped++
	}
	return b.isClosed
}

// settle runs as a probe, and so between two messages.
func (b *backlog) settle(q *queue, generation int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	q.isProbed, q.isInherent, q.turn = false, false, nil
	if q.generation == generation && q.posting == 0 && q.waiting() == 0 {
		b.acquit(q)
	}
}

// isFinished reports whether no accepted work is left that is worth the wait. It probes the actors that seem to have some.
func (b *backlog) isFinished() bool { return !b.hasOwing(b.waitsFor) }

// isDiscarded reports whether a closed backlog has no message left in a mailbox.
func (b *backlog) isDiscarded() bool {
	return !b.hasOwing(func(q *queue) bool { return b.left(q) > 0 })
}

func (b *backlog) hasOwing(such func(*queue) bool) (has bool) {
	probes := map[*treeActor]probe{}
	b.mu.Lock()
	for q := range b.owing {
		has = has || such(q)
		if generation := q.generation; !q.isProbed {
			q.isProbed = true
			probes[q.actor] = func() { b.settle(q, generation) }
		}
	}
	b.mu.Unlock()
	for a, p := range probes { // without the lock, since a dispatcher may run them at once
		a.proc.SendSystemMessage(a.pid, p)
	}
	return has
}

// waitsFor reports whether an actor keeps the role. One that hangs does not. Nor does one whose only work is a message that may last for
// as long as the role: it has run for the whole drain timeout already, or the actor has never been idle since the start.
func (b *backlog) waitsFor(q *queue) bool {
	a := q.actor
	began := time.Now().Add(-a.turnAge())
	isEndless := a.isRestless.Load() || time.Since(began) >= b.guard.role().departure.DrainTimeout
	switch {
	case q.turn == nil && q.taken > q.finished: // the actor handles a stray
		return q.posting > 0 || q.waiting() > 0
	case q.turn == nil || !q.isProbed || a.givesWay.Load():
		return true
	case b.guard.hangs(stall{a, &began}, b.limits):
		return false
	}
	return b.guard.declared.FinishBacklog || !q.isInherent || !isEndless || q.waiting() > 0
}

// mostPolls is how many messages a poller may keep in a circle. More are the steps of jobs.
const mostPolls = 3

// further returns the actors whose strays may be work after all.
func (b *backlog) further(ctx context.Context) (actors []*treeActor) {
	b.mu.Lock()
	for _, q := range b.queues {
		switch {
		case q.circled == 0 || !q.isBusy():
		case q.circled > mostPolls && q.ticks < q.circled-1:
			actors = append(actors, q.actor)
		case !q.isPoller && !q.hadStrays:
			q.hadStrays = true
			actors = append(actors, q.actor)
		}
	}
	b.mu.Unlock()
	if len(actors) > 0 {
		return actors
	}
	return b.ceased(ctx)
}

// ceased returns the actors whose strays have ceased, and that are still busy with them.
func (b *backlog) ceased(ctx context.Context) (actors []*treeActor) {
	arrived := map[*queue]int{}
	b.mu.Lock()
	for _, q := range b.queues {
		if q.hasStrays && !q.isPoller && !q.hadStrays {
			arrived[q] = q.arrived
		}
	}
	b.mu.Unlock()
	watch, cancel := context.WithTimeout(ctx, ceasedAfter)
	defer cancel()
	happens(watch, func() bool {
		b.mu.Lock()
		defer b.mu.Unlock()
		maps.DeleteFunc(arrived, func(q *queue, before int) bool { return q.arrived > before || !q.isBusy() })
		return len(arrived) == 0
	})
	b.mu.Lock()
	defer b.mu.Unlock()
	for q := range arrived {
		q.hadStrays = true
		actors = append(actors, q.actor)
	}
	return actors
}

func (q *queue) isBusy() bool { return q.taken > q.finished || q.actor.backlog() > 0 }

// close ends the wait.
func (b *backlog) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.isClosed {
		b.closeLocked()
	}
}

func (b *backlog) closeLocked() {
	b.isClosed = true
	for q := range b.owing {
		mayBePoll := q.isInherent && !b.guard.declared.FinishBacklog
		if q.turn != nil && !mayBePoll && b.left(q) == 0 {
			b.dropped++ // the message under way
		}
	}
}

// left returns how many accepted messages an actor has not come to. Those that the door has sent back are still in a front's mailbox.
func (b *backlog) left(q *queue) int {
	if q.actor.isFront() {
		return max(0, q.waiting()-b.guard.role().departure.SentBack())
	}
	return q.waiting()
}

// actorEnded counts what an actor leaves, unless its end is none of the tree's.
func (b *backlog) actorEnded(a *treeActor) {
	b.lock()
	defer b.mu.Unlock()
	q := b.queueOf(a)
	if b.owing[q] && b.isClosed {
		b.dropped += b.left(q)
	}
	b.acquit(q)
}

func (b *backlog) skippedTicks() (ticks int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, q := range b.queues {
		ticks += q.skipped
	}
	return ticks
}

// lost returns how many accepted messages no handler has got. Some may be left in the mailbox of an abandoned actor.
func (b *backlog) lost() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	messages := b.dropped
	for q := range b.owing {
		messages += b.left(q)
	}
	return messages
}
