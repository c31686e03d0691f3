package supervisor

import (
	"fmt"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A waiter is a supervisor as the record of lapses knows it.
type waiter struct {
	system *actor.ActorSystem
	pid    *actor.PID
	spec   *Spec
}

// place is the same for a supervisor and its successor. One under another name is no successor, because its children have other journals.
// A name from Spawn or SpawnPrefix is new each time, so the IDs of the children stand for its number.
func (w waiter) place() string {
	id := w.pid.GetId()
	i := strings.LastIndexAny(id, "/$")
	if i < 0 || id[i] != '$' {
		return id
	}
	children := make([]string, len(w.spec.Children))
	for n, child := range w.spec.Children {
		children[n] = child.ID
	}
	return fmt.Sprintf("%s%q", id[:i+1], children)
}

func (w waiter) isAbove(name string) bool { return strings.HasPrefix(name, w.pid.GetId()+"/") }

func (w waiter) isRoot() bool { return len(w.ancestors()) == 0 }

func (w waiter) ancestors() (all []bearer) {
	id := w.pid.GetId()
	for i, c := range id {
		if c != '/' {
			continue
		}
		if above := bearerOf(w.system, id[:i]); above.process != nil {
			all = append(all, above)
		}
	}
	return all
}

// noteWait records that the supervisor begins to wait for the name of holder.
func (w waiter) noteWait(holder bearer) *lapse {
	dropPastLapses() // nothing else does without a member
	return w.enter(holder, waiting)
}

// A plight is how a supervisor stands to a name that it lacks.
type plight int

const (
	waiting     plight = iota
	missed             // the supervisor has given up, and needs a successor
	lookedAfter        // a root has given up, and whoever starts it deals with that
)

// noteEnd takes a supervisor that begins to end by itself. It takes over the lapses below it, since its parent now owes the successor. A
// shutdown with significant children is no failure, so it takes over only those whose waiter is missed.
func (w waiter) noteEnd(self actor.Actor, what What) {
	now := missed
	if a, is := self.(interface{ IsLookedAfter() bool }); is && a.IsLookedAfter() && w.isRoot() {
		now = lookedAfter
	}
	dropPastLapses()
	for _, l := range lapsesOf(w.system) {
		isDownBelow := w.isAbove(l.holder.name) && !l.holder.hasSuccessor()
		if isDownBelow && (what == GaveUp || l.isMissed.Load()) {
			w.enter(l.holder, now)
		}
	}
}

// enter replaces the lapse of holder with one of this supervisor, unless a supervisor above it is missed.
func (w waiter) enter(holder bearer, now plight) *lapse {
	l := &lapse{waiter: w, holder: holder, ancestors: w.ancestors(), since: time.Now(), release: func() {}}
	isOverdue := now != waiting
	if value, isKnown := lapses.Load(holder); isKnown {
		former := value.(*lapse)
		if former.isMissed.Load() && former.waiter.isAbove(w.pid.GetId()) {
			return former
		}
		l.since, isOverdue = former.since, isOverdue || former.isOverdue.Load()
	}
	l.isOverdue.Store(isOverdue)
	l.look()
	if now == missed {
		l.isMissed.Store(true)
		l.watchStops()
	}
	if former, isKnown := lapses.Swap(holder, l); isKnown {
		former.(*lapse).release()
	}
	return l
}

// noteStart takes a supervisor that starts, and may be the successor of one that has given up.
func (w waiter) noteStart() {
	for _, l := range lapsesOf(w.system) {
		if l.waiter.place() == w.place() {
			l.isMissed.Store(false)
		}
	}
}

// noteStop takes a supervisor that is told to stop, perhaps after it has given up. Below a parent, that stop may be part of a restart
// that drops it, and not the user's wish.
func (w waiter) noteStop() {
	for _, l := range lapsesOf(w.system) {
		if l.waiter.pid == w.pid && w.isRoot() {
			l.isMissed.Store(false)
		}
	}
}

// noteRemoval takes the name of a child that the supervisor is asked to terminate. If that has given up, it needs no successor.
func (w waiter) noteRemoval(name string) {
	for _, l := range lapsesOf(w.system) {
		if l.waiter.pid.GetId() == name && w.isAbove(name) {
			l.isMissed.Store(false)
		}
	}
}
