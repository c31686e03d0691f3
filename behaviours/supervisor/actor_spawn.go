package supervisor

import (
	"errors"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
	"github.com/gendac/gendac/behaviours/process"
)

// An abandoned child keeps its name, so its successor gets a substitute. Package journal gives the persistent actors at and below that
// successor the journals of the child's own name.

func (h *shell) spawn(ctx actor.Context, f spawn) {
	err := h.spawnAs(ctx, f, f.name)
	if errors.Is(err, actor.ErrNameExists) { // an earlier incarnation of this supervisor has abandoned the holder
		err = h.spawnAs(ctx, f, substituteFor(ctx, f.name))
	}
	if err != nil {
		ctx.Send(ctx.Self(), unspawned{f.of, err, time.Now()})
	}
}

func substituteFor(ctx actor.Context, name string) string {
	return name + "~" + hostapi.NextID(ctx.ActorSystem())
}

// standingIn returns the Props for a child that is spawned as substitute in place of own.
func standingIn(ctx actor.Context, props *actor.Props, substitute, own string) *actor.Props {
	below := ctx.Self().GetId() + "/"
	return props.Clone(journal.StandIn(below+substitute, below+own))
}

func (h *shell) spawnAs(ctx actor.Context, f spawn, name string) error {
	rec := &record{of: f.of}
	system, self := ctx.ActorSystem(), ctx.Self()
	if name != f.id {
		f.child.Props = standingIn(ctx, f.child.Props, name, f.id)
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
