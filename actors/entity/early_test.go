package entity_test

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A timer of an earlier activation can fire while the next one is being spawned.
func TestAMessageThatMeetsAnActivationArrives(t *testing.T) {
	ticks := 0
	props := actor.PropsFromFunc(func(c actor.Context) {
		switch msg := c.Message().(type) {
		case *wrapperspb.StringValue:
			c.Respond(msg)
		case int:
			ticks++
		}
	}, actor.WithOnInit(func(c actor.Context) { c.ActorSystem().Root.Send(c.Self(), 1) }))
	runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
		_, err := entity.Call[any](t.Context(), s.Group, "a", wrapperspb.String(""))
		actorstest.Sleep(time.Second)
		if err != nil || ticks != 1 {
			t.Errorf("%d ticks have arrived: %v", ticks, err)
		}
	})
}
