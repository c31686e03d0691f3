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
	// isOnDemand is true for an entity. The next message starts it again, perhaps on another member.
	isOnDemand bool
}

func waiterOf(ctx actor.Context, spec *Spec) waiter {
	_, isOnDemand := ctx.(interface{ StartsOnDemand() })
	return waiter{system: ctx.ActorSystem(), pid: ctx.Self(), spec: spec, isOnDemand: isOnDemand}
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
	return w.enter(holder, false, false)
}

// noteEnd takes a supervisor that begins to end by itself. It takes over the lapses below it, since its parent now owes the successor. A
// shutdown with significant children is no failure, so it takes over only those whose waiter has given up. isAwaited says that StartWait
// will return the failure, and no PID.
func (w waiter) noteEnd(what What, isAwaited bool) {
	dropPastLapses()
	for _, l := range lapsesOf(w.system) {
		isDownBelow := w.isAbove(l.holder.name) && !l.holder.hasSuccessor()
		if isDownBelow && (what == GaveUp || l.isMissed.Load()) {
			w.enter(l.holder, true, isAwaited)
		}
	}
}

// enter replaces the lapse of holder with one of this supervisor, unless a supervisor above it has given up.
func (w waiter) enter(holder bearer, hasGivenUp, isAwaited bool) *lapse {
	l := &lapse{waiter: w, holder: holder, ancestors: w.ancestors(), since: time.Now(), release: func() {}}
	l.isOverdue.Store(hasGivenUp)
	if value, isKnown := lapses.Load(holder); isKnown {
		former := value.(*lapse)
		if former.isMissed.Load() && former.waiter.isAbove(w.pid.GetId()) {
			return former
		}
		l.since = former.since
		l.isOverdue.Store(hasGivenUp || former.isOverdue.Load())
	}
	l.look()
	isRoot := len(l.ancestors) == 0
	needsNoSuccessor := isRoot && (isAwaited || w.isOnDemand)
	l.isMissed.Store(hasGivenUp && !needsNoSuccessor)
	if isRoot && l.isMissed.Load() {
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

// noteStop takes a supervisor that is told to stop. One that has given up may still be stopping its children, so watchStops sees nothing.
func (w waiter) noteStop() {
	for _, l := range lapsesOf(w.system) {
		if l.waiter.pid == w.pid && len(l.ancestors) == 0 {
			l.isMissed.Store(false)
		}
	}
}
