package app

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/internal/departure"
	"github.com/gendac/gendac/behaviours/plumbing/monotonic"
	"github.com/gendac/gendac/behaviours/process"
)

// heldOffHeader tells the other workers of a broadcast pool, which share an envelope, that its message has been sent back.
const heldOffHeader = "gendac-held-off"

// claim reports whether a front may have a message, which has otherwise gone back through the door or was refused. The stamp is either the
// given one or in the header, and claim takes it off.
func (g *mailGuard) claim(envelope *actor.MessageEnvelope, stamp departure.Stamp) bool {
	return g.claimAt(envelope, stamp, monotonic.Now())
}

func (g *mailGuard) claimAt(envelope *actor.MessageEnvelope, stamp departure.Stamp, now time.Duration) bool {
	if stamp.Ticket == 0 { // only a stamp in a header needs the lock: a message of the shortcut shares its envelope with nobody
		g.stamps.Lock()
		defer g.stamps.Unlock()
		stamp = departure.TakeStamp(envelope)
	}
	if stamp.Ticket == 0 { // the message has come by another way, or another worker has claimed it
		return envelope.GetHeader(heldOffHeader) == ""
	}
	leaving := &g.role().departure
	leaving.Meter.Begin()
	if !g.servesAt(now) {
		leaving.Close() // the controller may not know yet that the lease has ended
	}
	call, _ := envelope.Message.(*process.Request)
	if leaving.Claim(envelope, stamp, call) {
		if departure.IsFutureRequest(envelope) {
			envelope.Sender = g.awaitAnswerTo(envelope.Sender)
		}
		return true
	}
	envelope.Header = map[string]string{heldOffHeader: "yes"} // the sender may use its own map again
	return false
}

// Waiting implements departure.Queued.
func (g *mailGuard) Waiting() int {
	messages := g.route.holding()
	for _, a := range g.tree.livingFronts() {
		messages += max(a.backlog(), 0)
	}
	return messages
}

// turnAway refuses a message that no actor will get, unless it goes back through the door.
func (g *mailGuard) turnAway(who *actor.PID, envelope *actor.MessageEnvelope) {
	if g.claim(envelope, departure.Stamp{}) {
		refuse(g.tree.system, who, envelope)
	}
}

// passTo gives a message of the door to the actor that takes it, or to a router. A router may drop or unwrap it, or have routees outside
// of the tree, so the door cannot rely on a claim. It then keeps no copy, and a worker that finds the door closed sends the message back.
func (g *mailGuard) passTo(proc actor.Process, pid *actor.PID, isRouter bool, envelope *actor.MessageEnvelope) {
	if stamp := departure.StampOf(envelope); isRouter && stamp.Ticket != 0 {
		departure.TakeStamp(envelope)
		if !g.role().departure.Claim(envelope, stamp, nil) {
			return
		}
		envelope = actor.WrapEnvelope(stamp.PutOn(envelope))
	}
	proc.SendUserMessage(pid, delegate(envelope, pid, g.route.front()))
}

// keepsOut reports whether a front has sent a message back. For a call, it tells Request.Take of a backlog behind the front.
func (a *treeActor) keepsOut(envelope *actor.MessageEnvelope, now time.Duration) bool {
	g := a.guard
	if _, isCall := envelope.Message.(*process.Request); isCall {
		g.calls.Tally().LookBehind(g.tree.longestMailbox)
	}
	return !g.claimAt(envelope, a.postedStamp(envelope), now)
}

// refuseLate refuses a message that has come after the role. A refusal is not refused in its turn.
func (g *mailGuard) refuseLate(who *actor.PID, envelope *actor.MessageEnvelope) {
	if _, isRefusal := envelope.Message.(*actor.DeadLetterResponse); !isRefusal && !process.IsInternal(envelope.Message) {
		g.late.Add(1)
		refuse(g.tree.system, who, envelope)
	}
}

// refuse tells the sender that nobody has handled a message.
func refuse(system *actor.ActorSystem, who *actor.PID, envelope *actor.MessageEnvelope) {
	if call, is := envelope.Message.(*process.Request); is {
		call.Refuse(who)
		return
	}
	system.DeadLetter.SendUserMessage(who, envelope)
}

// Reclaim takes a message from the mailbox of an actor that has ended, and reports whether it has gone back through the door, or is kept
// for a restart.
func (a *treeActor) Reclaim(msg any) bool {
	if a.inheritedMail().postpones(msg) {
		return true
	}
	var stamp departure.Stamp
	if p, isPosted := msg.(*posted); isPosted {
		msg, stamp = &p.envelope, p.stamp
	}
	envelope, isEnvelope := msg.(*actor.MessageEnvelope)
	if a.isSoleTop() {
		a.guard.role().departure.Close()
	}
	hasGoneBack := a.isFront() && isEnvelope && !a.guard.claim(envelope, stamp)
	return hasGoneBack || a.keep(msg)
}

// hasEndedWithFront reports whether an actor that has ended is a front, or was stopped because one above it or the whole tree is ending.
func (a *treeActor) hasEndedWithFront() bool {
	for above := a; above != nil; above = above.spawner {
		if above.isFront() && above.stoppingAt.Load() != nil {
			return true
		}
	}
	return a.guard.isOnItsWayOut()
}

// dispose takes a message that Proto.Actor would drop in silence, since its actor has ended. The message goes back through the door, is
// kept or is refused. Where the user has ended an ordinary child, it is dropped as in Proto.Actor.
func (a *treeActor) dispose(msg any) {
	if a.Reclaim(msg) || !a.hasEndedWithFront() {
		return
	}
	if p, isPosted := msg.(*posted); isPosted {
		msg = &p.envelope
	}
	switch body := actor.UnwrapEnvelopeMessage(msg).(type) {
	case *process.Request:
		if a.isSoleTop() || body.Withhold() { // another worker of a broadcast pool may have taken it
			body.Refuse(a.pid)
		}
	case process.TopicDelivery: // the mailbox has unpacked its events
		if sender := actor.UnwrapEnvelopeSender(msg); sender != nil {
			a.guard.tree.system.Root.Send(sender, body.GetAutoResponse(nil))
		}
	case actor.SystemMessage, actor.AutoReceiveMessage, actor.MessageBatch, *actor.DeadLetterResponse, promotion:
	default:
		if !process.IsInternal(body) {
			a.guard.tree.system.DeadLetter.SendUserMessage(a.pid, msg)
		}
	}
}
