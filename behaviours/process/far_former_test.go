package process_test

import (
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// A member of 0.8 sends such a frame while its link is being made.
func TestACallInAProtobufFrameIsServed(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		port := process.Connect(system, mute{})
		defer port.Close()
		asked := make(chan any, 1)
		pid := system.Root.Spawn(actor.PropsFromFunc(func(c actor.Context) {
			if call, is := c.Message().(*process.Request); is {
				asked <- call.Body
				process.Respond(call.From, nil, nil)
			}
		}))
		body, _ := anypb.New(wrapperspb.String("hello"))
		ask := &wire.Ask{Ref: &wire.Ref{Incarnation: 7, Seq: 1}, To: pid.GetId(), Body: &wire.Payload{Value: body}, Within: 1e9}
		frame, _ := proto.Marshal(&wire.Frame{What: &wire.Frame_Ask{Ask: ask}})
		port.Arrived("b:1", frame)
		if got := <-asked; got.(*wrapperspb.StringValue).GetValue() != "hello" {
			t.Errorf("asked %v", got)
		}
	})
}
