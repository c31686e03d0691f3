package actorfence_test

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app/fence/actorfence"
)

// A printer refuses the active of epoch 7 once it has heard from that of epoch 8.
func Example() {
	system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
	defer system.Shutdown()
	gate := &actorfence.Gate{}
	printer := system.Root.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
		if _, is := ctx.Message().(string); is {
			ctx.Respond("printed")
		}
	}, actor.WithReceiverMiddleware(gate.Receiver)))
	for _, epoch := range []uint64{7, 8, 7} {
		sender := system.Root.Copy().WithSenderMiddleware(actorfence.Sender("till", epoch))
		_, err := sender.RequestFuture(printer, "receipt", time.Minute).Result()
		fmt.Println("epoch", epoch, "is admitted:", err == nil)
	}
	// Output:
	// epoch 7 is admitted: true
	// epoch 8 is admitted: true
	// epoch 7 is admitted: false
}
