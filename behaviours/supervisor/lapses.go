package supervisor

import (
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
	Waiter *actor.PID // the very pointer that the last supervisor to wait, or the root of ReportLapse, had as its own
	Name   string     // the name of the persistent actor, or of its ancestor that is the supervisor's child
	Since  time.Time  // when the first wait began
	IsHeld bool       // the abandoned actor still has the name
}

// Dismiss is DismissLapses for the actor of this lapse. It does nothing if another Waiter has taken over meanwhile.
func (l Lapse) Dismiss(system *actor.ActorSystem) {
	lapseTableOf(system).edit(l.Name, lineage.has, func(now *lapse) { now.isDismissed = now.isDismissed || now.waiter == l.Waiter })
}

// Lapses returns the lapses of an actor system. A member raises an alarm for them; programs have no use for it.
func Lapses(system *actor.ActorSystem) (due []Lapse) {
	now := time.Now()
	for _, l := range lapseTableOf(system).all() {
		if l.startedAt.IsZero() && now.Sub(l.since) >= maxNameWait {
			due = append(due, Lapse{Waiter: l.waiter, Name: l.line.name(), Since: l.since, IsHeld: l.holder.lives()})
		}
	}
	return due
}

// ReportLapse records that an actor below root is down, because root runs beside an abandoned actor that has the name held. A member calls it
// for its entities; programs have no use for it.
func ReportLapse(system *actor.ActorSystem, root *actor.PID, name, held string) {
	lapseTableOf(system).open(root, lineage{names: []string{root.GetId()}, isWhole: true}.with(name), bearerOf(system, held))
}

// DismissLapses says that the actor with this name, and all below it, are no longer wanted. The alarm actor-down for a persistent one among
// them then ends, as soon as no abandoned actor has its name. Call it after you have stopped a plain actor on Root that has such descendants.
func DismissLapses(system *actor.ActorSystem, name string) {
	lapseTableOf(system).edit(name, lineage.mayHave, (*lapse).dismiss)
}

// A lapse is the record of the waits for one name. It outlasts the supervisors that wait, and also the start of its child: the wait may have
// used up the time for the start of a supervisor above the child, or its restarts, and so end the child after all.
type lapse struct {
	waiter      *actor.PID
	line        lineage // the child and its ancestors
	holder      bearer  // the abandoned actor
	since       time.Time
	startedAt   time.Time // when the child started under its name; zero while it is down
	isDismissed bool
}

func (l *lapse) dismiss() { l.isDismissed = true }

func (l *lapse) isOver() bool { return l.isDismissed && !l.holder.lives() }

// A bearer is the actor that had a name at one time. Its process is nil if the name was free.
type bearer struct {
	system  *actor.ActorSystem
	name    string
	process actor.Process
}

func bearerOf(system *actor.ActorSystem, name string) bearer {
	return bearer{system: system, name: name, process: hostapi.BearerOf(system, name)}
}

func (b bearer) lives() bool { return b.process != nil && b == bearerOf(b.system, b.name) }
