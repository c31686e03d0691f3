package supervisor

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A supervisor ends if its persistent child cannot get its name. The actors above it may run on: a plain parent can ignore the end, and a
// supervisor restarts it for ever. So the wait is recorded for an alarm. A restart of the application would be no cure, because it starts
// the child beside its predecessor, which may still write.

// A Lapse is a persistent actor that is down because its supervisor has waited for its name in vain.
type Lapse struct {
	Supervisor *actor.PID // the very pointer that the supervisor had as its own
	Name       string     // the name of the persistent actor, or of its ancestor that is the supervisor's child
	Since      time.Time  // when the first wait began
	IsHeld     bool       // the abandoned actor still has the name
}

// Lapses returns the lapses of an actor system. A member raises an alarm for them; programs have no use for it.
func Lapses(system *actor.ActorSystem) (all []Lapse) {
	for key, value := range lapses.Range {
		switch l := value.(*lapse); {
		case !l.lasts():
			lapses.CompareAndDelete(key, l)
		case l.holder.system == system && l.isOverdue.Load():
			all = append(all, Lapse{Supervisor: l.supervisor, Name: l.holder.name, Since: l.since, IsHeld: l.holder.lives()})
		}
	}
	return all
}

// lapses has the latest *lapse of each holder.
var lapses sync.Map

// A lapse is the wait for one name. It outlasts the supervisors that wait, since a parent may end each of them before maxNameWait.
type lapse struct {
	supervisor *actor.PID
	holder     bearer   // the abandoned actor
	ancestors  []bearer // the actors above the supervisor, its parent last
	since      time.Time
	isOverdue  atomic.Bool // a supervisor has failed, or has still been waiting after maxNameWait
	hasFailed  atomic.Bool // the supervisor has failed, and no successor has started
}

// lasts is false when the whole tree has ended. It is also false when the name is free, and no parent is left that has yet to start a
// successor.
func (l *lapse) lasts() bool {
	if len(l.ancestors) == 0 {
		return l.holder.lives()
	}
	awaitsParent := l.hasFailed.Load() && l.ancestors[len(l.ancestors)-1].lives()
	return awaitsParent || (l.holder.lives() && slices.ContainsFunc(l.ancestors, bearer.lives))
}

// A bearer is the actor that had a name at one time. Its process is nil if the name was free.
type bearer struct {
	system  *actor.ActorSystem
	name    string
	process actor.Process
}

func bearerOf(system *actor.ActorSystem, name string) bearer {
	b := bearer{system: system, name: name}
	if proc, isTaken := system.ProcessRegistry.GetLocal(name); isTaken {
		b.process = proc
	}
	return b
}

func (b bearer) lives() bool { return b.process != nil && b == bearerOf(b.system, b.name) }

// noteLapse records that the calling supervisor waits for the name of holder, or fails for want of it.
func noteLapse(ctx actor.Context, holder bearer, hasFailed bool) *lapse {
	Lapses(holder.system) // drops those that are over, which nothing else does without a member
	l, id := &lapse{supervisor: ctx.Self(), holder: holder, since: time.Now()}, ctx.Self().GetId()
	for i, c := range id {
		if c != '/' {
			continue
		}
		if above := bearerOf(holder.system, id[:i]); above.process != nil {
			l.ancestors = append(l.ancestors, above)
		}
	}
	isOverdue := hasFailed
	if value, isKnown := lapses.Load(holder); isKnown {
		former := value.(*lapse)
		l.since, isOverdue = former.since, isOverdue || former.isOverdue.Load()
	}
	l.isOverdue.Store(isOverdue)
	l.hasFailed.Store(hasFailed)
	lapses.Store(holder, l)
	return l
}

// noteExit takes a supervisor that ends. One whose child has a short Start may give up before maxNameWait.
func noteExit(ctx actor.Context, reason error) {
	if held, is := errors.AsType[nameHeldError](reason); is { // the reason may be that of a supervisor below
		noteLapse(ctx, held.holder, true)
	}
	for _, value := range lapses.Range {
		if l := value.(*lapse); l.supervisor == ctx.Self() && l.holder.lives() && process.EndingOf(reason) == process.Abnormal {
			noteLapse(ctx, l.holder, true)
		}
	}
}

// noteSuccessor takes a supervisor that starts. One under another name is no successor, because its children have other journals.
func noteSuccessor(ctx actor.Context) {
	for _, value := range lapses.Range {
		if l := value.(*lapse); l.holder.system == ctx.ActorSystem() && chosenName(l.supervisor) == chosenName(ctx.Self()) {
			l.hasFailed.Store(false)
		}
	}
}

// chosenName returns an actor's name without the number that Spawn or SpawnPrefix has given it.
func chosenName(pid *actor.PID) string {
	id := pid.GetId()
	if i := strings.LastIndexAny(id, "/$"); i >= 0 && id[i] == '$' {
		return id[:i+1]
	}
	return id
}
