package gendactest

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
)

var _ appctrl.Relay = (*watchedApp)(nil)

// Relay keeps sender and header for an application that wants them, such as one of app.Props.
func (w *watchedApp) Relay(ctx *app.Context, envelope *actor.MessageEnvelope) {
	if relay, is := w.App.(appctrl.Relay); is {
		relay.Relay(ctx, envelope)
		return
	}
	msg := envelope.Message
	if call, is := msg.(*process.Request); is { // the controller leaves this to a relay
		self := ctx.System().NewLocalPID(ctx.Instance())
		call = call.Delegate(self, self)
		if !call.Take() {
			return
		}
		msg = call
	}
	w.Receive(ctx, msg)
}

// OnlyRelays lets messages take the same way to an application of app.Props as without the watch.
func (w *watchedApp) OnlyRelays() bool {
	relay, is := w.App.(interface{ OnlyRelays() bool })
	return is && relay.OnlyRelays()
}
