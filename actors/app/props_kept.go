package app

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/process"
)

// Proto.Actor restarts an actor with its mailbox and its stash. A restart in place spawns a new top actor, so the old one keeps its mail:
//
//  1. It keeps what has no way back through the door, from the failure on. Calls are refused, since their callers can repeat them.
//  2. It keeps its name after its end, so all later mail takes the same way through its mailbox.
//  3. The new top actor takes the name, then the mail, and handles that before its own mailbox: see props_inherited.go.
//  4. If no restart follows, the name is freed and the mail becomes dead letters.

// futurePatience is for how long futures wait while the failed tree has not ended. Its stop may be waiting for whoever has sent them.
const futurePatience = time.Second

// keptMail is the mail of a top actor whose tree has failed.
type keptMail struct {
	top    *treeActor
	hidden *actor.PID // the PID whose name Proto.Actor takes out of the registry, in place of the actor's
	// isSucceeded is true from just before the name passes on.
	isSucceeded atomic.Bool

	mu       sync.Mutex
	phase    keptPhase
	messages []any
	waiting  int         // the messages that were in the mailbox at the failure, and have yet to come; they need no room
	room     int64       // the bytes that later messages may have
	overflow int         // the messages that have found no room
	patience *time.Timer // nil until a future is kept
	isSlow   bool        // futurePatience is over
}

type keptPhase uint8

const (
	keeping keptPhase = iota
	passedOn
	givenUp
)

// keptMail is nil unless the actor keeps its mail.
func (a *treeActor) keptMail() *keptMail {
	if !a.isTop {
		return nil
	}
	return a.guard.kept.Load()
}

// beginToKeep is called in the turn of an actor whose role or life is ending, up to its *actor.Stopping.
func (a *treeActor) beginToKeep() {
	g := a.guard
	if !a.isSoleTop() || g.kept.Load() != nil || a.stoppingAt.Load() != nil {
		return
	}
	leaving := &g.role().departure
	if leaving.IsOrderly.Load() || g.isCutOff() || !a.cell.IsMailbox() {
		return
	}
	kept := &keptMail{top: a, hidden: a.hiddenPID(), waiting: a.backlog() + 1, room: process.QuotaOf(g.tree.system).Limit()}
	if leaving.Succession.Keep(kept) {
		g.kept.Store(kept)
	}
}

// keep reports whether a message that the actor will not handle is taken care of.
func (a *treeActor) keep(msg any) bool {
	if marker, is := msg.(mailboxEnd); is {
		close(marker)
		return true
	}
	if !a.isSoleTop() || !outlastsRestart(msg) {
		return false
	}
	a.beginToKeep()
	if kept := a.keptMail(); kept != nil {
		return kept.add(msg)
	}
	a.guard.droppedAtTop.Add(1)
	return false
}

// outlastsRestart is false for calls, and for what concerns only one life of an actor. A mailbox has unpacked the events of a topic's delivery.
func outlastsRestart(envelope any) bool {
	switch actor.UnwrapEnvelopeMessage(envelope).(type) {
	case *process.Request, actor.SystemMessage, actor.AutoReceiveMessage, *actor.Touch, *actor.ReceiveTimeout, process.TopicDelivery, promotion:
		return false
	}
	return !staysInTree(envelope)
}

func isBatch(envelope any) bool {
	_, is := actor.UnwrapEnvelopeMessage(envelope).(actor.MessageBatch)
	return is
}

func (k *keptMail) add(msg any) bool {
	k.mu.Lock()
	isPassedOn, isKept := k.phase == passedOn, k.phase == keeping && k.admit(msg)
	if isKept {
		k.messages = append(k.messages, msg)
	}
	k.mu.Unlock()
	if isPassedOn && !isBatch(msg) { // the mailbox has unpacked it
		k.top.recipient(msg).SendUserMessage(k.top.pid, msg)
	}
	return isKept || isPassedOn
}

// admit is called with mu held.
func (k *keptMail) admit(msg any) bool {
	if departure.IsFutureRequest(msg) {
		if k.isSlow && !k.top.guard.hasEnded() {
			return false
		}
		if k.patience == nil {
			k.patience = time.AfterFunc(futurePatience, k.refuseFutures)
		}
	}
	if k.waiting > 0 {
		k.waiting--
		return true
	}
	if k.room <= 0 {
		k.overflow++
		return false
	}
	k.room -= doors.SizeOf(msg)
	return true
}

func (k *keptMail) refuseFutures() {
	if k.top.guard.hasEnded() {
		return
	}
	var futures []any
	k.mu.Lock()
	k.isSlow = true
	k.messages = slices.DeleteFunc(k.messages, func(msg any) bool {
		if departure.IsFutureRequest(msg) {
			futures = append(futures, msg)
		}
		return departure.IsFutureRequest(msg)
	})
	k.mu.Unlock()
	k.refuse(futures, "they are futures, and the stop is slow")
}

func (k *keptMail) refuse(messages []any, why string) {
	if len(messages) > 0 {
		k.warn(why, len(messages))
	}
	for _, msg := range messages {
		k.top.guard.tree.system.DeadLetter.SendUserMessage(k.top.pid, msg)
	}
}

func (k *keptMail) warn(why string, messages int) {
	k.top.guard.role().Logger().Warn("messages to the PID of an actor that has failed are dead letters",
		slog.String("actor", k.top.pid.GetId()), slog.Int("items", messages), slog.String("reason", why))
}

// hideName follows each step of the actor's stop, after which Proto.Actor may end it. The next step, or showName, undoes it.
func (k *keptMail) hideName() {
	if k != nil && !k.top.ended.Load() {
		hostapi.SetSelf(k.top.ctx, k.hidden)
	}
}

func (k *keptMail) showName() {
	if k != nil && !k.top.evicted.Load() {
		hostapi.SetSelf(k.top.ctx, k.top.pid)
	}
}

// noteEnd is called when the actor gets *actor.Stopped.
func (k *keptMail) noteEnd() {
	if k == nil {
		return
	}
	stashed := slices.DeleteFunc(hostapi.TakeStash(k.top.ctx), func(msg any) bool { return !outlastsRestart(msg) })
	k.mu.Lock()
	isKeeping := k.phase == keeping
	if isKeeping {
		k.messages = slices.Insert(k.messages, 0, stashed...)
	} else {
		k.freeName()
	}
	k.mu.Unlock()
	if !isKeeping {
		k.refuse(stashed, noRestart)
	}
}

const noRestart = "the actor does not restart on this member"

// GiveUp implements departure.KeptMail.
func (k *keptMail) GiveUp() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.phase != keeping {
		return
	}
	if k.top.ended.Load() {
		k.freeName()
	}
	go k.refuse(k.take(givenUp), noRestart) // a dead letter runs user code
}

func (k *keptMail) isGivenUp() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.phase == givenUp
}

// freeName is called with mu held.
func (k *keptMail) freeName() {
	g := k.top.guard
	hostapi.FreeName(g.tree.system, k.top.pid, k.top.proc)
	nameHolders.CompareAndDelete(g.name, g)
}

// take is called with mu held.
func (k *keptMail) take(next keptPhase) (messages []any) {
	if k.patience != nil {
		k.patience.Stop()
	}
	if k.overflow > 0 {
		k.warn("they exceed their share of the memory", k.overflow)
	}
	messages, k.messages = k.messages, nil
	k.phase = next
	return messages
}

// passOn returns the mail to the tree whose top actor has taken the name.
func (k *keptMail) passOn(to *mailGuard) []any {
	k.top.awaitMailbox(to.role())
	to.role().departure.Succession.Forget(k)
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.phase != keeping {
		return nil
	}
	former := k.top.guard
	nameHolders.CompareAndSwap(former.name, former, to)
	k.freeName() // the successor of an actor without a name has another
	return k.take(passedOn)
}

// A mailboxEnd is closed when the mailbox of an actor that has ended comes to it.
type mailboxEnd chan struct{}

// awaitMailbox returns when an actor that has ended has disposed of its messages.
func (a *treeActor) awaitMailbox(ctx context.Context) {
	marker := make(mailboxEnd)
	a.cell.Enqueue(marker, false)
	select {
	case <-marker:
	case <-ctx.Done():
	}
}

// keepOrder is called by a sender that has posted to the actor. If the name has passed on meanwhile, its next message goes straight to the
// successor, and must not overtake.
func (k *keptMail) keepOrder() {
	if k != nil && k.isSucceeded.Load() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		k.top.awaitMailbox(ctx)
	}
}
