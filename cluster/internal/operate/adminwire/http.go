// Package adminwire has what the client and the server of the admin API agree on beyond its definition: headers, paths, limits, and the
// encoding of the values that travel in both directions.
package adminwire

import (
	"net"
	"strings"
	"time"

	"go.opentelemetry.io/otel/propagation"
)

// Headers of a request.
const (
	// HeaderBy says who gives an order, and HeaderWhy why. Other characters than those of ASCII are written as in URLs.
	HeaderBy  = "Gendac-By"
	HeaderWhy = "Gendac-Reason"
	// HeaderLasts gives the end of a wish as a duration, so that the caller's clock does not matter. A member of 0.8 would refuse a new field.
	HeaderLasts = "Gendac-Lasts"
	// HeaderMember names the member that has to answer, if that is not the one that is asked.
	HeaderMember = "Gendac-Member"
	// HeaderRequestID and HeaderTimeout belong to a call of an entity.
	HeaderRequestID = "Idempotency-Key"
	HeaderTimeout   = "Gendac-Timeout"
)

// CallPath begins POST /v1/call/GROUP/KEY/TYPE.
const CallPath = "/v1/call/"

// Limits in bytes.
const (
	MaxBy      = 128      // the name of a caller, in the audit
	MaxWhy     = 512      // the reason of a caller, in the audit
	MaxHeaders = 16 << 10 // all headers of a request; a question may be in the path
)

const (
	// LogWait is how long a question for the next line waits at most. It is less than what one member waits for another.
	LogWait = 5 * time.Second
	// StreamStall is how long one piece of a stream may take to be written, and to be read.
	StreamStall = 30 * time.Second
)

// Tracing carries the W3C headers traceparent, tracestate and baggage.
var Tracing = propagation.NewCompositeTextMapPropagator(propagation.TraceContext{}, propagation.Baggage{})

// IsLoopback reports whether a host is this machine by name or by address, so that a request to it needs no TLS.
func IsLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// Short returns a text on one line, and of it no more than most bytes.
func Short(text string, most int) string {
	if len(text) > 2*most {
		text = text[:2*most]
	}
	text = strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text, "?"), func(r rune) bool { return r <= ' ' || r == 0x7f }), " ")
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most-3], "") + "..."
	}
	return text
}
