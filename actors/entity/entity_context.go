package entity

import (
	"errors"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// An actorContext notices the ways in which protoactor lets an actor answer, or go on after its turn. Future is the parameter of
// ReenterAfter: a pointer in older versions of Proto.Actor, and an interface in newer ones.
type actorContext[Future any] struct {
	actor.Context
	entity       *Entity
	reenterAfter func(actor.Context, Future, func(any, error))
}

// newActorContext lets the compiler infer Future.
func newActorContext[Future any](e *Entity, c actor.Context, reenterAfter func(actor.Context, Future, func(any, error))) *actorContext[Future] {
	return &actorContext[Future]{c, e, reenterAfter}
}

// decorate runs while an actor is spawned, at the latest when adopt gives it its extension.
func (u *unit) decorate(next actor.ContextDecoratorFunc) actor.ContextDecoratorFunc {
	return func(c actor.Context) actor.Context {
		return newActorContext(u.startingAs(c.Self()), next(c), actor.Context.ReenterAfter)
	}
}

// Receive implements actor.Context. Every call to the PID comes this way, also one that a behaviour has made of a RequestFuture.
func (c *actorContext[Future]) Receive(envelope *actor.MessageEnvelope) {
	if call, is := envelope.Message.(*process.Request); is && c.entity.current == nil {
		held := *envelope
		held.Message = c.entity.holdAnswerOf(call)
		envelope = &held
	}
	c.Context.Receive(envelope)
}

// Respond implements actor.Context. An error that answers a cast or a durable message says that it has failed.
func (c *actorContext[Future]) Respond(msg any) {
	e, sender := c.entity, c.Context.Sender()
	err, isError := msg.(error)
	switch {
	case sender == nil && isError && e.current != nil:
		e.current.fail(err)
	case sender == nil || e.slot.unit.isJob(sender):
		c.Context.Respond(msg)
	default:
		e.holdMessage(c.Context.Send, sender, msg)
	}
}

// Send implements actor.Context. A message to an actor that has asked the entity is an answer.
func (c *actorContext[Future]) Send(to *actor.PID, msg any) {
	if c.entity.held.isOwed(to) {
		c.entity.holdMessage(c.Context.Send, to, msg)
		return
	}
	c.Context.Send(to, msg)
}

// Request implements actor.Context, like Send.
func (c *actorContext[Future]) Request(to *actor.PID, msg any) {
	if c.entity.held.isOwed(to) {
		c.entity.holdMessage(c.Context.Request, to, msg)
		return
	}
	c.Context.Request(to, msg)
}

// Sender implements actor.Context.
func (c *actorContext[Future]) Sender() *actor.PID {
	c.mayAnswer()
	e, sender := c.entity, c.Context.Sender()
	if e.plain && isFuture(sender) {
		e.held.expectLater(sender, e.slot.unit.Timeout)
	}
	return sender
}

// Forward implements actor.Context.
func (c *actorContext[Future]) Forward(to *actor.PID) {
	if _, isSystem := c.Message().(actor.SystemMessage); isSystem { // Proto.Actor refuses such a message only if it has no envelope
		return
	}
	c.mayAnswer()
	c.Context.Forward(to)
}

func (c *actorContext[Future]) mayAnswer() {
	if e := c.entity; e.plain && e.current != nil {
		e.current.MayAnswer = true
	}
}

var errStash = errors.New("entity: Stash keeps a message for a restart, and an entity is never restarted")

// Stash implements actor.Context.
func (c *actorContext[Future]) Stash() {
	if j := c.entity.current; j != nil {
		j.fail(errStash)
	}
	c.Context.Stash()
}

// ReenterAfter implements actor.Context. The continuation is a turn of the same job.
func (c *actorContext[Future]) ReenterAfter(f Future, then func(result any, err error)) {
	e := c.entity
	j := e.current
	if j != nil {
		j.MayAnswer, j.Interleaves = true, true
		j.Continuations++
	}
	resume := func(result any, err error) {
		if e.isEnding() || e.slot.abandoned.Load() {
			return
		}
		e.current, e.sawOther = j, true
		if j == nil {
			e.held.expect(c.Context.Sender(), process.From{})
		} else {
			j.Ran = true
		}
		then(result, err)
		if j != nil {
			j.Continuations--
		}
		e.handled()
	}
	c.reenterAfter(c.Context, f, func(result any, err error) { e.slot.giveWay(func() { resume(result, err) }) })
}
