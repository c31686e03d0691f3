package entity

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/url"

	"go.opentelemetry.io/otel/baggage"
)

// Baggage and header travel in the field trace of wire.Request, behind the span: a zero byte, the W3C baggage, a zero byte, and the header
// as a URL query. None of the texts has a zero byte. Without a span, its fixed part is all zeros. Release 0.4 takes the additions for a
// malformed trace state, and drops that.

// maxMetadata bounds the encoded span, baggage and header of one message.
const maxMetadata = 32 << 10

type headerKey struct{}

// WithHeader returns a context whose calls and casts carry a header, in addition to those of ctx. The entity reads it with MessageHeader
// of its actor.Context. A header goes one hop: it is not stored, and the entity's own calls do not pass it on. For a value that should
// reach those too, use OpenTelemetry's baggage, which is in Entity.Context.
//
// Header and baggage may have 32 KiB together, or the call fails with ErrTooLarge.
func WithHeader(ctx context.Context, key, value string) context.Context {
	former, _ := ctx.Value(headerKey{}).(url.Values)
	header := url.Values{}
	maps.Copy(header, former)
	header.Set(key, value)
	return context.WithValue(ctx, headerKey{}, header)
}

// appendMetadata appends the span, the baggage and the header of a context.
func appendMetadata(ctx context.Context, b []byte) ([]byte, error) {
	start := len(b)
	b = appendTrace(ctx, b)
	bags := baggage.FromContext(ctx)
	header, _ := ctx.Value(headerKey{}).(url.Values)
	if bags.Len() == 0 && len(header) == 0 {
		return b, nil
	}
	if len(b) == start {
		b = append(b, make([]byte, stateAt)...)
	}
	b = append(append(b, 0), bags.String()...)
	b = append(append(b, 0), header.Encode()...)
	if size := len(b) - start; size > maxMetadata {
		return b, fmt.Errorf("%w: header and baggage have %d bytes, and may have %d", ErrTooLarge, size, maxMetadata)
	}
	return b, nil
}

// splitTrace returns the parts that appendMetadata has written.
func splitTrace(b []byte) (span, bags, header []byte) {
	if len(b) < stateAt {
		return b, nil, nil
	}
	state, rest, _ := bytes.Cut(b[stateAt:], []byte{0})
	bags, header, _ = bytes.Cut(rest, []byte{0})
	return b[:stateAt+len(state)], bags, header
}

// withoutHeader returns what a durable message keeps of its cause. A header may have credentials.
func withoutHeader(b []byte) []byte {
	span, bags, header := splitTrace(b)
	if len(bags) == 0 {
		return span
	}
	return b[:len(b)-len(header)]
}

// headerIn returns the header of a message; nil if it has none.
func headerIn(b []byte) map[string]string {
	_, _, encoded := splitTrace(b)
	if len(encoded) == 0 {
		return nil
	}
	values, _ := url.ParseQuery(string(encoded)) // appendMetadata has written it
	header := make(map[string]string, len(values))
	for key := range values {
		header[key] = values.Get(key)
	}
	return header
}

func withBaggage(ctx context.Context, encoded []byte) context.Context {
	if len(encoded) == 0 {
		return ctx
	}
	bags, _ := baggage.Parse(string(encoded)) // W3C Baggage has malformed members dropped
	return baggage.ContextWithBaggage(ctx, bags)
}
