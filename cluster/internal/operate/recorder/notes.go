package recorder

import (
	"context"
	"maps"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel/metric"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
)

// maxEvents bounds the events that wait for the goroutine, which a provider or a logger may block.
const maxEvents = 4096

// Hooks are for the configurations of the member's parts. A hook that no provider needs is nil.
type Hooks struct {
	Turned    func(leader.Turn)                  // leader.Config.Observe
	Called    func(time.Duration)                // genleader.Config
	Restarted func(instance string)              // agent.Config
	Requested func(procedure string, status int) // admin.Counted
}

// notes are what the member's actors have noted. Nobody holds mu for longer than it takes to copy the counts.
type notes struct {
	mu       sync.Mutex
	events   []any          // for the tracker
	restarts map[string]int // by group, since they were taken last
	counts
}

type counts struct {
	leaderChanges, leasesLost int
	requests                  map[request]int
	saving                    time.Time // when the write to the disk began that is under way; zero: none is
}

type request struct {
	procedure string
	status    int
}

func newNotes() *notes {
	return &notes{restarts: map[string]int{}, counts: counts{requests: map[request]int{}}}
}

func (n *notes) with(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
}

func (n *notes) add(event any) {
	n.with(func() {
		if len(n.events) == maxEvents {
			n.events = []any{gap{}}
		}
		n.events = append(n.events, event)
	})
}

func (n *notes) takeEvents() (events []any) {
	n.with(func() { events, n.events = n.events, nil })
	return events
}

func (n *notes) takeRestarts() (restarts map[string]int) {
	n.with(func() { restarts, n.restarts = n.restarts, map[string]int{} })
	return restarts
}

func (n *notes) read() (c counts) {
	n.with(func() { c, c.requests = n.counts, maps.Clone(n.requests) })
	return c
}

func (r *Recorder) hooks() Hooks {
	n := r.notes
	h := Hooks{Turned: func(t leader.Turn) { n.add(t) }}
	if r.cfg.MeterProvider == nil {
		return h
	}
	own := []metric.RecordOption{r.instruments.labels()}
	h.Called = func(took time.Duration) { r.instruments.commit.Record(context.Background(), took.Seconds(), own...) }
	h.Requested = func(procedure string, status int) { n.with(func() { n.requests[request{procedure, status}]++ }) }
	h.Restarted = func(instance string) {
		group, _, _ := strings.Cut(instance, "/")
		n.with(func() { n.restarts[group]++ })
	}
	return h
}

// Happened notes an event of the cluster's own group. It does not block.
func (r *Recorder) Happened(event genleader.Event) {
	n := r.notes
	if n == nil {
		return
	}
	switch event.(type) {
	case genleader.Elected, genleader.Surrendered:
		n.with(func() { n.leaderChanges++ })
	case genleader.LeaseEnded:
		n.with(func() { n.leasesLost++ })
	case genleader.LeaderLost:
		n.add(leaderLost{time.Now()})
	}
}

// Link notes an event of a link. It does not block.
func (r *Recorder) Link(event remoting.LinkEvent) {
	if r.notes == nil {
		return
	}
	switch e := event.(type) {
	case remoting.LinkUp:
		r.notes.add(linkUp{e.Peer})
	case remoting.LinkDown:
		r.notes.add(linkDown{e.Peer, time.Now()})
	}
}

// Storage returns a storage that measures the writes to s; without a MeterProvider, s itself.
func (r *Recorder) Storage(s genleader.Storage) genleader.Storage {
	if r.cfg.MeterProvider == nil {
		return s
	}
	return &timedStorage{s, r.notes, r.instruments.fsync, []metric.RecordOption{r.instruments.labels()}}
}

type timedStorage struct {
	genleader.Storage
	notes  *notes
	took   metric.Float64Histogram
	labels []metric.RecordOption
}

// Save notes its beginning too, because a write that hangs never reaches the histogram.
func (s *timedStorage) Save(writes []genleader.Write) error {
	began := time.Now()
	s.notes.with(func() { s.notes.saving = began })
	err := s.Storage.Save(writes)
	s.notes.with(func() { s.notes.saving = time.Time{} })
	s.took.Record(context.Background(), time.Since(began).Seconds(), s.labels...)
	return err
}
