package process_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// Calls that follow each other use one slot, whose timer may still be set for an earlier or a later deadline.
func TestEachCallOfASlotEndsAtItsOwnDeadline(t *testing.T) {
	everywhere(t, func(t *testing.T, a, b *actor.ActorSystem) {
		pid := handle(b, func(from process.From, req process.Encoded) bool {
			if textOf(req) == "answer" {
				process.RespondEncoded(from, req)
			}
			return true
		})
		for _, ctx := range []context.Context{context.Background(), t.Context()} {
			for _, c := range []struct{ earlier, pause, own time.Duration }{
				{earlier: time.Second, own: 3 * time.Second},
				{earlier: 3 * time.Second, own: time.Second},
				{earlier: time.Second, pause: 2 * time.Second, own: time.Second},
			} {
				call := process.EncodedCall{Request: encoded("answer"), Deadline: time.Now().Add(c.earlier)}
				if _, err := process.CallEncoded(ctx, a, pid, call); err != nil {
					t.Fatal(err)
				}
				time.Sleep(c.pause)
				began := time.Now()
				_, err := process.CallEncoded(ctx, a, pid, process.EncodedCall{Request: encoded("silence"), Deadline: began.Add(c.own)})
				if took := time.Since(began); took != c.own || !errors.Is(err, process.ErrTimeout) {
					t.Errorf("%+v: %v after %v", c, err, took)
				}
			}
		}
	})
}
