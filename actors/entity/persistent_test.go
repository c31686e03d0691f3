package entity_test

import (
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A journaled actor looks like one that embeds the Mixin of Proto.Actor's persistence. It answers with its name.
type journaled struct{}

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

func (journaled) Receive(c actor.Context) {
	if busy, is := c.Message().(*wrapperspb.Int64Value); is {
		time.Sleep(time.Duration(busy.GetValue()))
		c.Respond(wrapperspb.String(c.Self().GetId()))
	}
}

func TestAPersistentEntityHasItsNameOrFails(t *testing.T) {
	props := actor.PropsFromProducer(func() actor.Actor { return journaled{} })
	runProps(t, props, entity.Config{Timeout: time.Second}, func(t *testing.T, s *site) {
		call := func(busy time.Duration) (string, error) {
			name, err := entity.Call[*wrapperspb.StringValue](t.Context(), s.Group, "a", wrapperspb.Int64(int64(busy)))
			return name.GetValue(), err
		}
		own, _ := call(0)
		_, _ = call(time.Minute)
		actorstest.Sleep(10 * time.Second)
		if name, err := call(0); err == nil || !strings.Contains(err.Error(), "its journal goes by its name") {
			t.Errorf("beside an abandoned actor: %q, %v", name, err)
		}
		actorstest.Sleep(2 * time.Minute)
		if name, err := call(0); err != nil || name != own {
			t.Errorf("afterwards: %q, %v; want %q", name, err, own)
		}
	})
}
