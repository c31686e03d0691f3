package app

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/process"
)

// A message from outside passes the instance's mailbox, so that a user's mailbox or dispatcher can block only the instance. If the top actor
// has the defaults for both, the door posts to it directly.

// OnlyRelays tells the controller that no user code stands between the instance and the tree. A type that embeds the App lacks this method.
func (*actorApp) OnlyRelays() bool { return true }

// A posted is a message that has taken the shortcut. The top actor's invoker unwraps it.
type posted struct {
	envelope actor.MessageEnvelope
	stamp    departure.Stamp
}

// Contents implements hostapi.Parcel.
func (p *posted) Contents() *actor.MessageEnvelope { return &p.envelope }

// Post implements departure.Tree.
func (g *mailGuard) Post(envelope any, stamp departure.Stamp) bool {
	top := g.plainTop.Load()
	if top == nil || isBatch(envelope) || g.tree.has(stopping) || g.route.hasCallee.Load() { // the mailbox unpacks a batch
		return false
	}
	p := &posted{envelope: *actor.WrapEnvelope(envelope), stamp: stamp}
	if call, is := p.envelope.Message.(*process.Request); is {
		p.envelope.Message = call.Delegate(top.pid, g.route.front())
	}
	top.proc.SendUserMessage(top.pid, p)
	return true
}

// postedStamp returns the stamp of the message that a front handles, if that has taken the shortcut.
func (a *treeActor) postedStamp(envelope *actor.MessageEnvelope) departure.Stamp {
	if g := a.guard; a.isTop && g.posted != nil && &g.posted.envelope == envelope {
		return g.posted.stamp
	}
	return departure.Stamp{}
}
