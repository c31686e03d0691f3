package process

import (
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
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
	n.props = props.Clone(WithNameKept(), actor.WithOnInit(n.receive), asChild)
	return n
}

// WithDeferredProducerPanic is for spawn middleware. In Props that have a spawn function, it turns a panic of the producer into one of the
// actor at its start. Without it, the spawn of a router's pool whose producer panics never returns.
func WithDeferredProducerPanic() actor.PropsOption { return hostapi.DeferProducerPanic }

// WithPrimedMailbox lets a plain actor take messages while it is being spawned; they follow *actor.Started. Without it, their sender panics.
// It comes after the option that chooses the mailbox. StartWait, SpawnMonitor and a Nursery add it themselves.
func WithPrimedMailbox() actor.PropsOption { return hostapi.PrimeMailbox }

// WithSubstituteName is for an actor that is spawned under another name than its own; programs have no use for it. An actor of Proto.Actor's
// persistence then panics if its journal depends on that name, also among the named descendants. It first calls refused, which may be nil,
// with its name.
func WithSubstituteName(own string, refused func(name string, why error)) actor.PropsOption {
	why := "an abandoned actor or another group has the name " + own + " on this member"
	return hostapi.Substitute{Lasting: func(string) string { return own }, Why: why, Refused: refused}.CheckJournals
}

// WithNameKept lets an actor of Proto.Actor's persistence count for IsNameTaken until it has handled *actor.Stopped, where it may still write.
// Proto.Actor frees the name before that, and never after a panic during the stop; such a panic is only logged. The option comes after
// the receiver middleware. A Nursery adds it; programs have no use for it.
func WithNameKept() actor.PropsOption { return hostapi.NoteClosing }

// IsNameTaken reports whether a local actor has a name, or keeps it by WithNameKept. Programs have no use for it.
func IsNameTaken(system *actor.ActorSystem, name string) bool {
	return hostapi.BearerOf(system, name) != nil
}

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
// plain actor. If the producer panics or IsNameTaken, Spawn returns an error.
//
// A router of protoactor is one child with its workers: it answers a Touch when all have, and ends when it gives up on one.
func (n *Nursery) Spawn(ctx actor.Context, name string, begun func()) (c Child, err error) {
	if name == "" {
		name = hostapi.NextID(ctx.ActorSystem())
	} else if IsNameTaken(ctx.ActorSystem(), ctx.Self().GetId()+"/"+name) {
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
		router.attach(pid, ctx.Self())
		return Child{PID: pid, pool: router}, nil
	}
	if n.made.self != nil {
		pid = n.made.self
	}
	return Child{PID: pid, life: n.born}, nil
}

// A Child is an actor that a Nursery has spawned, for its parent.
type Child struct {
	PID  *actor.PID // the very pointer that its *actor.Terminated has; an earlier actor of that name has another
	life *life      // nil for a plain actor
	pool *pool      // nil unless the child is a router
}

// Plain returns true if the child was not made with Props: then its start and the reason of its end are not known.
func (c Child) Plain() bool { return c.life == nil }

// Ended returns why the child ended, and whether it had started, that is, whether begun was called. Call it only after
// the parent has received *actor.Terminated for the child. For a plain actor it returns ErrUnknown and false; for a router that
// has given up on a worker, that worker's panic and false.
func (c Child) Ended() (reason error, started bool) {
	if c.pool != nil {
		return c.pool.reason(), false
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
// The calling actor can end without waiting for it, and may still receive a late *actor.Terminated.
func Abandon(ctx actor.Context, child *actor.PID) {
	registry := ctx.ActorSystem().ProcessRegistry
	if proc, ok := registry.Get(child); ok {
		planeOf(ctx.ActorSystem()).fire(proc, ErrKilled)
		if router := poolOf(proc); router != nil {
			router.abandon()
		}
	}
	// protoactor keeps a parent from ending as long as it counts the child among its own.
	if self, ok := registry.Get(ctx.Self()); ok {
		self.SendSystemMessage(ctx.Self(), &actor.Terminated{Who: child})
	}
}
