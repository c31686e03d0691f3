package journal

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// A flight is a write that has not returned.
type flight struct {
	journal string
	fences  fences
	since   time.Time
}

// flights are those of one actor system.
type flights struct {
	mu        sync.Mutex
	byJournal map[string][]*flight
}

var flightsID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*flights) ExtensionID() extensions.ExtensionID { return flightsID }

func flightsOf(system *actor.ActorSystem) *flights {
	return hostapi.ExtensionOf(system, flightsID, func(*actor.ActorSystem) *flights { return &flights{byJournal: map[string][]*flight{}} })
}

func (all *flights) add(f *flight) {
	for _, fence := range f.fences {
		fence.writes.Add(1)
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.byJournal[f.journal] = append(all.byJournal[f.journal], f)
}

func (all *flights) remove(f *flight) {
	for _, fence := range f.fences {
		fence.writes.Add(-1)
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	all.byJournal[f.journal] = slices.DeleteFunc(all.byJournal[f.journal], func(other *flight) bool { return other == f })
	if len(all.byJournal[f.journal]) == 0 {
		delete(all.byJournal, f.journal)
	}
}

func (all *flights) has(journal string) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	return len(all.byJournal[journal]) > 0
}

// A LateWrite is in flight, although its actor may no longer write. It holds back the actor's successor.
type LateWrite struct {
	Journal  string
	Instance string    // empty for an actor outside of any role
	Since    time.Time // when the write began
}

// LateWrites returns those of an actor system, the oldest first.
func LateWrites(system *actor.ActorSystem) (late []LateWrite) {
	all := flightsOf(system)
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, ofJournal := range all.byJournal {
		for _, f := range ofJournal {
			if f.fences.refusal() == "" {
				continue
			}
			write := LateWrite{Journal: f.journal, Since: f.since}
			for _, fence := range f.fences {
				write.Instance = cmp.Or(write.Instance, fence.Instance)
			}
			late = append(late, write)
		}
	}
	slices.SortFunc(late, func(a, b LateWrite) int { return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Journal, b.Journal)) })
	return late
}
