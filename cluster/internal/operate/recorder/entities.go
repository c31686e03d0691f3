package recorder

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
)

// entities records what the entities of this member do.
type entities struct {
	in     *instruments
	mu     sync.Mutex                               // held while a group is added
	groups atomic.Pointer[map[string]*entitySeries] // by label; replaced as a whole, so that a call takes no lock
}

var outcomes = [...]entityhost.Outcome{entityhost.Answered, entityhost.Rejected, entityhost.Retryable, entityhost.Broken}

type entitySeries struct {
	labels      []metric.RecordOption
	stages      map[entityhost.Stage][]metric.RecordOption
	activations atomic.Int64
	outcomes    [len(outcomes)]atomic.Int64
}

// observeEntities returns the function that ends it.
func (r *Recorder) observeEntities() (stop func()) {
	if r.from.Entities == nil {
		return func() {}
	}
	var tracer trace.Tracer
	if r.cfg.TracerProvider != nil {
		tracer = r.cfg.TracerProvider.Tracer(scope)
	}
	if r.cfg.MeterProvider == nil {
		return r.from.ObserveEntities(entityhost.Observer{Tracer: tracer})
	}
	e := &entities{in: r.instruments}
	e.groups.Store(&map[string]*entitySeries{})
	r.entities = e
	return r.from.ObserveEntities(entityhost.Observer{
		Activated: func(group string) { e.of(group).activations.Add(1) },
		Answered: func(group string, took time.Duration) {
			e.in.entityCall.Record(context.Background(), took.Seconds(), e.of(group).labels...)
		},
		Staged: func(group string, stage entityhost.Stage, took time.Duration) {
			e.in.entityStage.Record(context.Background(), took.Seconds(), e.of(group).stages[stage]...)
		},
		Ended: func(group string, how entityhost.Outcome) {
			e.of(group).outcomes[slices.Index(outcomes[:], how)].Add(1)
		},
		Tracer: tracer,
	})
}

// of returns the series of a group. The first maxGroups groups that this member runs have their own.
func (e *entities) of(group string) *entitySeries {
	known := *e.groups.Load()
	if series := known[group]; series != nil {
		return series
	}
	if rest := known[otherGroups]; rest != nil {
		return rest
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	next := maps.Clone(*e.groups.Load())
	if next[group] == nil && len(next) >= maxGroups {
		group = otherGroups
	}
	if next[group] == nil {
		next[group] = e.newSeries(group)
		e.groups.Store(&next)
	}
	return next[group]
}

func (e *entities) newSeries(group string) *entitySeries {
	series := &entitySeries{labels: []metric.RecordOption{e.in.labels("group", group)}, stages: map[entityhost.Stage][]metric.RecordOption{}}
	for _, stage := range []entityhost.Stage{entityhost.StageRouting, entityhost.StageQueue, entityhost.StageStart, entityhost.StageHandler, entityhost.StageStore} {
		series.stages[stage] = []metric.RecordOption{e.in.labels("group", group, "stage", string(stage))}
	}
	return series
}

func (r *Recorder) collectEntities(report reporter) {
	if r.entities == nil {
		return
	}
	sums := map[*entitySeries]entityhost.GroupStats{}
	for _, g := range r.from.Entities() {
		series := r.entities.of(g.Group)
		sum := sums[series]
		sum.Live += g.Live
		sum.Queued += g.Queued
		sum.Overdue += g.Overdue
		if sum.IDsLast == 0 || (g.IDsLast > 0 && g.IDsLast < sum.IDsLast) {
			sum.IDsLast = g.IDsLast
		}
		sums[series] = sum
	}
	isSpecified := map[string]bool{otherGroups: true}
	for _, g := range r.from.Specification().Spec.Groups {
		isSpecified[g.Name] = true
	}
	for label, series := range *r.entities.groups.Load() {
		if _, runs := sums[series]; !runs && !isSpecified[label] { // a removed group keeps its label, because OpenTelemetry cannot drop a histogram's series
			continue
		}
		report("entities_live", float64(sums[series].Live), "group", label)
		report("entities_queued", float64(sums[series].Queued), "group", label)
		report("entities_overdue", float64(sums[series].Overdue), "group", label)
		if lasts := sums[series].IDsLast; lasts > 0 {
			report("entity_ids_last_seconds", lasts.Seconds(), "group", label)
		}
		report("entity_activations_total", float64(series.activations.Load()), "group", label)
		for i, how := range outcomes {
			report("entity_outcomes_total", float64(series.outcomes[i].Load()), "group", label, "outcome", string(how))
		}
	}
}
