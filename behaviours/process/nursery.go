package process

import (
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/plumbing/routers"
)

// A Nursery spawns children of one actor from one Props, for supervisors. A child costs no monitor and no message: its
// parent reads the reason with Child.Ended when it receives *actor.Terminated, which every parent gets. Only that actor
// may use the Nursery, in its turns.
type Nursery struct {
	props *actor.Props
	begun func()
	made  spawnRecord
	born  *life
}

// NewNursery prepares props for many spawns.
func NewNursery(props *actor.Props) *Nursery {
	n := &Nursery{}
	n.props = props.Clone(journal.Guard(nil), actor.WithOnInit(n.receive), asChild)
	return n
}

// WithPrimedMailbox lets a plain actor take messages while it is being spawned; they follow *actor.Started. Without it, their sender panics.
// A panic then no longer halts its stop either. It comes after the option that chooses the mailbox.
// StartWait, SpawnMonitor and a Nursery add it themselves.
func WithPrimedMailbox() actor.PropsOption { return hostapi.WithCellIfPlain }

func (n *Nursery) receive(child actor.Context) {
	if !n.made.note(child) {
		return
	}
	if a, ours := child.Actor().(alive); ours {
		n.born = a.lifeOf()
		n.born.begun, n.born.nursed = n.begun, true
	}
}

// Spawn spawns a child of the calling actor; an empty name means a fresh one. begun is called once, in the child's turn,
// when the child has started (see Machine.Ready); it must not block. It is not called if the child ends before, nor for a
// plain actor. If the producer panics or the name is taken, Spawn returns an error.
//
// A router of protoactor is one child with its workers: it answers a Touch when all have, and ends when it gives up on one.
func (n *Nursery) Spawn(ctx actor.Context, name string, begun func()) (c Child, err error) {
	if name == "" {
		name = hostapi.NextID(ctx.ActorSystem())
	} else if _, isTaken := ctx.ActorSystem().ProcessRegistry.GetLocal(ctx.Self().GetId() + "/" + name); isTaken { // before the producer runs
		return Child{}, fmt.Errorf("process: spawn of %q: %w", name, actor.ErrNameExists)
	}
	defer func() {
		n.begun, n.made, n.born = nil, spawnRecord{}, nil
		if v := recover(); v != nil {
			err = fmt.Errorf("process: spawn of %q: %w", name, reasonOf(v))
		}
	}()
	n.begun = begun
	pid, err := ctx.SpawnNamed(n.props, name)
	if err != nil {
		return Child{}, fmt.Errorf("process: spawn of %q: %w", name, err)
	}
	if router := n.made.router(ctx.ActorSystem(), pid); router != nil {
		router.Attach(pid, ctx.Self())
		return Child{PID: pid, pool: router}, nil
	}
	if n.made.self != nil {
		pid = n.made.self
	}
	return Child{PID: pid, life: n.born}, nil
}

// A Child is an actor that a Nursery has spawned, for its parent.
type Child struct {
	PID  *actor.PID    // the very pointer that its *actor.Terminated has; an earlier actor of that name has another
	life *life         // nil for a plain actor
	pool *routers.Pool // nil unless the child is a router
}

// Plain returns true if the child was not made with Props: then its start and the reason of its end are not known.
func (c Child) Plain() bool { return c.life == nil }

// Ended returns why the child ended, and whether it had started, that is, whether begun was called. Call it only after
// the parent has received *actor.Terminated for the child. For a plain actor it returns ErrUnknown and false; for a router that
// has given up on a worker, that worker's panic and false.
func (c Child) Ended() (reason error, started bool) {
	if c.pool != nil {
		return c.pool.Reason(), false
	}
	if c.Plain() {
		return ErrUnknown, false
	}
	if !c.life.isOver.Load() { // the news has come from Abandon
		return ErrKilled, false
	}
	return c.life.reason, c.life.isReady
}

// Abandon gives up on a child of the calling actor that does not end. Its monitors and links report that it ended with
// ErrKilled, and its registered names are free. The child keeps its PID and may run on; its stop waits in its mailbox.
// If a Nursery has spawned it, the persistent actors at and below it panic at their next write.
// The calling actor can end without waiting for it, and may still receive a late *actor.Terminated.
func Abandon(ctx actor.Context, child *actor.PID) {
	journal.Of(child).Close()
	registry := ctx.ActorSystem().ProcessRegistry
	if proc, ok := registry.Get(child); ok {
		planeOf(ctx.ActorSystem()).fire(proc, ErrKilled)
		if router := routers.PoolOf(proc); router != nil {
			router.Abandon()
		}
	}
	// protoactor keeps a parent from ending as long as it counts the child among its own.
	if self, ok := registry.Get(ctx.Self()); ok {
		self.SendSystemMessage(ctx.Self(), &actor.Terminated{Who: child})
	}
}
