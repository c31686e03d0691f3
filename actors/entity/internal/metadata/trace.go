package metadata

import (
	"context"

	"go.opentelemetry.io/otel/trace"
)

// The fixed part of the field trace of wire.Request.
const (
	spanAt  = len(trace.TraceID{})
	flagsAt = spanAt + len(trace.SpanID{})
	stateAt = flagsAt + 1
)

// AppendTrace appends the span of a context, if it has one.
func AppendTrace(ctx context.Context, b []byte) []byte {
	span := trace.SpanContextFromContext(ctx)
	if !span.IsValid() {
		return b
	}
	traceID, spanID := span.TraceID(), span.SpanID()
	b = append(b, traceID[:]...)
	b = append(b, spanID[:]...)
	b = append(b, byte(span.TraceFlags()))
	return append(b, span.TraceState().String()...)
}

// WithTrace returns a context whose remote parent is the encoded span, if there is one.
// It also has the baggage.
func WithTrace(ctx context.Context, b []byte) context.Context {
	b, bags, _ := Split(b)
	ctx = withBaggage(ctx, bags)
	if len(b) < stateAt || !trace.TraceID(b[:spanAt]).IsValid() {
		return ctx
	}
	state, _ := trace.ParseTraceState(string(b[stateAt:])) // W3C Trace Context has a malformed state dropped
	return trace.ContextWithRemoteSpanContext(ctx, trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID(b[:spanAt]), SpanID: trace.SpanID(b[spanAt:flagsAt]), TraceFlags: trace.TraceFlags(b[flagsAt]), TraceState: state,
	}))
}

// IsSampled reports whether encoded metadata has a sampled span.
func IsSampled(encoded []byte) bool {
	return len(encoded) >= stateAt && trace.TraceFlags(encoded[flagsAt]).IsSampled()
}
