package app

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
	"github.com/gendac/gendac/behaviours/plumbing/sched"
	"github.com/gendac/gendac/behaviours/process"
)

// A tree knows every living actor of one activation, also those that a supervisor has abandoned.
type tree struct {
	system *actor.ActorSystem
	lane   sched.Lane
	born   time.Duration // a monotonic.Now
	empty  chan struct{} // closed when the tree is halted and all its actors have ended

	phase   atomic.Uint32 // a treePhase; halted is reached with mu held
	isQuiet atomic.Bool   // no actor has finished a message since isAtRest began
	// stirred is signalled when isQuiet becomes false.
	stirred chan struct{}
	backlog atomic.Pointer[backlog] // nil unless a planned stop has found the tree busy
	busiest atomic.Pointer[busiest] // nil until longestMailbox has searched

	mu         sync.Mutex
	actors     map[*actor.PID]*treeActor
	fronts     map[*actor.PID]*treeActor // the actors that a check looks at, however large the tree is
	topNumbers childNumbers              // the numbers of the workers of a pool at the top
	routers    []*treeRouter             // some may have ended
}

func newTree(system *actor.ActorSystem) *tree {
	return &tree{
		system: system, lane: sched.Lane{Gate: process.GateOf(system)}, born: monotonic.Now(), empty: make(chan struct{}), stirred: make(chan struct{}, 1),
		actors: map[*actor.PID]*treeActor{}, fronts: map[*actor.PID]*treeActor{},
	}
}

// add enters an actor that is about to start.
func (t *tree) add(a *treeActor) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.actors[a.pid] = a
	if numbers := a.siblingNumbers(); numbers != nil {
		a.number = numbers.take(a.isOnDemand())
	}
	if a.isFront() {
		t.fronts[a.pid] = a
	}
}

// spawned is called when the spawn of these actors has returned. They may have missed a halt or a promotion meanwhile.
func (t *tree) spawned(made []*treeActor, under *treeEntry) {
	for _, a := range made {
		a.connected.Store(true)
		if t.has(halted) {
			a.proc.Stop(a.pid)
		} else if a.guard.entry.Load() != under {
			a.proc.SendUserMessage(a.pid, promotion{})
		}
	}
}

// halt stops every actor after its present message, without waiting for another. Parents are told first, so that they restart nothing.
func (t *tree) halt() {
	t.mu.Lock()
	wasHalted := !t.reach(halted)
	routers := slices.Clone(t.routers)
	t.closeIfEmpty()
	t.mu.Unlock()
	if wasHalted {
		return
	}
	for _, a := range t.living() {
		a.proc.Stop(a.pid)
	}
	for _, r := range routers {
		r.halt()
	}
}

// living returns the actors that can be sent a message, parents first.
func (t *tree) living() []*treeActor { return t.connectedOf(t.actors) }

func (t *tree) livingFronts() []*treeActor { return t.connectedOf(t.fronts) }

func (t *tree) connectedOf(actors map[*actor.PID]*treeActor) []*treeActor {
	t.mu.Lock()
	all := slices.Collect(maps.Values(actors))
	t.mu.Unlock()
	all = slices.DeleteFunc(all, func(a *treeActor) bool { return !a.connected.Load() })
	slices.SortFunc(all, func(a, b *treeActor) int { return strings.Compare(a.pid.GetId(), b.pid.GetId()) })
	return all
}

// busy returns the actors that have not answered an earlier probe, and probes the others.
func (t *tree) busy() (stalls []stall) {
	for _, a := range t.living() {
		if earlier := a.probedAt.Load(); a.busySince() == earlier && !a.givesWay.Load() {
			stalls = append(stalls, stall{a, earlier})
		}
	}
	return stalls
}

// A busiest is the result of one search for the longest mailbox behind the fronts.
type busiest struct {
	actor   *treeActor // nil if all those mailboxes were empty
	foundAt time.Time
}

// blockedAfter is the time in one message from which an actor's mailbox is no backlog: it may be empty soon after that message.
const blockedAfter = 10 * time.Second

// longestMailbox returns the length of the longest mailbox behind the fronts. It searches the tree once a second at most.
func (t *tree) longestMailbox() int {
	found := t.busiest.Load()
	if found == nil || time.Since(found.foundAt) >= time.Second {
		found = &busiest{foundAt: time.Now()}
		longest := 0
		for _, a := range t.living() {
			if length := a.backlog(); length > longest && !a.isFront() {
				found.actor, longest = a, length
			}
		}
		t.busiest.Store(found)
	}
	if found.actor == nil || found.actor.turnAge() >= blockedAfter {
		return 0
	}
	return found.actor.backlog()
}

// closeIfEmpty is called with mu held.
func (t *tree) closeIfEmpty() {
	select {
	case <-t.empty:
	default:
		if t.has(halted) && len(t.actors) == 0 {
			close(t.empty)
		}
	}
}

// remove is called when an actor has handled *actor.Stopped, before its parent hears of that.
func (t *tree) remove(a *treeActor) {
	t.mu.Lock()
	_, wasLiving := t.actors[a.pid]
	if numbers := a.siblingNumbers(); numbers != nil && wasLiving {
		numbers.release(a.number)
	}
	delete(t.actors, a.pid)
	delete(t.fronts, a.pid)
	t.closeIfEmpty()
	t.mu.Unlock()
	if b := t.backlog.Load(); b != nil {
		b.actorEnded(a)
	}
	if !wasLiving || a.callee == nil {
		return
	}
	wasLast := a.guard.route.leave(a.callee)
	if wasLast && !t.has(stopping) {
		a.guard.awaitCallee(a.callee)
	}
}

// stir notes that an actor has finished a message. It writes only during a planned stop, so the actors do not contend for the flag.
func (t *tree) stir() {
	if t.isQuiet.Load() {
		t.isQuiet.Store(false)
		select {
		case t.stirred <- struct{}{}:
		default:
		}
	}
}
