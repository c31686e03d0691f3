package supervisor

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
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
	dropPastLapses()
	for _, l := range lapsesOf(system) {
		if l.lasts() && l.isOverdue.Load() {
			all = append(all, Lapse{Supervisor: l.waiter.pid, Name: l.holder.name, Since: l.since, IsHeld: l.holder.lives()})
		}
	}
	return all
}

// lapses has the latest *lapse of each holder.
var lapses sync.Map

func lapsesOf(system *actor.ActorSystem) (all []*lapse) {
	for _, value := range lapses.Range {
		if l := value.(*lapse); l.holder.system == system {
			all = append(all, l)
		}
	}
	return all
}

// lapseIsKept is how long a lapse is remembered after the last look at its name. The name may come free while a start that has timed out
// is being stopped, and the supervisor gives up only after that stop.
const lapseIsKept = time.Minute

func dropPastLapses() {
	for key, value := range lapses.Range {
		l := value.(*lapse)
		if !l.lasts() && time.Since(*l.looked.Load()) > lapseIsKept && lapses.CompareAndDelete(key, l) {
			l.release()
		}
	}
}

// A lapse is the wait for one name. It outlasts the supervisors that wait, since a parent may end each of them before maxNameWait.
type lapse struct {
	waiter    waiter   // the supervisor that waits, or the highest one that has given up
	holder    bearer   // the abandoned actor
	ancestors []bearer // the actors above the waiter, its parent last
	since     time.Time
	looked    atomic.Pointer[time.Time] // when a supervisor last looked at the name
	isOverdue atomic.Bool               // a supervisor has given up, or has still been waiting after maxNameWait
	isMissed  atomic.Bool               // the waiter has given up, and nobody has replaced or stopped it
	release   func()                    // ends watchStops, if that has begun
}

// lasts reports whether the persistent actor is down, and still wanted.
func (l *lapse) lasts() bool {
	if len(l.ancestors) == 0 {
		return l.isMissed.Load() || l.holder.lives()
	}
	parentOwesSuccessor := l.isMissed.Load() && l.ancestors[len(l.ancestors)-1].lives()
	treeNeedsName := l.holder.lives() && slices.ContainsFunc(l.ancestors, bearer.lives)
	return parentOwesSuccessor || treeNeedsName
}

// look records that a supervisor has looked at the name.
func (l *lapse) look() {
	now := time.Now()
	l.looked.Store(&now)
	if now.Sub(l.since) >= maxNameWait {
		l.isOverdue.Store(true)
	}
}

// watchStops lets a stop of the waiter after its end, which becomes a dead letter, say that it needs no successor. The owner of a root
// has no other way to say so.
func (l *lapse) watchStops() {
	events := l.holder.system.EventStream
	stops := events.Subscribe(func(event any) {
		if letter, is := event.(*actor.DeadLetterEvent); is && letter.PID.GetId() == l.waiter.pid.GetId() {
			switch letter.Message.(type) {
			case *actor.Stop, *actor.PoisonPill:
				l.isMissed.Store(false)
			}
		}
	})
	l.release = func() { events.Unsubscribe(stops) }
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

func (b bearer) hasSuccessor() bool { return !b.lives() && bearerOf(b.system, b.name).process != nil }
