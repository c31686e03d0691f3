package entity_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestAHeaderGoesOneHopAndBaggageAllTheWay(t *testing.T) {
	state, _ := trace.ParseTraceState("a=b")
	span := trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID{1}, SpanID: trace.SpanID{2}, TraceState: state, Remote: true})
	for name, want := range map[string]trace.SpanContext{"with a span": span, "without": {}} {
		t.Run(name, func(t *testing.T) {
			var group *entity.Group
			seen := make(chan string, 10)
			props := actor.PropsFromFunc(func(c actor.Context) {
				if _, is := c.Message().(*wrapperspb.StringValue); !is {
					return
				}
				e := entity.From(c)
				traced := trace.SpanContextFromContext(e.Context()).Equal(want)
				seen <- fmt.Sprintf("%s %q %s %v", e.Key(), c.MessageHeader().Get("token"), baggage.FromContext(e.Context()), traced)
				switch e.Key() {
				case "cast":
					e.Send(entity.Address{Group: "notes", Key: "durable"}, wrapperspb.String(""))
				case "call":
					_, err := entity.Call[any](e.Context(), group, "nested", wrapperspb.String(""))
					c.Respond(err)
				case "nested":
					c.Respond(nil)
				}
			})
			runProps(t, props, entity.Config{}, func(t *testing.T, s *site) {
				group = s.Group
				bags, _ := baggage.Parse("tenant=acme")
				ctx := baggage.ContextWithBaggage(trace.ContextWithSpanContext(context.Background(), want), bags)
				ctx = entity.WithHeader(entity.WithHeader(ctx, "token", "a\x00&b=ü"), "other", "")
				_, err := entity.Call[any](ctx, group, "call", wrapperspb.String(""))
				if err := errors.Join(err, group.Cast(ctx, "cast", wrapperspb.String(""))); err != nil {
					t.Fatal(err)
				}
				actorstest.Sleep(0)
				for _, line := range []string{`call "a\x00&b=ü"`, `nested ""`, `cast "a\x00&b=ü"`, `durable ""`} {
					if got := <-seen; got != line+" tenant=acme true" {
						t.Errorf("got %s, want %s", got, line)
					}
				}
				huge := entity.WithHeader(ctx, "token", strings.Repeat("x", 32<<10))
				if err := group.Cast(huge, "cast", wrapperspb.String("")); !errors.Is(err, entity.ErrTooLarge) {
					t.Errorf("a huge header: %v", err)
				}
			})
		})
	}
}
