package supervisor

import (
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
)

// A persistent child that cannot get its name fails its start. The actors above it may run on: its supervisor may try again for ever, and a
// plain parent can ignore a supervisor that gives up. So each wait is recorded for an alarm. A restart of the application would be no cure,
// because it starts the child beside its predecessor, which may still write.
//
// The record ends when the child has started under that name, or when its owner has stopped it on purpose. Neither the start of a
// supervisor nor the end of a parent proves one of these: the first may lack the child, and the second may follow from the wait.

// A Lapse is a persistent actor that has been down for 25 s because an abandoned actor had the name that it needs.
type Lapse struct {
	Supervisor *actor.PID // the very pointer that the last supervisor to wait, or the root of ReportLapse, had as its own
	Name       string     // the name of the persistent actor, or of its ancestor that is the supervisor's child
	Since      time.Time  // when the first wait began
	IsHeld     bool       // the abandoned actor still has the name
}

// Lapses returns the lapses of an actor system. A member raises an alarm for them; programs have no use for it.
func Lapses(system *actor.ActorSystem) (due []Lapse) {
	for _, l := range lapseTableOf(system).all() {
		if l.state() == lapseDue {
			due = append(due, Lapse{Supervisor: l.supervisor, Name: l.name(), Since: l.since, IsHeld: l.holder.lives()})
		}
	}
	return due
}

// ReportLapse records that an actor below root is down, because root runs beside an abandoned actor that has the name held. A member calls it
// for its entities; programs have no use for it.
func ReportLapse(system *actor.ActorSystem, root *actor.PID, name, held string) {
	lapseTableOf(system).open(root, []string{root.GetId(), name}, bearerOf(system, held))
}

// DismissLapses says that the actor with this name, and all below it, are no longer wanted. Their lapses end when no abandoned actor has
// the name. A member calls it for its applications and entities; programs have no use for it.
func DismissLapses(system *actor.ActorSystem, name string) { lapseTableOf(system).dismiss(name) }

// rootStopGrace is the time for a root to reach a PoisonPill that its application does not wait for.
const rootStopGrace = time.Second

// DismissStoppedRoots is called before an application stops, and its result afterwards. An actor without a parent that is stopped between
// the two is taken to be that application's, and its lapses are dismissed. That does not hold if a supervisor below it fails meanwhile,
// since it may then have stopped itself. A member calls it; programs have no use for it.
func DismissStoppedRoots(system *actor.ActorSystem) (stopped func()) {
	table := lapseTableOf(system)
	byRoot := map[bearer][]lapse{}
	for _, l := range table.all() {
		if root := bearerOf(system, l.lineage[0]); root.runs() {
			byRoot[root] = append(byRoot[root], l)
		}
	}
	if len(byRoot) == 0 {
		return func() {}
	}
	return func() {
		time.AfterFunc(rootStopGrace, func() {
			for root, lapses := range byRoot {
				if !root.runs() {
					table.dismissUnchanged(lapses)
				}
			}
		})
	}
}

// A lapse is the record of the waits for one name. It outlasts the supervisors that wait.
type lapse struct {
	supervisor  *actor.PID
	lineage     []string // the names from the root down to the child
	holder      bearer   // the abandoned actor
	since       time.Time
	startedAt   time.Time // when the child started under its name; zero while it is down
	failures    int       // how many supervisors above the child have ended by themselves since the last wait began
	isDismissed bool
}

// lapseProbation is how long a lapse is remembered after the start of its child. The wait may have used up the time for the start of a
// supervisor above the child, or its restarts, and so end the child after all.
const lapseProbation = time.Hour

type lapseState int

const (
	lapseOver   lapseState = iota // the record can be dropped
	lapseLatent                   // no alarm stands yet, or for the time being
	lapseDue                      // the alarm stands
)

func (l lapse) name() string { return l.lineage[len(l.lineage)-1] }

func (l lapse) state() lapseState { return l.stateAt(time.Now(), l.holder.lives()) }

func (l lapse) stateAt(now time.Time, isHeld bool) lapseState {
	hasStarted := !l.startedAt.IsZero()
	switch {
	case l.isDismissed && !isHeld, hasStarted && now.Sub(l.startedAt) > lapseProbation:
		return lapseOver
	case hasStarted, now.Sub(l.since) < maxNameWait:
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

func (b bearer) runs() bool { return b.lives() && !hostapi.HasStopMark(b.process) }

// lineageOf returns the names from an actor's root down to its own. Above its parent, it has only the names to go by. A guardian is a parent,
// but its name begins no other.
func lineageOf(ctx actor.Context) (names []string) {
	self, above := ctx.Self().GetId(), ctx.Parent().GetId()+"/"
	if ctx.Parent() == nil || !strings.HasPrefix(self, above) {
		return []string{self}
	}
	for i, c := range above {
		if c == '/' && bearerOf(ctx.ActorSystem(), above[:i]).process != nil {
			names = append(names, above[:i])
		}
	}
	return append(names, self)
}
