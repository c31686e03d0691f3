package gendactest

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

var _ app.Relay = (*watchedApp)(nil)

// Relay keeps sender and header for an application that wants them, such as one of app.Props.
func (w *watchedApp) Relay(ctx *app.Context, envelope *actor.MessageEnvelope) {
	if relay, is := w.App.(app.Relay); is {
		relay.Relay(ctx, envelope)
		return
	}
	w.Receive(ctx, envelope.Message)
}
