package departure

import (
	"testing"

	"github.com/asynkron/protoactor-go/actor"
)

type batch struct{}

func (batch) GetMessages() []any { return nil }

func TestADeliveryOfPubSubIsNoFutureRequest(t *testing.T) {
	for msg, want := range map[any]bool{"request": true, batch{}: false} {
		if got := IsFutureRequest(&actor.MessageEnvelope{Message: msg, Sender: actor.NewPID("", "future$1")}); got != want {
			t.Errorf("%T: %t", msg, got)
		}
	}
}
