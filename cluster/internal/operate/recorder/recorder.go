// Package recorder records the metrics of a member, and a trace of each failover, with the API of OpenTelemetry.
//
// The member's actors only note what happens. Once a second a goroutine makes spans of the notes, and asks the actors what only they
// know. A scrape sends no message to any actor, so it is answered also while they hang.
package recorder

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/metric/noop"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/telemetry"
	"github.com/gendac/gendac/gdict"
)

// scope names this library to the providers.
const scope = "github.com/gendac/gendac"

// A Group is the cluster's own *genleader.Group.
type Group interface {
	View() genleader.View
	Lease() *lease.Lease
	Inspect(context.Context) (genleader.Inspection, error)
}

// Sources are the parts of a member that metrics are read from. Only the functions that take a context may wait.
type Sources struct {
	Group         Group
	Dict          *gdict.Dict
	Records       *store.Cache
	Roles         *roles.Source
	Specification func() *store.Specification
	Links         func() remoting.Stats
	Discovery     func() *member.View
	Published     func() error             // why a service catalogue lacks the roles
	Certificates  map[string]*keyring.Ring // by their use; a ring may be nil
	Alarms        func(context.Context) (map[planner.AlarmKind]int, error)
	Severity      func(alarm string) string
	// MemberAlarms are those of the whole cluster that are not the leader's; nil: there are none.
	MemberAlarms func() []Alarm
	// Entities and ObserveEntities are entityhost.Stats and entityhost.Observe of the member's actor system; nil: there are no entities.
	Entities        func() []entityhost.GroupStats
	ObserveEntities func(entityhost.Observer) (stop func())
	// SchedulerDelay returns how long a goroutine waits for a processor, and SkippedCalls counts the calls that an overload has cost. Both may be nil.
	SchedulerDelay func() time.Duration
	SkippedCalls   func() int64
	// Waiting is the budget of the messages that wait for applications. It may be nil.
	Waiting *quota.Budget
	// Clock asks another member how far its wall clock is ahead. The answer may be wrong by within.
	Clock func(ctx context.Context, member string) (ahead, within time.Duration, ok bool)
}

// A Recorder is the telemetry of one member.
type Recorder struct {
	Hooks Hooks

	cfg             telemetry.Config
	cluster, member string
	first           spec.Timing // until Start
	specified       atomic.Pointer[func() *store.Specification]
	logger          *slog.Logger
	notes           *notes // nil without a provider
	renewals        renewals
	instruments     *instruments
	tracker         *tracker  // belongs to the goroutine
	entities        *entities // nil without metrics
	from            Sources
	stop            func()

	mu      sync.Mutex // for scrapes and the goroutine: no actor takes it, and nobody waits while holding it
	units   *units
	sampled sampled
}

// New returns the recorder of a member that starts with s. It takes notes at once, and reports from Start on. The error is the
// MeterProvider's.
func New(cfg telemetry.Config, s *spec.Spec, member string, logger *slog.Logger) (*Recorder, error) {
	r := &Recorder{cfg: cfg, cluster: s.Cluster, member: member, first: s.Timing, logger: logger, stop: func() {}}
	if cfg.MeterProvider == nil && cfg.TracerProvider == nil {
		return r, nil
	}
	meters := cfg.MeterProvider
	if meters == nil {
		meters = noop.NewMeterProvider()
	}
	var err error
	if r.instruments, err = newInstruments(meters.Meter(scope), r.cluster, member); err != nil {
		return nil, fmt.Errorf("telemetry: MeterProvider: %w", err)
	}
	r.notes, r.tracker, r.sampled = newNotes(), newTracker(s.Timing), newSampled(time.Now())
	r.Hooks = r.hooks()
	return r, nil
}

// Start begins to report. Call it once. The error is the MeterProvider's.
func (r *Recorder) Start(from Sources) error {
	if from.Specification != nil {
		r.specified.Store(&from.Specification)
	}
	if r.notes == nil {
		return nil
	}
	r.from, r.units = from, newUnits(from)
	unobserve := r.observeEntities()
	registration, err := r.instruments.register(r.collect)
	if err != nil {
		unobserve()
		r.units.close()
		return fmt.Errorf("telemetry: MeterProvider: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		r.run(ctx)
	}()
	r.stop = func() {
		cancel()
		select {
		case <-ended:
		case <-time.After(sampleEvery): // a provider that blocks must not keep the member from ending
		}
		_ = registration.Unregister() // nobody could do anything about it
		unobserve()
		r.units.close()
	}
	return nil
}

// timing is that of the latest specification.
func (r *Recorder) timing() spec.Timing {
	if latest := r.specified.Load(); latest != nil {
		return (*latest)().Spec.Timing
	}
	return r.first
}

// Close records the failovers that have ended, and stops reporting. It leaves the providers open.
func (r *Recorder) Close() { r.stop() }
