package app

import (
	"context"
	"math"
	"slices"
	"time"
)

// What user code has passed on cannot go back to a router, so a planned stop works it off with the role still held:
//
//  1. A round waits for the messages that were in the mailboxes at its start. The next round waits for what those have caused.
//  2. The rounds end when no message waits, or when the mailboxes only fill up again: a timer or a goroutine feeds those for ever.
//  3. If a round cannot be finished, the messages that wait count as dropped.
//
// Calls wait meanwhile. Only the user knows whether the messages are worth that: they may be ticks, or jobs that the successor finds in a
// database. So without Actor.FinishBacklog only a short backlog is waited for, and the rest fails no move.

const (
	// maxRounds ends the wait for mailboxes that are fed unevenly.
	maxRounds = 8
	// shortGraces is the time for a short backlog, in multiples of the grace. A call with the default timeout outlasts it.
	shortGraces = 2
	// roundLookEvery is the time between two looks at a round.
	roundLookEvery = 10 * time.Millisecond
)

// A queue is one look at an actor's mailbox during a planned stop.
type queue struct {
	taken   int // the messages that the actor has taken since the stop began
	waiting int
}

// leftOf returns how many of the messages of an earlier look still wait.
func (q queue) leftOf(earlier queue) int {
	return max(0, min(q.waiting, earlier.taken+earlier.waiting-q.taken))
}

func (a *treeActor) queue() queue {
	q := queue{taken: int(a.takenInStop.Load()), waiting: a.backlog()}
	switch {
	case a.isFront() && q.taken == 0: // the front is still in one message, and will send back what waits behind that
		q.waiting = 0
	case a.isUnflushed.Load():
		q.waiting-- // the flushMark
	}
	return q
}

// A backlog has the mailboxes of a tree in which messages wait.
type backlog map[*treeActor]queue

func (t *tree) backlog() backlog {
	b := backlog{}
	for _, a := range t.living() {
		if q := a.queue(); q.waiting > 0 {
			b[a] = q
		}
	}
	return b
}

// isRefillOf reports whether the same mailboxes have only new messages, and no fewer.
func (b backlog) isRefillOf(earlier backlog) bool {
	for a, was := range earlier {
		if b[a].waiting < was.waiting || b[a].leftOf(was) > 0 {
			return false
		}
	}
	return len(b) == len(earlier)
}

// hasShortQueue reports whether an actor would empty its mailbox within shortGraces, at the pace that it has had during the grace.
func (b backlog) hasShortQueue() bool {
	for _, q := range b {
		if q.waiting <= shortGraces*q.taken {
			return true
		}
	}
	return false
}

// left returns how many of the backlog's messages still wait.
func (b backlog) left() (n int) {
	for a, was := range b {
		n += a.queue().leftOf(was)
	}
	return n
}

// await is one round. It reports whether the actors have come to all messages of the backlog before ctx has ended, and with no
// standstill of hangAfter.
func (b backlog) await(ctx context.Context, hangAfter time.Duration) bool {
	for left := b.left(); left > 0; left = b.left() {
		if !happensWithin(ctx, hangAfter, func() bool { return b.left() < left }) {
			return false
		}
	}
	var last []stall
	for a := range b {
		last = append(last, stallOf(a))
	}
	happensWithin(ctx, hangAfter, func() bool {
		last = slices.DeleteFunc(last, stall.isOver)
		return len(last) == 0
	})
	return ctx.Err() == nil
}

func happensWithin(ctx context.Context, limit time.Duration, hasHappened func() bool) bool {
	for began := time.Now(); ctx.Err() == nil && time.Since(began) < limit; time.Sleep(roundLookEvery) {
		if hasHappened() {
			return true
		}
	}
	return false
}

// WorkOff implements departure.Tree.
func (g *mailGuard) WorkOff(ctx context.Context, grace time.Duration) (dropped int) {
	if g.declared.FinishBacklog {
		return g.awaitRounds(ctx, grace)
	}
	if g.tree.backlog().hasShortQueue() {
		short, cancel := context.WithTimeout(ctx, shortGraces*grace)
		defer cancel()
		g.awaitRounds(short, grace)
	}
	return 0
}

// backlogHangAfter returns the time that one message of a backlog may take. There is no limit unless the user has set one.
func (g *mailGuard) backlogHangAfter() time.Duration {
	if limits := g.stopLimits(); limits.hangAfter > 0 && !limits.isPatient {
		return limits.hangAfter
	}
	return math.MaxInt64
}

func (g *mailGuard) awaitRounds(ctx context.Context, grace time.Duration) (dropped int) {
	earlier, _ := g.flushed.Load().(backlog)
	hadGrace := false
	for round := 0; round < maxRounds; {
		now := g.tree.backlog()
		switch {
		case len(now) > 0 && !now.isRefillOf(earlier):
			if !now.await(ctx, g.backlogHangAfter()) {
				return g.tree.backlog().left()
			}
			earlier = now
			round++
		case round == 0 || hadGrace:
			return 0
		default: // the backlog's last messages are on their way through the tree
			hadGrace = true
			select {
			case <-ctx.Done():
			case <-time.After(grace):
			}
		}
	}
	return 0
}
