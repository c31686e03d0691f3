package app

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"maps"
	"math"
	"runtime/debug"
	"sync/atomic"
	"time"
)

// What user code has passed on cannot go back to a router, so a planned stop works it off with the role still held:
//
//  1. A round waits for the messages that were in the mailboxes at its start, or were being handled.
//  2. If a handler has sent anything to an actor of the tree meanwhile, another round follows. What a timer or a goroutine sends asks for
//     no round, since those go on for as long as the role does.
//  3. But if such messages to an actor cease, they may have come from the goroutines of a handler. They get a round, once for each actor.
//  4. If a round cannot be finished, the messages that are left count as dropped.
//
// Calls wait meanwhile. Only the user knows whether the messages are worth that: they may be ticks, or jobs that the successor finds in a
// database. So without Actor.FinishBacklog only a short backlog is waited for, and the rest fails no move.

const (
	// shortGraces is the time for a short backlog, in multiples of the grace. A call with the default timeout outlasts it.
	shortGraces = 2
	// ceasedAfter is the time without a new message after which nothing feeds a mailbox any more.
	ceasedAfter = time.Second
	// roundLookEvery is the time between two looks at a round.
	roundLookEvery = 10 * time.Millisecond
)

// A queue is one look at an actor's mailbox during a planned stop.
type queue struct {
	taken   int // the messages that the actor has taken since the stop began
	waiting int
}

func (q queue) arrived() int { return q.taken + q.waiting }

// leftOf returns how many of the messages of an earlier look still wait.
func (q queue) leftOf(earlier queue) int {
	return max(0, min(q.waiting, earlier.arrived()-q.taken))
}

func (a *treeActor) queue() queue {
	return queue{taken: int(a.takenInStop.Load()), waiting: a.backlog()}
}

// atStake returns how many waiting messages the end of the role would cost.
func (a *treeActor) atStake() int {
	switch q := a.queue(); {
	case !a.isUnflushed.Load():
		return q.waiting
	case q.taken == 0: // the front is still in one message, and will send back what waits behind that
		return 0
	default:
		return max(0, q.waiting-1) // less the flushMark
	}
}

// countDropped notes messages that an actor has ended too early for, if it is a descendant in a tree that is on its way out.
func (a *treeActor) countDropped(messages int) {
	if messages == 0 || a.isTop {
		return
	}
	if g := a.guard; g.role().departure.IsClosed() || !g.serves() {
		g.dropped.Add(int64(messages))
	}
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
	for a, q := range b {
		if n := a.atStake(); n > 0 && n <= shortGraces*q.taken {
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

// awaitRound reports whether the actors have finished all that they have now before ctx has ended, and with no standstill of hangAfter.
func (t *tree) awaitRound(ctx context.Context, hangAfter time.Duration) bool {
	b := t.backlog()
	for left := b.left(); left > 0; left = b.left() {
		if !happensWithin(ctx, hangAfter, func() bool { return b.left() < left }) {
			return false
		}
	}
	var busy atomic.Int64
	for _, a := range t.living() {
		busy.Add(1)
		a.proc.SendSystemMessage(a.pid, probe(func() { busy.Add(-1) }))
	}
	return happensWithin(ctx, hangAfter, func() bool { return busy.Load() == 0 })
}

// awaitRounds reports whether the backlog is finished.
func (t *tree) awaitRounds(ctx context.Context, hangAfter time.Duration) bool {
	defer t.isLastRound.Store(false)
	hadRound := arrivals{}
	for {
		t.isLastRound.Store(true)
		before := t.arrivals()
		if !t.awaitRound(ctx, hangAfter) {
			return false
		}
		if !t.isLastRound.Swap(false) {
			continue
		}
		fed := t.arrivals()
		maps.DeleteFunc(fed, func(a *treeActor, n int) bool { return n <= before[a] || hadRound[a] > 0 })
		ceased := fed.ceased(ctx)
		if len(ceased) == 0 {
			return true
		}
		maps.Copy(hadRound, ceased)
	}
}

// arrivals counts, for each actor, the messages that it has taken since the stop began, and those that wait for it.
type arrivals map[*treeActor]int

func (t *tree) arrivals() arrivals {
	all := arrivals{}
	for _, a := range t.living() {
		all[a] = a.queue().arrived()
	}
	return all
}

// ceased returns the actors that get no further message within ceasedAfter.
func (earlier arrivals) ceased(ctx context.Context) arrivals {
	quiet := maps.Clone(earlier)
	happensWithin(ctx, ceasedAfter, func() bool {
		maps.DeleteFunc(quiet, func(a *treeActor, n int) bool { return a.queue().arrived() > n })
		return len(quiet) == 0
	})
	return quiet
}

// notePost runs in the goroutine that has put a message into a mailbox of the tree. Only the stack tells a handler from a timer: both
// may send through the actor's context, or through the root.
func (t *tree) notePost() {
	if t.isLastRound.Load() && bytes.Contains(debug.Stack(), []byte("app.(*invoker).Invoke")) {
		t.isLastRound.Store(false)
	}
}

// atStake is the sum over the living actors.
func (t *tree) atStake() (n int) {
	for _, a := range t.living() {
		n += a.atStake()
	}
	return n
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
	earlier, _ := g.flushed.Load().(backlog)
	switch now := g.tree.backlog(); {
	case g.declared.FinishBacklog:
		if !g.tree.awaitRounds(ctx, g.backlogHangAfter()) {
			dropped = max(1, g.tree.atStake()) // at least the message under way
		}
	case now.hasShortQueue() && !now.isRefillOf(earlier):
		short, cancel := context.WithTimeout(ctx, shortGraces*grace)
		defer cancel()
		g.tree.awaitRounds(short, g.backlogHangAfter())
	}
	if errors.Is(ctx.Err(), context.Canceled) { // the tree has been at rest, so what has come since is no backlog
		return 0
	}
	g.warnOfBacklog("the role ends before its actors have finished their messages", max(dropped, g.tree.atStake()))
	return dropped
}

// Lost implements departure.Tree.
func (g *mailGuard) Lost() int {
	if g.declared.FinishBacklog && g.isCutShort.Load() {
		return max(1, int(g.dropped.Load())) // at least the message under way
	}
	return 0
}

func (g *mailGuard) warnOfBacklog(what string, messages int) {
	if messages > 0 {
		g.role().Logger().Warn("a backlog is left: with FinishBacklog, a planned move waits up to 30 s for it",
			slog.String("reason", what), slog.Int("items", messages))
	}
}

// backlogHangAfter returns the time that one message of a backlog may take. There is no limit unless the user has set one.
func (g *mailGuard) backlogHangAfter() time.Duration {
	if limits := g.stopLimits(); limits.hangAfter > 0 && !limits.isPatient {
		return limits.hangAfter
	}
	return math.MaxInt64
}
