// Package telemetry says who gets the metrics of a member, and a trace of each failover. A program gives its providers of OpenTelemetry in
// node.Config.Telemetry; package export makes some. See docs/operate/observability.md.
package telemetry

import (
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/trace"
)

// A Config says who gets a member's metrics and traces. With the zero value only the lease margin is measured.
type Config struct {
	MeterProvider  metric.MeterProvider // nil: no metrics
	TracerProvider trace.TracerProvider // nil: no traces, and no trace ids in the log
	PerUnit        bool                 // adds two series for each unit for which the member holds a role
}
