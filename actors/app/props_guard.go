package app

import (
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/actors/plumbing/handover"
	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// A mailGuard is one tree of an application of Props, with its role. Every actor of the tree reaches it through its context.
type mailGuard struct {
	declared     *Actor
	entry        atomic.Pointer[treeEntry] // replaced when a standby is promoted
	tree         *tree
	plainTop     atomic.Pointer[treeActor] // the top actor, if messages can take the shortcut to it
	route        callRoute
	name         actorName                     // the name that takeName has asked for
	top          atomic.Pointer[actor.PID]     // nil until the top actor is spawned
	broken       atomic.Pointer[error]         // why the tree has failed
	late         atomic.Uint64                 // messages after the role
	dropped      atomic.Int64                  // messages that descendants have missed because of the tree's end
	droppedAtTop atomic.Int64                  // messages without a way back that the top actor has neither handled nor kept
	endedTop     atomic.Pointer[treeActor]     // the top actor after its end, when its mailbox may still have messages
	stalled      atomic.Pointer[stall]         // the message for which the last check has failed
	ended        func() <-chan struct{}        // calls watchEnd once
	kept         atomic.Pointer[keptMail]      // nil unless the top actor keeps its mail for a restart
	inherited    atomic.Pointer[inheritedMail] // nil unless mail of the top actor's predecessor is left
	calls        outcome.Counter
	idleForm     atomic.Pointer[spawnForm] // the form of the latest spawn

	topIsRouter atomic.Bool // the top is a pool or a group
	topEnded    atomic.Bool // the top actor has ended, so its name may be another's by now
	isCutShort  atomic.Bool // a failure or the end of the lease has met the drain of a planned stop

	// The front writes these fields at each message, so they are far from those that its senders read.
	stamps sync.Mutex // held while a stamp is taken off: the workers of a broadcast pool share an envelope
	posted *posted    // the message of the shortcut that the top actor handles; only its turn uses this
}

// A treeEntry is one role of a tree.
type treeEntry struct {
	role      *Context
	start     Start
	front     *actor.PID // the PID by which callers know the activation
	handovers handovers
}

func newGuard(declared *Actor, role *Context, s Start) *mailGuard {
	g := &mailGuard{declared: declared, tree: newTree(role.System())}
	g.route.guard = g
	g.calls.Board, g.calls.Subject = process.Outcomes(role.System()), outcome.Subject{Instance: role.Instance()}
	g.ended = sync.OnceValue(g.watchEnd)
	g.enter(role, s)
	return g
}

func (g *mailGuard) enter(role *Context, s Start) {
	inherited := handover.Decode(s.Handover)
	s.Handover, _ = handover.Split(s.Handover)
	g.entry.Store(&treeEntry{role: role, start: s, front: frontOf(role), handovers: handovers{inherited: inherited}})
	role.departure.SetTree(g)
}

// frontOf returns the PID by which callers know an activation.
func frontOf(role *Context) *actor.PID {
	return actor.NewPID(role.System().Address(), doors.ID(role.Instance(), role.Epoch()))
}

func (g *mailGuard) role() *Context { return g.entry.Load().role }

// servesAt reports whether the tree takes messages from outside. A standby does so until it is stopped, also while it is being promoted.
// Now is monotonic.Now, as below.
func (g *mailGuard) servesAt(now time.Duration) bool {
	role := g.role()
	hasRole := role.Role() == Standby || role.acting.Load() && role.entry.Lease.HoldsAt(role.entry.Term, now)
	return hasRole && !g.tree.has(stopping) && g.failure() == nil
}

// isCutOff reports whether a successor may run.
func (g *mailGuard) isCutOff() bool { return g.isCutOffAt(monotonic.Now()) }

func (g *mailGuard) isCutOffAt(now time.Duration) bool {
	return g.tree.has(abandoned) || leaseEndedAt(g.role(), now)
}

// isEnding reports whether the tree has failed, or has been told to stop.
func (g *mailGuard) isEnding() bool { return g.failure() != nil || g.tree.has(stopping) }

// isOnItsWayOut reports whether the tree is ending, or its role is.
func (g *mailGuard) isOnItsWayOut() bool {
	return g.isEnding() || g.role().departure.Phase() != departure.Open
}

func (g *mailGuard) logPanic(id string, failure *process.PanicError) {
	g.role().Logger().Error("panic in the application", slog.String("actor", id), slog.Any("panic", failure.Value), slog.String("stack", failure.Stack.String()))
}

// fail ends the top actor, because the tree has failed. The first reason counts.
func (g *mailGuard) fail(id string, reason error) {
	if !g.broken.CompareAndSwap(nil, &reason) {
		return
	}
	g.role().departure.Close()
	if failure := (*process.PanicError)(nil); errors.As(reason, &failure) {
		g.logPanic(id, failure)
	}
	if top := g.top.Load(); top != nil { // otherwise topSpawner finds the failure
		g.tree.system.Root.Stop(top)
	}
}

func (g *mailGuard) failure() error {
	if reason := g.broken.Load(); reason != nil {
		return *reason
	}
	return nil
}

// watch returns why the actor has ended while the role was held.
func (g *mailGuard) watch(role *Context) error {
	reason, err := process.AwaitEnd(role, g.tree.system, g.top.Load(), nil)
	if err == nil {
		g.topEnded.Store(true)
	}
	failure := g.failure()
	switch {
	case err != nil: // the role has ended, and Stop sees to the actor
		return nil
	case failure != nil:
		return failure
	case errors.Is(reason, process.ErrUnknown), process.EndingOf(reason) != process.Abnormal:
		return ErrEnded
	}
	return reason
}
