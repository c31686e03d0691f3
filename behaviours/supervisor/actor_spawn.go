package supervisor

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/internal/hostapi"
	"github.com/gendac/gendac/behaviours/process"
)

// An abandoned child keeps its name, so its successor gets a substitute. But a persistent actor finds its journal by its name, and the
// abandoned actor may still write there:
//
//  1. No persistent actor starts at or below a substitute name.
//  2. Once one has been refused, that child is stopped and waits for its own name. The wait is part of its start.
//  3. After maxNameWait that start fails. It is tried again, and does not count as a restart. A lapse keeps the outage from being hidden.

// nameLookEvery is the time between two looks at a name. A Watch would be answered when the holder begins to stop, which is too early.
const nameLookEvery = 10 * time.Millisecond

// maxNameWait is less than DefaultStart, so that the failure of the start has the name for its reason.
const maxNameWait = 25 * time.Second

// A nameWait is a spawn that waits for the child's own name. It is also the message of its timer.
type nameWait struct {
	rec         *record // not yet among the current ones
	name        string
	spawn       func(actor.Context) error
	holder      bearer
	since       time.Time
	isCancelled bool
}

func (h *shell) spawn(ctx actor.Context, f spawn) {
	if h.isPersistent(f.id) {
		f.name = f.id
	}
	err := h.spawnAs(ctx, f, f.name)
	if errors.Is(err, actor.ErrNameExists) && !h.isPersistent(f.id) { // an earlier incarnation of this supervisor has abandoned the holder
		err = h.spawnAs(ctx, f, f.name+"~"+hostapi.NextID(ctx.ActorSystem()))
	}
	switch {
	case err == nil:
	case h.isPersistent(f.id):
		h.awaitName(ctx, h.waitOf(f))
	default:
		ctx.Send(ctx.Self(), unspawned{f.of, err, time.Now()})
	}
}

func (h *shell) isPersistent(id string) bool {
	_, is := h.persistent.Load(id)
	return is
}

func (h *shell) spawnAs(ctx actor.Context, f spawn, name string) error {
	rec := &record{of: f.of}
	system, self := ctx.ActorSystem(), ctx.Self()
	if asked := f; name != f.id {
		f.child.Props = f.child.Props.Clone(hostapi.RefusePersistent(func(why error) {
			if rec.isForgotten.Load() { // nobody needs the tree of an abandoned child
				return
			}
			h.openLapse(self, bearerOf(system, self.GetId()+"/"+rec.id)) // the panic may end the child or the supervisor before any wait
			h.persistent.Store(rec.id, true)
			rec.refused.Store(&asked)
			system.Root.Send(self, misnamed{rec, why})
		}))
	}
	if hostapi.HasPubSub(system) {
		f.child.Props = f.child.Props.Clone(actor.WithReceiverMiddleware(keepSubscriptions))
	}
	rec.props, rec.nursery = f.child.Props, h.nurseryOf(f.child)
	return h.bear(ctx, rec, rec.nursery, name, func() {
		rec.begin()
		system.Root.Send(self, began{of: rec.of})
	})
}

// keepSubscriptions lets the PubSub subscriptions of a child outlast its restart.
func keepSubscriptions(next actor.ReceiverFunc) actor.ReceiverFunc {
	return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
		switch envelope.Message.(type) {
		case *actor.Stopping, *actor.Stopped:
			process.LeaveVacancy(c.ActorSystem(), c.Self().GetId())
		}
		next(c, envelope)
	}
}

// endVacancy ends the vacancy of an incarnation that has just ended, unless its child is started again. Otherwise each child that leaves would
// hold up the member's other subscribers. A supervisor that stops may get a successor, and so may its children.
func (h *shell) endVacancy(ctx actor.Context, gen uint64) {
	s, hasIDs := h.core.(*state)
	hasEnded := h.left != nil && h.left.gen == gen
	goesOn := hasIDs && s.phase < stopping
	if hasEnded && goesOn && !s.WillStart(h.left.id) {
		process.EndVacancy(ctx.ActorSystem(), h.left.child.PID.GetId())
	}
}

// A misnamed says that a persistent actor was refused in the tree of a child. A plain actor in between may keep that panic to itself.
type misnamed struct {
	rec *record
	why error
}

func (h *shell) failMisnamed(ctx actor.Context, m misnamed) (event, bool) {
	pid := m.rec.child.PID
	if h.byPID[pid] != m.rec || h.startsAnew(ctx, m.rec) {
		return nil, false
	}
	ctx.Stop(pid)
	return failed{m.rec.of, m.rec.count.begun(), m.why, time.Now(), pid.GetId()}, true
}

// startsAnew reports whether a child is misnamed and has not begun. It is then stopped, and its start goes on under its own name, because a
// failed first start would end the supervisor. The child's panic and its end can overtake the misnamed, so they come here too.
func (h *shell) startsAnew(ctx actor.Context, rec *record) bool {
	f := rec.refused.Load()
	if f == nil || rec.isUp || rec.told {
		return false
	}
	ctx.Stop(rec.child.PID)
	h.forget(rec)
	h.awaitName(ctx, h.waitOf(*f))
	return true
}

func (h *shell) waitOf(f spawn) *nameWait {
	return &nameWait{rec: &record{of: f.of}, name: f.id, spawn: func(ctx actor.Context) error { return h.spawnAs(ctx, f, f.id) }}
}

func (h *shell) awaitName(ctx actor.Context, w *nameWait) {
	ctx.Logger().Warn("a persistent child waits for its name, which an abandoned actor has",
		slog.String("supervisor", ctx.Self().GetId()), slog.String("child", w.name))
	h.nameWaits[w.rec.gen] = w
	w.holder, w.since = bearerOf(ctx.ActorSystem(), ctx.Self().GetId()+"/"+w.name), time.Now()
	h.openLapse(ctx.Self(), w.holder)
	process.After(ctx, nameLookEvery, w)
}

// openLapse records that a child needs the name of holder. Any goroutine may call it.
func (h *shell) openLapse(self *actor.PID, holder bearer) {
	h.lapses.open(self, h.line.with(holder.name), holder)
}

// lookForName spawns the child if its name is free. It returns an event if the spawn has failed.
func (h *shell) lookForName(ctx actor.Context, w *nameWait) (event, bool) {
	if h.nameWaits[w.rec.gen] != w {
		return nil, false
	}
	err := actor.ErrNameExists
	switch {
	case w.isCancelled:
	case !w.holder.lives():
		err = w.spawn(ctx)
	case time.Since(w.since) < maxNameWait:
		process.After(ctx, nameLookEvery, w)
		return nil, false
	default:
		err = fmt.Errorf("%w %s, which an abandoned one still has: %w", errNameHeld, w.holder.name, err)
	}
	delete(h.nameWaits, w.rec.gen)
	if err != nil {
		w.rec.lose()
	}
	return unspawned{w.rec.of, err, time.Now()}, err != nil
}

// noteEnd tells the lapses below a supervisor how it ends. They are dismissed if it is a root whose owner has stopped it, or gets its failure
// from StartWait. Below a parent, both may be part of a restart.
func (h *shell) noteEnd(ctx actor.Context) {
	self, isBehaviour := ctx.Actor().(interface{ IsStartAwaited() bool })
	isKnownToOwner := h.isToldToStop || (isBehaviour && self.IsStartAwaited())
	switch name := h.line.name(); {
	case h.line.hasRoot(name) && isKnownToOwner:
		h.lapses.dismissRoot(name)
	case !h.hasStarted:
		h.lapses.reopen(name, h.bornAt)
	case !h.isToldToStop:
		h.lapses.reopen(name, time.Now().Add(-min(h.spec.Period, time.Since(h.bornAt))))
	}
}
