package journal

import (
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// Guard is an option that puts each actor of the Props, and all its descendants, below the Fence that Of returns for that actor, and below
// role, which may be nil. It comes after the user's receiver middleware and mailbox.
func Guard(role *Fence) actor.PropsOption { return guard{role: role}.apply }

// A guard has the fences that an actor passes on to its children.
type guard struct {
	role *Fence
	root *actor.PID // the ancestor whose Props have got Guard; nil in that actor itself
}

func (g guard) apply(props *actor.Props) {
	hostapi.WithCellIfPlain(props) // a refused write panics, which must not halt a stop
	hostapi.PrecedeMiddleware(props, atStart(g.attach))
	hostapi.PrecedeSpawnMiddleware(props, g.passOn)
}

// at returns the guard as an actor of its Props has it.
func (g guard) at(self *actor.PID) guard {
	if g.root == nil {
		g.root = self
	}
	return g
}

// guardedProps are the user's Props with a guard. Children of the same Props in a row share them.
type guardedProps struct {
	guard         guard
	source, props actor.Props
}

func (g guard) passOn(next actor.SpawnFunc) actor.SpawnFunc {
	var latest atomic.Pointer[guardedProps]
	return func(system *actor.ActorSystem, id string, props *actor.Props, parent actor.SpawnerContext) (*actor.PID, error) {
		below, made := g.at(parent.Self()), latest.Load()
		if made == nil || made.guard != below || !hostapi.AreSame(&made.source, props) {
			made = &guardedProps{guard: below, source: *props, props: *props}
			below.apply(&made.props)
			latest.Store(made)
		}
		return next(system, id, &made.props, parent)
	}
}

// GuardEach is an option that puts the actors of the Props, but not their descendants, below the Fence that fence returns when one starts. It
// comes after the user's receiver middleware.
func GuardEach(fence func() *Fence) actor.PropsOption {
	first := atStart(func(c actor.ReceiverContext) actor.ReceiverContext { return attach(c, fence()) })
	return func(props *actor.Props) { hostapi.PrecedeMiddleware(props, first) }
}

// atStart is a middleware that replaces the context with which a persistent actor gets Started.
func atStart(replace func(actor.ReceiverContext) actor.ReceiverContext) actor.ReceiverMiddleware {
	return func(next actor.ReceiverFunc) actor.ReceiverFunc {
		return func(c actor.ReceiverContext, envelope *actor.MessageEnvelope) {
			if _, starts := envelope.Message.(*actor.Started); starts && hostapi.IsPersistent(c.Actor()) {
				c = replace(c)
			}
			next(c, envelope)
		}
	}
}

func (g guard) attach(c actor.ReceiverContext) actor.ReceiverContext {
	own := Of(g.at(c.Self()).root)
	if g.role != nil {
		c = attach(c, g.role)
	}
	return attach(c, own)
}

// attach puts one actor below a Fence. A receiver middleware before persistence.Using calls it at Started, and passes on the context that
// it returns.
func attach(c actor.ReceiverContext, fence *Fence) actor.ReceiverContext {
	mixin, isPersistent := hostapi.MixinOf(c.Actor())
	full, isFull := c.(actor.Context)
	if !isPersistent || !isFull {
		return c
	}
	if w := writerOf(c.Actor()); w != nil { // the producer has returned the value of an earlier actor
		*mixin.Provider = w.ProviderState
	}
	return &startContext{Context: full, mixin: mixin, fence: fence}
}

// A startContext is what persistence.Using gets at Started. The Mixin asks it for Self after it has got its provider, and before it uses
// that. No other moment lets a writer come between the two.
type startContext struct {
	actor.Context
	mixin hostapi.Mixin
	fence *Fence // nil once the writer has it
}

// Self implements actor.Context.
func (c *startContext) Self() *actor.PID {
	self := c.Context.Self() // the embedded context may be the startContext of another Fence
	if c.fence == nil || *c.mixin.Provider == nil {
		return self
	}
	w, exists := (*c.mixin.Provider).(*writer)
	if !exists {
		w = &writer{ProviderState: *c.mixin.Provider, name: c.mixin.Name, flights: flightsOf(c.ActorSystem())}
		*c.mixin.Provider = w
	}
	w.fences = append(w.fences, c.fence)
	c.fence.hasWriters.Store(true)
	c.fence = nil
	return self
}
