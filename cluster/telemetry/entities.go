package telemetry

import (
	"context"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/metric"

	"github.com/gendac/gendac/actors/entity"
)

// entities records what the entities of this member do.
type entities struct {
	in     *instruments
	mu     sync.Mutex                               // held while a group is added
	groups atomic.Pointer[map[string]*entitySeries] // by label; replaced as a whole, so that a call takes no lock
}

type entitySeries struct {
	labels      []metric.RecordOption
	activations atomic.Int64
}

// observeEntities returns the function that ends it.
func (r *Recorder) observeEntities() (stop func()) {
	if r.from.Entities == nil || r.cfg.MeterProvider == nil {
		return func() {}
	}
	e := &entities{in: r.instruments}
	e.groups.Store(&map[string]*entitySeries{})
	r.entities = e
	return r.from.ObserveEntities(entity.Observer{
		Activated: func(group string) { e.of(group).activations.Add(1) },
		Answered: func(group string, took time.Duration) {
			e.in.entityCall.Record(context.Background(), took.Seconds(), e.of(group).labels...)
		},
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
		next[group] = &entitySeries{labels: []metric.RecordOption{e.in.labels("group", group)}}
		e.groups.Store(&next)
	}
	return next[group]
}

func (r *Recorder) collectEntities(report reporter) {
	if r.entities == nil {
		return
	}
	sums := map[*entitySeries]entity.GroupStats{}
	for _, g := range r.from.Entities() {
		series := r.entities.of(g.Group)
		sum := sums[series]
		sum.Live += g.Live
		sum.Queued += g.Queued
		sum.Overdue += g.Overdue
		sums[series] = sum
	}
	for label, series := range *r.entities.groups.Load() {
		report("entities_live", float64(sums[series].Live), "group", label)
		report("entities_queued", float64(sums[series].Queued), "group", label)
		report("entities_overdue", float64(sums[series].Overdue), "group", label)
		report("entity_activations_total", float64(series.activations.Load()), "group", label)
	}
}
