package supervisor

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// A supervisor ends if its persistent child cannot get its name. The actors above it may run on: a plain parent can ignore the end, and a
// supervisor restarts it for ever. So the end is recorded for an alarm. A restart of the application would be no cure, because it starts
// the child beside its predecessor, which may still write.

// A Lapse is a persistent actor that is down because its supervisor has waited for its name in vain.
type Lapse struct {
	Supervisor *actor.PID // the very pointer that the supervisor had as its own
	Name       string     // the name of the persistent actor, or of its ancestor that is the supervisor's child
	Since      time.Time
	IsHeld     bool // the abandoned actor still has the name
}

// Lapses returns the lapses of an actor system. A member raises an alarm for them; programs have no use for it.
func Lapses(system *actor.ActorSystem) (all []Lapse) {
	for key, value := range lapses.Range {
		switch l := value.(*lapse); {
		case !l.lasts():
			lapses.CompareAndDelete(key, l)
		case l.holder.system == system:
			all = append(all, Lapse{Supervisor: l.supervisor, Name: l.holder.name, Since: l.since, IsHeld: l.holder.lives()})
		}
	}
	return all
}

// lapses has the latest *lapse of each holder.
var lapses sync.Map

type lapse struct {
	supervisor *actor.PID
	childIDs   []string // the children in the supervisor's Spec
	holder     bearer   // the abandoned actor
	parent     bearer
	ancestors  []bearer
	since      time.Time
	isReplaced atomic.Bool // the parent has started a successor of the supervisor since
}

// lasts is false when the whole tree has ended. It is also false when the name is free, and the parent has started a successor or has ended.
func (l *lapse) lasts() bool {
	awaitsParent := l.parent.lives() && !l.isReplaced.Load()
	return slices.ContainsFunc(l.ancestors, bearer.lives) && (l.holder.lives() || awaitsParent)
}

// A bearer is the actor that had a name at one time. Its process is nil if the name was free.
type bearer struct {
	system  *actor.ActorSystem
	name    string
	process actor.Process
}

func bearerOf(system *actor.ActorSystem, name string) bearer {
	b := bearer{system: system, name: name}
	if process, isTaken := system.ProcessRegistry.GetLocal(name); isTaken {
		b.process = process
	}
	return b
}

func (b bearer) lives() bool { return b.process != nil && b == bearerOf(b.system, b.name) }

// noteLapse records that the calling supervisor gives up on a name.
func noteLapse(ctx actor.Context, spec Spec, name string) {
	system, self := ctx.ActorSystem(), ctx.Self()
	l := &lapse{
		supervisor: self, childIDs: childIDsOf(spec), since: time.Now(),
		holder: bearerOf(system, name), parent: bearerOf(system, ctx.Parent().GetId()),
	}
	for i, c := range self.GetId() {
		if c == '/' {
			l.ancestors = append(l.ancestors, bearerOf(system, self.GetId()[:i]))
		}
	}
	if former, isKnown := lapses.Load(l.holder); isKnown {
		l.since = former.(*lapse).since
	}
	lapses.Store(l.holder, l)
	Lapses(system) // drops those that are over, which nothing else does without a member
}

// noteSuccessor takes a supervisor that starts. It succeeds one of the same parent that had its name or its children.
func noteSuccessor(ctx actor.Context, spec Spec) {
	for _, value := range lapses.Range {
		l := value.(*lapse)
		isSibling := l.parent == bearerOf(ctx.ActorSystem(), ctx.Parent().GetId())
		if isSibling && (l.supervisor.GetId() == ctx.Self().GetId() || slices.Equal(l.childIDs, childIDsOf(spec))) {
			l.isReplaced.Store(true)
		}
	}
}

func childIDsOf(spec Spec) (ids []string) {
	for _, child := range spec.Children {
		ids = append(ids, child.ID)
	}
	return ids
}
