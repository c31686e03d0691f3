package app

import (
	"strings"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
	"github.com/gendac/gendac/behaviours/process"
)

// A treeActor is one actor of a tree, across the restarts that protoactor gives it. It stands in two places:
//
//   - between the actor's mailbox and its context, where it takes probes;
//   - behind the actor's own PID, where From finds it, and so that the stops and continuations of one tree never reach a later one.
type treeActor struct {
	guard       *mailGuard
	ctx         actor.Context
	cell        *hostapi.Cell
	pid, parent *actor.PID
	spawner     *treeActor // the actor that has spawned it or its pool; nil at the top
	proc        actor.Process
	callee      *callee // nil unless the Props are those of TakesCalls
	number      uint8   // tells the actor from its siblings, if it has no name
	isTop       bool    // the top actor, or a worker if that is a pool
	bornLate    bool    // the tree was stopping at its spawn
	isJob       bool    // a plain actor has spawned it after the start of the tree, so its Started may be a job

	// Only the actor's turn uses these three.
	hasHandedOver bool             // the actor has called HandOver in the stop of its tree
	promoted      bool             // the incarnation has got Promoted
	call          *process.Request // the request whose body the actor handles

	probedAt   atomic.Pointer[time.Time] // the time since which a probe waits behind the present message; nil if none does
	stoppingAt atomic.Pointer[time.Time] // the time at which the actor got *actor.Stopping; nil before
	connected  atomic.Bool               // the actor's spawn has returned, or it has started: before that, its mailbox may take no message
	childless  atomic.Bool               // the actor has handled *actor.Stopping, and its children have been told to stop
	ended      atomic.Bool
	givesWay   atomic.Bool // the actor waits at the gate, which is no hang
	evicted    atomic.Bool // the actor's name has gone to a later instance
	// isStarting is true while the actor handles *actor.Started or *Promoted.
	isStarting atomic.Bool
	// isOwing is true while a planned stop knows of accepted work that the actor has not finished.
	isOwing atomic.Bool
	// isRestless is true for an actor of the tree's start whose mailbox has not been empty after any message, as that of a poller.
	isRestless atomic.Bool
	// turnBegan is the time.Duration from the tree's birth to the beginning of the actor's latest message.
	turnBegan atomic.Int64

	childNumbers childNumbers // guarded by the tree
}

// treeActorOf is nil for an actor of no tree, and for a test's context that has no PID.
func treeActorOf(c actor.ReceiverContext) (a *treeActor) {
	defer func() { _ = recover() }()
	a, _ = hostapi.Pinned(c.Self()).(*treeActor)
	return a
}

func guardOf(c actor.ReceiverContext) *mailGuard {
	if a := treeActorOf(c); a != nil {
		return a.guard
	}
	return nil
}

// recipient is the actor, or after its end whichever actor has its name, as in protoactor.
func (a *treeActor) recipient(msg any) actor.Process {
	t := a.guard.tree
	switch {
	case !a.ended.Load():
		return a.proc
	case t.has(halted) && staysInTree(msg):
		return t.system.DeadLetter
	}
	next, _ := t.system.ProcessRegistry.Get(a.pid)
	return next
}

// staysInTree reports whether a message steers one actor's life, and so must not reach its namesake in a later tree.
func staysInTree(envelope any) bool {
	switch msg := actor.UnwrapEnvelopeMessage(envelope).(type) {
	case *actor.Watch, *actor.Unwatch:
		return false
	case actor.SystemMessage, actor.MailboxMessage, *actor.PoisonPill:
		return true
	default:
		return process.IsInternal(msg)
	}
}

// SendUserMessage implements actor.Process.
func (a *treeActor) SendUserMessage(pid *actor.PID, msg any) {
	if a.ended.Load() && !staysInTree(msg) {
		a.countDropped(1)
	}
	to := a.recipient(msg)
	if a.guard.stillHangs() { // a timer must not fill its mailbox, and it must not act through its successor
		to = a.guard.tree.system.DeadLetter
	}
	to.SendUserMessage(pid, msg)
}

// leaveVacancy keeps the subscriptions of an actor that ends with its tree, and has a name that the next tree may use again.
func (a *treeActor) leaveVacancy() {
	if a.guard.isEnding() && !strings.Contains(a.pid.GetId(), "$") {
		process.LeaveVacancy(a.guard.tree.system, a.pid.GetId())
	}
}

// SendSystemMessage implements actor.Process.
func (a *treeActor) SendSystemMessage(pid *actor.PID, msg any) {
	a.recipient(msg).SendSystemMessage(pid, msg)
}

// Stop implements actor.Process.
func (a *treeActor) Stop(pid *actor.PID) { a.recipient(&actor.Stop{}).Stop(pid) }

// backlog returns how many messages wait for the actor.
func (a *treeActor) backlog() int {
	messages := a.cell.UserMessageCount()
	if mail := a.inheritedMail(); mail != nil {
		messages += int(mail.left.Load())
	}
	return messages
}

// A probe runs in an actor's turn. It is a system message, so it waits only for the present message, and the actor does not see it.
type probe func()

// busySince probes the actor, and returns since when its present message is known to run. The pointer stays the same until that ends.
func (a *treeActor) busySince() *time.Time {
	if since := a.probedAt.Load(); since != nil {
		return since
	}
	now := new(time.Now())
	a.probedAt.Store(now)
	a.proc.SendSystemMessage(a.pid, probe(func() { a.probedAt.Store(nil) }))
	return now
}

// progress restarts the hang timer at a life-cycle message. One system message can bring several of those, with no probe between them.
func (a *treeActor) progress() {
	if a.probedAt.Load() != nil {
		a.probedAt.Store(new(time.Now()))
	}
}

// giveWay waits while the member's heartbeats need the processors, if the message is work. An actor whose lease has ended only stops, and does
// so at once. It returns monotonic.Now, which the check of the lease need not read again.
func (a *treeActor) giveWay(msg any) time.Duration {
	lane := &a.guard.tree.lane
	now, isOpen := lane.Look()
	if !isOpen && a.isWork(msg) && !a.guard.isCutOff() {
		a.givesWay.Store(true)
		lane.Wait()
		a.progress()
		a.givesWay.Store(false)
		now = monotonic.Now()
	}
	a.turnBegan.Store(int64(now - a.guard.tree.born))
	return now
}

// turnAge returns the time since the beginning of the actor's latest message.
func (a *treeActor) turnAge() time.Duration {
	return monotonic.Now() - a.guard.tree.born - time.Duration(a.turnBegan.Load())
}

// isWork is false for the messages by which actors start and stop, and for those of a supervisor. A failover waits for them.
func (a *treeActor) isWork(msg any) bool {
	switch msg.(type) {
	case *actor.Started:
		return a.isJob && !a.guard.isEnding()
	case *actor.Stopping, *actor.Stopped, *actor.Restarting, *actor.Terminated, *actor.PoisonPill, *actor.Touch, promotion:
		return false
	}
	_, isSupervisor := process.HostOf(a.ctx.Actor()).(restarter)
	return !isSupervisor
}
