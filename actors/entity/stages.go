package entity

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/actors/entity/internal/metadata"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/process"
)

// A stopwatch has the times of a job, on the unit's clock. It runs only while the member has an Observer. Its fields are atomic because
// the unit finishes the jobs of an abandoned slot.
type stopwatch struct {
	opened   atomic.Int64 // zero: the watch does not run
	reached  atomic.Int64 // the actor
	read     atomic.Int64 // time in the store before that
	written  atomic.Int64 // and after that
	hasSpawn atomic.Bool  // an actor was started for the job
	traced   atomic.Pointer[jobSpan]
}

// A jobSpan is the span of a job whose sender's trace is sampled.
type jobSpan struct {
	trace.Span
	tracer  trace.Tracer
	encoded []byte // replaces the job's trace for what the actor calls and sends
}

// beginStages starts the watch of a job that has left the queue.
func (s *slot) beginStages(j *job) {
	u := s.unit
	o := u.member.observer.Load()
	if o == nil {
		return
	}
	j.watch.opened.Store(int64(j.began))
	if o.Tracer == nil || !metadata.IsSampled(j.trace) {
		return
	}
	name, kind := "handle ", trace.SpanKindServer
	if j.kind == turn.Durable {
		name, kind = "deliver ", trace.SpanKindConsumer
	}
	ctx, span := o.Tracer.Start(metadata.WithTrace(context.Background(), j.trace), name+u.group,
		trace.WithSpanKind(kind), trace.WithTimestamp(u.uptime.Start.Add(j.came)), entityAttributes(u.group, s.key),
		trace.WithAttributes(attribute.String("gendac.message", j.name), attribute.String("gendac.unit", u.owner.Unit)))
	own, _, _ := metadata.Split(j.trace)
	j.watch.traced.Store(&jobSpan{span, o.Tracer, append(metadata.AppendTrace(ctx, nil), j.trace[len(own):]...)})
}

// cause returns the encoded trace that the actor's own calls and messages continue.
func (j *job) cause() []byte {
	if span := j.watch.traced.Load(); span != nil && span.SpanContext().IsValid() {
		return span.encoded
	}
	return j.trace
}

// reach notes that the actor gets the job now.
func (j *job) reach() {
	if j.watch.opened.Load() != 0 {
		j.watch.reached.Store(int64(j.slot.unit.clock()))
	}
}

// storeClock returns the argument of usedStore; zero if nobody measures.
func (s *slot) storeClock() time.Duration {
	if s.unit.member.observer.Load() == nil {
		return 0
	}
	return s.unit.clock()
}

// usedStore adds a request to the store to the jobs that have waited for it. The reads for a job that starts its actor are part of that start.
func (s *slot) usedStore(began time.Duration) {
	if began == 0 {
		return
	}
	took := s.unit.clock() - began
	for _, j := range s.open {
		switch {
		case j.Closed || j.watch.opened.Load() == 0:
			continue
		case j.watch.reached.Load() != 0:
			j.watch.written.Add(int64(took))
		case j.watch.hasSpawn.Load():
			continue
		default:
			j.watch.read.Add(int64(took))
		}
		if span := j.watch.traced.Load(); span != nil {
			childSpan(span.tracer, span, entityhost.StageStore, s.unit.uptime.Start.Add(began), took)
		}
	}
}

// waitedForStore adds the time since a job's turn has joined a batch. The argument is that of usedStore.
func (j *job) waitedForStore(since time.Duration) {
	if since == 0 || j.watch.opened.Load() == 0 {
		return
	}
	u := j.slot.unit
	took := u.clock() - since
	j.watch.written.Add(int64(took))
	if span := j.watch.traced.Load(); span != nil {
		childSpan(span.tracer, span, entityhost.StageStore, u.uptime.Start.Add(since), took)
	}
}

// endStages reports the stages of a job once. The encoded error is empty if the job has succeeded.
func (j *job) endStages(o *entityhost.Observer, now time.Duration, failure []byte) {
	u, w := j.slot.unit, &j.watch
	opened := time.Duration(w.opened.Swap(0))
	if opened == 0 {
		return
	}
	span := w.traced.Load()
	report := func(stage entityhost.Stage, from, took time.Duration) {
		if o.Staged != nil {
			o.Staged(u.group, stage, took)
		}
		if span != nil && stage != entityhost.StageStore { // usedStore has made a span of each request
			childSpan(span.tracer, span, stage, u.uptime.Start.Add(from), took)
		}
	}
	reached, read, written := time.Duration(w.reached.Load()), time.Duration(w.read.Load()), time.Duration(w.written.Load())
	report(entityhost.StageQueue, j.came, opened-j.came)
	if w.hasSpawn.Load() {
		report(entityhost.StageStart, opened+read, cmp.Or(reached, now)-opened-read)
	}
	if reached != 0 {
		report(entityhost.StageHandler, reached, now-reached-written)
	}
	if read+written > 0 {
		report(entityhost.StageStore, 0, read+written)
	}
	if span == nil {
		return
	}
	if len(failure) > 0 {
		span.SetStatus(codes.Error, process.UnmarshalError(failure).Error())
	}
	span.End(trace.WithTimestamp(u.uptime.Start.Add(now)))
}

// finish tells the observer that a job is over. It returns how long the unit has had the job; zero if nobody measures.
func (j *job) finish(failure []byte) time.Duration {
	u := j.slot.unit
	o := u.member.observer.Load()
	if o == nil {
		return 0
	}
	now := u.clock()
	j.endStages(o, now, failure)
	return now - j.came
}
