package leader

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// gather is how long an event waits for more of its units: the loss of a member moves many, one after the other.
	gather = time.Second
	// maxUnits is how many units an event names.
	maxUnits = 20
)

// A cause is what the units of one event have in common.
type cause struct {
	from model.Member
	kind app.Kind
}

// An episode is an event whose units are still coming.
type episode struct {
	model.Event
	lasted []time.Duration
	latest time.Time
}

// remember adds units that run again to the events that they belong to.
func (l *leader) remember(moved []model.Moved, now time.Time) {
	for _, o := range moved {
		of := cause{o.From, o.Kind}
		e := l.episodes[of]
		if e == nil {
			e = &episode{Event: model.Event{At: now.Round(0).UTC(), Term: l.term, From: o.From, Kind: o.Kind, Cause: record.OneLine(o.Cause)}}
			l.episodes[of] = e
		}
		if e.lasted, e.latest = append(e.lasted, o.Lasted), now; len(e.Units) < maxUnits {
			e.Units = append(e.Units, o.Unit)
		}
	}
}

// recount adds the events to a batch to which no unit has come for a while. History is kept as far as it can be stored: an event
// that the dictionary refuses is lost.
func (l *leader) recount(b *batch, now time.Time) {
	for of, e := range l.episodes {
		if now.Sub(e.latest) < gather || len(b.records) == store.MaxRecords {
			continue
		}
		delete(l.episodes, of)
		slices.Sort(e.lasted)
		l.latest++
		e.ID, e.Leader, e.Count = l.latest, l.self, len(e.lasted)
		e.Median, e.Longest = e.lasted[len(e.lasted)/2], e.lasted[len(e.lasted)-1]
		b.records = append(b.records, store.EventRecord(e.Event))
	}
}

// nextEvent is when the next event is complete; zero if none is under way. One that is complete and not stored yet waits for a
// write to end, which needs no time of its own.
func (l *leader) nextEvent(now time.Time) (at time.Time) {
	for _, e := range l.episodes {
		if complete := e.latest.Add(gather); complete.After(now) {
			at = earlier(at, complete)
		}
	}
	return at
}
