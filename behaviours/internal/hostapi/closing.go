package hostapi

import (
	"log/slog"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"
)

// The successor of a persistent actor needs its name, so this file sees to the end of that actor:
//
//  1. Proto.Actor frees the name before Stopped, where the actor may still write to its journal. BearerOf counts the actor as the bearer
//     until Stopped has returned. The registry is left as Proto.Actor has it.
//  2. After a panic during a stop, Proto.Actor would never free the name. That panic is logged, and the stop goes on.

// BearerOf returns the process that has a name, or nil.
func BearerOf(system *actor.ActorSystem, name string) actor.Process {
	if proc, isTaken := system.ProcessRegistry.GetLocal(name); isTaken { // first, because a closing becomes final before the name is freed
		return proc
	}
	if c := closingsOf(system).latest(name, func(c *closing) bool { return c.isFinal.Load() }); c != nil {
		return c.process
	}
	return nil
}

// NoteClosing is an option that applies both rules to a persistent actor.
func NoteClosing(props *actor.Props) {
	precedeMiddleware(props, func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			switch envelope.Message.(type) {
			case *actor.Stopping, *actor.Terminated, *actor.Stopped:
				if _, is := c.Actor().(persistent); is {
					receiveClosing(next, c, envelope)
					return
				}
			}
			next(c, envelope)
		}
	})
}

// receiveClosing delivers Stopping, Terminated or Stopped to a persistent actor. Stopped follows the first of the others that leaves it no child.
func receiveClosing(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	all, self := closingsOf(c.ActorSystem()), c.Self()
	if _, begins := envelope.Message.(*actor.Stopping); begins {
		all.add(c.ActorSystem(), self)
	}
	own := all.find(self)
	if own == nil {
		next(c, envelope)
		return
	}
	if _, ends := envelope.Message.(*actor.Stopped); ends {
		own.isFinal.Store(true) // an outer middleware may have kept the last Terminated
		defer all.remove(own)
		next(c, envelope)
		return
	}
	receiveDespitePanic(next, c, envelope)
	if parent, is := c.(actor.Context); is && len(parent.Children()) == 0 {
		own.isFinal.Store(true)
	}
}

func receiveDespitePanic(next actor.ReceiverFunc, c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
	defer func() {
		if v := recover(); v != nil {
			c.ActorSystem().Logger().Error("panic in a persistent actor that is being stopped",
				slog.String("actor", c.Self().GetId()), slog.Any("panic", v), slog.String("stack", string(debug.Stack())))
		}
	}()
	next(c, envelope)
}

// A closing is a persistent actor that has begun to stop. Until it is final, it has its name only by the registry, from which a member takes
// the names of an abandoned tree. So several can have one name.
type closing struct {
	self    *actor.PID    // the very pointer that the actor has as its own
	process actor.Process // the bearer of the name when the stop began
	isFinal atomic.Bool   // only Stopped is left
}

// closings are those of one actor system.
type closings struct {
	mu     sync.Mutex
	byName map[string][]*closing
}

var closingsID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*closings) ExtensionID() extensions.ExtensionID { return closingsID }

func closingsOf(system *actor.ActorSystem) *closings {
	return ExtensionOf(system, closingsID, func(*actor.ActorSystem) *closings { return &closings{byName: map[string][]*closing{}} })
}

func (all *closings) add(system *actor.ActorSystem, self *actor.PID) {
	proc, _ := system.ProcessRegistry.GetLocal(self.GetId())
	all.mu.Lock()
	defer all.mu.Unlock()
	all.byName[self.GetId()] = append(all.byName[self.GetId()], &closing{self: self, process: proc})
}

func (all *closings) remove(c *closing) {
	all.mu.Lock()
	defer all.mu.Unlock()
	name := c.self.GetId()
	all.byName[name] = slices.DeleteFunc(all.byName[name], func(other *closing) bool { return other.self == c.self })
	if len(all.byName[name]) == 0 {
		delete(all.byName, name)
	}
}

func (all *closings) find(self *actor.PID) *closing {
	return all.latest(self.GetId(), func(c *closing) bool { return c.self == self })
}

func (all *closings) latest(name string, matches func(*closing) bool) *closing {
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, c := range slices.Backward(all.byName[name]) {
		if matches(c) {
			return c
		}
	}
	return nil
}
