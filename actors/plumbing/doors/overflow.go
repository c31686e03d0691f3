package doors

import (
	"fmt"
	"log/slog"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
)

// SizeOf returns the bytes with which a message counts while it waits.
func SizeOf(envelope any) int64 {
	msg := actor.UnwrapEnvelopeMessage(envelope)
	if call, is := msg.(*process.Request); is {
		msg = call.Body
	}
	return quota.SizeOf(msg)
}

// Overflow refuses a message for which a door or a router has no room. A call gets process.ErrOverload, and any other message becomes a dead
// letter. Overflow may run user code.
func Overflow(system *actor.ActorSystem, full *quota.Account, me *actor.PID, envelope any) {
	overflow := full.CountRefusal()
	if overflow.Refused == 1 {
		system.Logger().Warn("messages are refused, because too many wait", slog.String("instance", full.Instance), slog.String("reason", overflow.String()))
	}
	if call, is := actor.UnwrapEnvelopeMessage(envelope).(*process.Request); is {
		process.Respond(call.From, nil, fmt.Errorf("%w: %v", process.ErrOverload, overflow))
		return
	}
	system.DeadLetter.SendUserMessage(me, envelope)
}
