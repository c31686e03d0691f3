package grain

import (
	"maps"
	"sync"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
)

// activations are the grains of one kind that Proto.Actor's cluster runs in this process. An actor that is spawned while the kind is retired
// is no activation: its grain sees no message, and the actor refuses one request and stops.
type activations struct {
	mu      sync.RWMutex
	retired bool
	live    map[*actor.PID]activation
}

type activation struct {
	system     *actor.ActorSystem
	terminated chan struct{}
}

// gated returns a copy of the kind whose grains are counted.
func (all *activations) gated(kind *cluster.Kind) *cluster.Kind {
	gate := func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			if !all.admits(c, envelope.Message) {
				refuse(c, kind.Kind, envelope)
				return
			}
			if _, ends := envelope.Message.(*actor.Stopped); ends {
				defer all.remove(c.Self())
			}
			next(c, envelope)
		}
	}
	gated := *kind
	gated.Props = kind.Props.Clone(actor.WithReceiverMiddleware(gate))
	return &gated
}

func (all *activations) admits(c actor.ReceiverContext, msg any) bool {
	if _, starts := msg.(*actor.Started); starts {
		all.add(c)
	}
	all.mu.RLock()
	defer all.mu.RUnlock()
	_, isLive := all.live[c.Self()]
	return isLive
}

func (all *activations) add(c actor.ReceiverContext) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if _, restarts := all.live[c.Self()]; restarts || all.retired {
		return
	}
	if all.live == nil {
		all.live = map[*actor.PID]activation{}
	}
	all.live[c.Self()] = activation{c.ActorSystem(), make(chan struct{})}
}

func (all *activations) remove(pid *actor.PID) {
	all.mu.Lock()
	defer all.mu.Unlock()
	close(all.live[pid].terminated)
	delete(all.live, pid)
}

// retire stops each grain behind the messages that it has, and returns channels that are closed at their ends.
func (all *activations) retire() (terminated []chan struct{}) {
	all.mu.Lock()
	all.retired = true
	live := maps.Clone(all.live)
	all.mu.Unlock()
	for pid, a := range live {
		a.system.Root.Poison(pid)
		terminated = append(terminated, a.terminated)
	}
	return terminated
}

func (all *activations) resume() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.retired = false
}

func refuse(c actor.ReceiverContext, kind string, envelope *actor.MessageEnvelope) {
	switch envelope.Message.(type) {
	case *actor.Started, *cluster.ClusterInit, *actor.Stopping, *actor.Stopped:
		return
	}
	root := c.ActorSystem().Root
	if envelope.Sender != nil {
		root.Send(envelope.Sender, cluster.NewGrainErrorResponsef(cluster.ErrorReason_FAILED_PRECONDITION,
			"the kind %s has left Proto.Actor's cluster: call it through a grain.Router after Move", kind))
	}
	if _, isPill := envelope.Message.(*actor.PoisonPill); isPill {
		root.Stop(c.Self())
		return
	}
	root.Poison(c.Self())
}
