package remoting

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
)

func TestWhatIsTooLargeIsNoLostConnection(t *testing.T) {
	a, b := pair(t)
	large := wrapperspb.Bytes(make([]byte, MaxBody+1))
	pid := b.system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
		switch c.Message().(type) {
		case *process.Request, *wrapperspb.BytesValue:
			c.Respond(large)
		}
	}))
	defer b.system.Root.Stop(pid)
	for request, want := range map[*wrapperspb.BytesValue]error{large: process.ErrUnsupported, wrapperspb.Bytes(nil): process.ErrBadReply} {
		_, err := process.Call[any](t.Context(), a.system, actor.NewPID(pid.GetAddress(), pid.GetId()), request)
		if !errors.Is(err, want) || errors.Is(err, process.ErrNodeDown) {
			t.Errorf("got %v, want %v", err, want)
		}
		patience, ofFuture := time.Minute, actor.ErrDeadLetter
		if request != large { // a dead letter would say that the request was not handled
			patience, ofFuture = 500*time.Millisecond, actor.ErrTimeout
		}
		if err := a.system.Root.RequestFuture(actor.NewPID(pid.GetAddress(), pid.GetId()), request, patience).Wait(); !errors.Is(err, ofFuture) {
			t.Errorf("a future has got %v, want %v", err, ofFuture)
		}
	}
}
