package app

import (
	"bytes"
	"maps"
	"math/bits"
	"strconv"
	"strings"
	"sync"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/handover"
)

// StartOf returns why the application of Props that an actor belongs to was started. The result is the same in all its actors, also in one
// that a supervisor has restarted, so read state with TakeHandover. It is zero in any other actor.
func StartOf(c actor.Context) Start {
	if g := guardOf(c); g != nil {
		return g.entry.Load().start
	}
	return Start{}
}

// TakeHandover returns what the predecessor has handed over. It does so once, so that a restarted actor does not go back to an outdated
// state. In a Warm application, call it at Promoted.
//
// If one actor has handed over, the first caller among the application's actors gets its state. If several have, each caller gets the state
// of the actor that had its place in the tree: the same name below the same parents. Children without names count in the order of their
// spawns, if their parent spawns them at its start. Any other needs a name, or the move fails. A caller whose place has handed over nothing gets the last state, if that is from an actor below it.
func TakeHandover(c actor.Context) []byte {
	a := treeActorOf(c)
	if a == nil {
		return nil
	}
	place := a.place()
	now := a.guard.entry.Load()
	now.handovers.mu.Lock()
	defer now.handovers.mu.Unlock()
	return bytes.Clone(now.handovers.inherited.Take(place))
}

// HandOver sets what an actor of an application of Props gives to its successor, under the rules of App.Stop. Call it in Terminate, or at
// *actor.Stopping. Each actor's last call counts, and MaxHandover is for all together. If an actor panics in its stop before it has called
// HandOver, the command that has asked for the move fails. In any other actor HandOver does nothing.
func HandOver(c actor.Context, state []byte) {
	a := treeActorOf(c)
	if a == nil {
		return
	}
	place := a.place()
	a.hasHandedOver = a.guard.tree.has(stopping)
	h := &a.guard.entry.Load().handovers
	h.mu.Lock()
	defer h.mu.Unlock()
	h.left.Put(place, bytes.Clone(state))
}

// handovers are the states that one role of a tree has got, and those that it leaves.
type handovers struct {
	mu              sync.Mutex
	inherited, left handover.Set
}

// forSuccessor returns what the actors have handed over. The states of named actors that no actor has taken go on with it.
func (h *handovers) forSuccessor() (state []byte, incomplete string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	next := h.inherited.Untaken()
	maps.DeleteFunc(next.States, func(place string, _ []byte) bool { return strings.Contains(place, unnamed) })
	for place := range h.left.States {
		if len(h.left.States) > 1 && strings.Contains(place, unnumbered) {
			incomplete = "an actor without a name has handed over, and no successor can find that handover: spawn it with SpawnNamed"
		}
	}
	return next.With(h.left).Encode(), incomplete
}

// notePanicInStop notes that an actor of a tree that stops may not have come to its HandOver.
func (a *treeActor) notePanicInStop() {
	if a.guard.tree.has(stopping) && !a.hasHandedOver {
		a.guard.role().departure.LostHandover.Store(new("actor " + a.pid.GetId() + " has panicked in its stop, before any handover"))
	}
}

const (
	unnamed     = "$"  // begins a name that Proto.Actor has made up
	unnumbered  = "$?" // stands for such a name in a place, if the actor has no number
	maxNumbered = 64
)

// childNumbers tell the children of one actor apart that have no names. Each field has a bit for each number.
type childNumbers struct {
	living uint64 // the numbers that living children have
	known  uint64 // the numbers that the parent's start has given out, as the start of its successor will
}

// take returns the lowest free number, so that a child which replaces another gets the same. It returns maxNumbered for a further child
// that is spawned on demand, whose successor may come in another order.
func (n *childNumbers) take(isOnDemand bool) uint8 {
	number := bits.TrailingZeros64(^n.living)
	if isOnDemand && n.known&(1<<number) == 0 {
		return maxNumbered
	}
	n.living |= 1 << number
	n.known |= 1 << number
	return uint8(number)
}

func (n *childNumbers) release(number uint8) { n.living &^= 1 << number }

// isOnDemand reports whether an actor is spawned after its parent's start. The workers of a pool are all alike, and never count as such.
func (a *treeActor) isOnDemand() bool {
	return a.spawner != nil && !a.spawner.isStarting.Load() && a.parent == a.spawner.pid
}

// siblingNumbers returns the numbers among which an actor has one, or nil if it has a name. They are guarded by the tree.
func (a *treeActor) siblingNumbers() *childNumbers {
	switch {
	case !strings.Contains(a.ownName(), unnamed):
		return nil
	case a.spawner == nil:
		return &a.guard.tree.topNumbers
	}
	return &a.spawner.childNumbers
}

// ownName is the part of the actor's ID that follows that of the actor which has spawned it. For a worker it includes the name of its pool.
func (a *treeActor) ownName() string {
	switch {
	case a.spawner != nil:
		return strings.TrimPrefix(a.pid.GetId(), a.spawner.pid.GetId())
	case a.isSoleTop():
		return ""
	}
	return "/" + unnamed
}

// place returns a path that is the same for the actor and for its successor in another tree. That of the top actor is empty.
func (a *treeActor) place() string {
	var above string
	if a.spawner != nil {
		above = a.spawner.place()
	}
	names := strings.Split(a.ownName(), "/")
	for i, name := range names {
		prefix, _, isMadeUp := strings.Cut(name, unnamed)
		switch {
		case isMadeUp && a.number == maxNumbered:
			names[i] = prefix + unnumbered + name
		case isMadeUp:
			names[i] = prefix + unnamed + strconv.Itoa(int(a.number))
		}
	}
	return above + strings.Join(names, "/")
}
