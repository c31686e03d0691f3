package supervisor

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A supervisor ends if its persistent child cannot get its name. The actors above it may run on: a plain parent can ignore the end, and a
// supervisor restarts it for ever. So each wait is recorded for an alarm. A restart of the application would be no cure, because it starts
// the child beside its predecessor, which may still write.
//
// The record ends when the child has been spawned under that name, or when its owner has stopped it on purpose. Neither the start of a
// supervisor nor the end of a parent proves one of these: the first may lack the child, and the second may follow from the wait.

// A Lapse is a persistent actor that is down because its supervisor has waited for its name in vain.
type Lapse struct {
	Supervisor *actor.PID // the very pointer that the last supervisor to wait had as its own
	Name       string     // the name of the persistent actor, or of its ancestor that is the supervisor's child
	Since      time.Time  // when the first wait began
	IsHeld     bool       // the abandoned actor still has the name
}

// Lapses returns the lapses of an actor system. A member raises an alarm for them; programs have no use for it.
func Lapses(system *actor.ActorSystem) []Lapse { return lapseTableOf(system).due() }

// DismissLapses says that the actor with this name, and all below it, are no longer wanted. Their lapses end when no abandoned actor has
// the name. A member calls it for its applications and entities; programs have no use for it.
func DismissLapses(system *actor.ActorSystem, name string) { lapseTableOf(system).dismiss(name) }

// rootStopGrace is the time for a root that an application stops without waiting for it.
const rootStopGrace = time.Second

// DismissStoppedRoots is called before an application stops, and its result afterwards. An actor without a parent that ends between the
// two is taken to be stopped by that application, and its lapses are dismissed. A member calls it; programs have no use for it.
func DismissStoppedRoots(system *actor.ActorSystem) (stopped func()) {
	table := lapseTableOf(system)
	roots := table.roots()
	dismissEnded := func() {
		for root := range roots {
			if _, isTaken := system.ProcessRegistry.GetLocal(root); !isTaken {
				table.dismiss(root)
			}
		}
	}
	return func() {
		if len(roots) > 0 {
			dismissEnded()
			time.AfterFunc(rootStopGrace, dismissEnded)
		}
	}
}

// A lapse is the record of the waits for one name. It outlasts the supervisors that wait.
type lapse struct {
	supervisor  *actor.PID
	root        string // of the supervisor
	holder      bearer // the abandoned actor
	since       time.Time
	spawnedAt   time.Time // when the child got its name; zero while it is down
	isDismissed bool
}

// lapseProbation is how long a lapse is remembered after the spawn of its child. The wait may have used up the time for a start, so that a
// supervisor above the child gives up after all.
const lapseProbation = time.Minute

type lapseState int

const (
	lapseOver   lapseState = iota // the record can be dropped
	lapseLatent                   // no alarm stands yet, or for the time being
	lapseDue                      // the alarm stands
)

func (l lapse) state() lapseState { return l.stateAt(time.Now(), l.holder.lives()) }

func (l lapse) stateAt(now time.Time, isHeld bool) lapseState {
	isSpawned := !l.spawnedAt.IsZero()
	switch {
	case l.isDismissed && !isHeld, isSpawned && now.Sub(l.spawnedAt) > lapseProbation:
		return lapseOver
	case isSpawned, now.Sub(l.since) < maxNameWait:
		return lapseLatent
	}
	return lapseDue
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

// rootOf returns the name of an actor's highest ancestor, or its own. A guardian is a parent, but no ancestor.
func rootOf(ctx actor.Context) string {
	name := ctx.Self().GetId()
	if ctx.Parent() == nil {
		return name
	}
	for i, c := range name {
		if c == '/' && bearerOf(ctx.ActorSystem(), name[:i]).process != nil {
			return name[:i]
		}
	}
	return name
}
