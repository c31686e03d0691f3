package hostapi

import (
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"
)

// Proto.Actor frees an actor's name before the actor handles Stopped, where a persistent one may still write to its journal. So BearerOf
// counts that actor as the bearer of its name until Stopped has returned. The registry is left as Proto.Actor has it.

// BearerOf returns the process that has a name, or nil.
func BearerOf(system *actor.ActorSystem, name string) actor.Process {
	if proc, isTaken := system.ProcessRegistry.GetLocal(name); isTaken { // first, because a closing becomes final before the name is freed
		return proc
	}
	if c := closingsOf(system).find(name); c != nil && c.isFinal.Load() {
		return c.process
	}
	return nil
}

// NoteClosing is an option that shows a persistent actor to BearerOf while it handles Stopped.
func NoteClosing(props *actor.Props) {
	precedeMiddleware(props, func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			switch envelope.Message.(type) {
			case *actor.Stopping, *actor.Terminated, *actor.Stopped:
				if _, is := c.Actor().(persistent); is {
					closingsOf(c.ActorSystem()).receive(next, c, envelope)
					return
				}
			}
			next(c, envelope)
		}
	})
}

// A closing is a persistent actor that has begun to stop. Until it is final, it has its name only by the registry, from which a member takes
// the names of an abandoned tree.
type closing struct {
	process actor.Process
	isFinal atomic.Bool // only Stopped is left
}

// closings are those of one actor system.
type closings struct{ byName sync.Map }

var closingsID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*closings) ExtensionID() extensions.ExtensionID { return closingsID }

func closingsOf(system *actor.ActorSystem) *closings {
	return ExtensionOf(system, closingsID, func(*actor.ActorSystem) *closings { return &closings{} })
}

func (all *closings) find(name string) *closing {
	entry, _ := all.byName.Load(name)
	c, _ := entry.(*closing)
	return c
}

// receive delivers Stopping, Terminated or Stopped to a persistent actor. Stopped follows the first of the others that leaves it no child.
func (all *closings) receive(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	name, registry := c.Self().GetId(), c.ActorSystem().ProcessRegistry
	switch envelope.Message.(type) {
	case *actor.Stopping:
		if proc, hasName := registry.GetLocal(name); hasName {
			all.byName.Store(name, &closing{process: proc})
		}
	case *actor.Stopped:
		defer all.byName.Delete(name)
		if own := all.find(name); own != nil { // another middleware may have caught a panic of Stopping
			own.isFinal.Store(true)
		}
	}
	next(c, envelope)
	own := all.find(name)
	if own == nil {
		return
	}
	bearer, _ := registry.GetLocal(name)
	if parent, is := c.(actor.Context); is && bearer == own.process && len(parent.Children()) == 0 {
		own.isFinal.Store(true)
	}
}
