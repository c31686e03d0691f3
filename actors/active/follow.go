package active

import (
	"context"
	"iter"

	"github.com/asynkron/protoactor-go/actor"
)

// An Activation says which member the cluster has chosen to be active, and under which epoch. The zero value means nobody.
type Activation struct {
	Member string
	Epoch  uint64
}

// Follow yields the present activation, and then each other one that this member learns of, until ctx ends or the member does. Epochs only
// rise. A slow reader skips activations, but always gets the latest.
//
// An activation is a decision of the cluster. Its Start may not have returned yet. If its member is lost, it stays until the cluster has
// chosen a successor. A member that is cut off learns of nothing. So use Follow to reconnect or to subscribe again, never to decide who may act.
func (t *Target) Follow(ctx context.Context) iter.Seq[Activation] {
	return func(yield func(Activation) bool) {
		var told Activation
		for first := true; ctx.Err() == nil; first = false {
			changed := t.source.Changed() // before the read, so that no change falls between the two
			if changed == nil {
				return
			}
			if now := t.source.Activation(); first || now != told {
				if told = now; !yield(now) {
					return
				}
			}
			select {
			case <-changed:
			case <-ctx.Done():
			}
		}
	}
}

// Changed is the message that Monitor sends.
type Changed struct {
	Instance string // as Target.String returns it
	Activation
}

// IgnoreDeadLetterLogging keeps protoactor quiet when the watcher has just ended.
func (*Changed) IgnoreDeadLetterLogging() {}

// Monitor sends an actor of this member a *Changed for each activation that Follow yields, the present one first. It returns at once. The monitor
// ends with ctx, with the member, or at the first change after the watcher has ended.
func (t *Target) Monitor(ctx context.Context, watcher *actor.PID) {
	go func() {
		for now := range t.Follow(ctx) {
			if _, lives := t.system.ProcessRegistry.GetLocal(watcher.GetId()); !lives {
				return
			}
			t.system.Root.Send(watcher, &Changed{Instance: t.instance, Activation: now})
		}
	}()
}
