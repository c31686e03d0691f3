package entity

import (
	"context"
	"strings"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
)

// observers lets a sender find the observer of its system without a lock. It is nil while no system has one.
var observers atomic.Pointer[map[*actor.ActorSystem]*entityhost.Observer]

func entityAttributes(group, key string) trace.SpanStartEventOption {
	return trace.WithAttributes(attribute.String("gendac.group", group), attribute.String("gendac.key", strings.ToValidUTF8(key, "\uFFFD")))
}

// childSpan records a stage that is over.
func childSpan(tracer trace.Tracer, parent trace.Span, stage entityhost.Stage, from time.Time, took time.Duration) {
	_, span := tracer.Start(trace.ContextWithSpan(context.Background(), parent), string(stage), trace.WithTimestamp(from))
	span.End(trace.WithTimestamp(from.Add(took)))
}
