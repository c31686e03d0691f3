// Package metadata encodes the span, the baggage and the header that travel with a message to an entity.
package metadata

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/url"

	"go.opentelemetry.io/otel/baggage"

	"github.com/gendac/gendac/actors/entity/storage"
)

// Baggage and header travel in the field trace of wire.Request, behind the span: a zero byte, the W3C baggage, a zero byte, and the header
// as a URL query. None of the texts has a zero byte. Without a span, its fixed part is all zeros.

// maxMetadata bounds the encoded span, baggage and header of one message.
const maxMetadata = 32 << 10

type headerKey struct{}

// WithHeader returns a context for which Append adds a header, beside those of ctx.
func WithHeader(ctx context.Context, key, value string) context.Context {
	former, _ := ctx.Value(headerKey{}).(url.Values)
	header := url.Values{}
	maps.Copy(header, former)
	header.Set(key, value)
	return context.WithValue(ctx, headerKey{}, header)
}

// Append appends the span, the baggage and the header of a context.
func Append(ctx context.Context, b []byte) ([]byte, error) {
	start := len(b)
	b = AppendTrace(ctx, b)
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
		return b, fmt.Errorf("%w: header and baggage have %d bytes, and may have %d", storage.ErrTooLarge, size, maxMetadata)
	}
	return b, nil
}

// Split returns the parts that Append has written.
func Split(b []byte) (span, bags, header []byte) {
	if len(b) < stateAt {
		return b, nil, nil
	}
	state, rest, _ := bytes.Cut(b[stateAt:], []byte{0})
	bags, header, _ = bytes.Cut(rest, []byte{0})
	return b[:stateAt+len(state)], bags, header
}

// WithoutHeader returns what a durable message keeps of its cause. A header may have credentials.
func WithoutHeader(b []byte) []byte {
	span, bags, header := Split(b)
	if len(bags) == 0 {
		return span
	}
	return b[:len(b)-len(header)]
}

// HeaderIn returns the header of a message; nil if it has none.
func HeaderIn(b []byte) map[string]string {
	_, _, encoded := Split(b)
	if len(encoded) == 0 {
		return nil
	}
	values, _ := url.ParseQuery(string(encoded)) // Append has written it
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
