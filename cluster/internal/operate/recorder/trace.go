package recorder

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/cluster/internal/control/record"
)

// maxTraces is how many failovers are traced each second. The loss of a member can move thousands of units, and a span processor whose
// queue is full drops parts of traces. Metrics count all.
const maxTraces = 100

// TraceID returns the id of the trace of the failover that gave a unit an epoch: the first 16 bytes of the SHA-256 of
// "CLUSTER UNIT EPOCH". The unit is GROUP or GROUP/COPY.
func TraceID(cluster, unit string, epoch uint64) trace.TraceID {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %d", cluster, unit, epoch))
	return trace.TraceID(sum[:16])
}

// record makes metrics and traces of the failovers that have ended since it was called last.
func (r *Recorder) record() {
	traced := 0
	r.tracker.timing = r.timing()
	for _, event := range r.notes.takeEvents() {
		for _, f := range r.tracker.take(event) {
			r.instruments.count(&f)
			if traced++; r.cfg.TracerProvider != nil && traced <= maxTraces {
				r.trace(&f)
			}
		}
	}
}

func (r *Recorder) trace(f *failover) {
	unit, tracer := f.Unit.String(), r.cfg.TracerProvider.Tracer(scope)
	// All moments count from one reading of the wall clock, which somebody may have set during the failover.
	at := func(t time.Time) trace.SpanEventOption { return trace.WithTimestamp(f.ended().Add(t.Sub(f.ended()))) }
	// Under a parent that has a trace id and no span id, the SDK makes a root span with that trace id.
	ctx := trace.ContextWithSpanContext(context.Background(), trace.SpanContext{}.WithTraceID(TraceID(r.cluster, unit, f.epoch)))
	ctx, root := tracer.Start(ctx, "failover", at(f.began()), trace.WithAttributes(
		attribute.String("gendac.cluster", r.cluster), attribute.String("gendac.unit", unit), attribute.Int64("gendac.epoch", int64(f.epoch)),
		attribute.String("gendac.kind", f.kind), attribute.String("gendac.cause", f.cause), attribute.String("gendac.reason", record.OneLine(f.Cause)),
		attribute.String("gendac.from", f.From.Name), attribute.String("gendac.to", f.To.Name),
		attribute.String("gendac.leader", r.member), attribute.Int64("gendac.term", int64(f.term)),
	))
	var stages []string
	for _, s := range f.stages {
		_, span := tracer.Start(ctx, s.name, at(s.from))
		span.End(at(s.to))
		stages = append(stages, fmt.Sprint(s.name, " ", s.to.Sub(s.from).Round(time.Microsecond)))
	}
	root.End(at(f.ended()))
	r.logger.InfoContext(ctx, "failover traced", slog.String("unit", unit), slog.Uint64("epoch", f.epoch), slog.String("stages", strings.Join(stages, ", ")),
		slog.String("trace_id", root.SpanContext().TraceID().String()), slog.String("span_id", root.SpanContext().SpanID().String()))
}

// Logger returns the member's logger. With a TracerProvider it adds trace_id to each record that names an active instance and its epoch.
func (r *Recorder) Logger() *slog.Logger {
	if r.cfg.TracerProvider == nil {
		return r.logger
	}
	return slog.New(tracedHandler{r.logger.Handler(), r.cluster})
}

type tracedHandler struct {
	slog.Handler
	cluster string
}

func (h tracedHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return tracedHandler{h.Handler.WithAttrs(attrs), h.cluster}
}

func (h tracedHandler) Handle(ctx context.Context, record slog.Record) error {
	var instance, role string
	var epoch uint64
	for a := range record.Attrs {
		switch {
		case a.Key == "instance":
			instance = a.Value.String()
		case a.Key == "role":
			role = a.Value.String()
		case a.Key == "epoch" && a.Value.Kind() == slog.KindUint64:
			epoch = a.Value.Uint64()
		}
	}
	if last := strings.LastIndex(instance, "/"); last > 0 && role == "active" && epoch != 0 {
		record = record.Clone()
		record.AddAttrs(slog.String("trace_id", TraceID(h.cluster, instance[:last], epoch).String()))
	}
	return h.Handler.Handle(ctx, record)
}
