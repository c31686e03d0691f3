package leader

import (
	"cmp"
	"maps"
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
	lasted map[model.Unit]time.Duration
	latest time.Time
}

// remember adds units that run again to the events that they belong to. A unit that moves a second time begins another event.
func (l *leader) remember(moved []model.Moved, now time.Time) {
	for i := range moved {
		m := &moved[i]
		l.outages.complete(m, l.spec.Spec.Timing.StartAfter.Std(), now)
		of := cause{m.From, m.Kind}
		if e := l.episodes[of]; e != nil {
			if _, isRepeated := e.lasted[m.Unit]; isRepeated {
				l.endEpisodes(func(other *episode) bool { return !other.At.After(e.latest) })
			}
		}
		e := l.episodes[of]
		if e == nil {
			event := model.Event{At: now.Round(0).UTC(), Term: l.term, From: m.From, Kind: m.Kind, Cause: record.OneLine(m.Cause)}
			e = &episode{Event: event, lasted: map[model.Unit]time.Duration{}}
			l.episodes[of] = e
		}
		e.lasted[m.Unit], e.latest = m.Lasted, now
		if len(e.Units) < maxUnits {
			e.Units = append(e.Units, m.Unit)
		}
	}
}

// endEpisodes makes events of some episodes, in the order of their beginning.
func (l *leader) endEpisodes(isOver func(*episode) bool) {
	waiting := len(l.ended)
	for of, e := range l.episodes {
		if !isOver(e) {
			continue
		}
		delete(l.episodes, of)
		lasted := slices.Sorted(maps.Values(e.lasted))
		e.Count, e.Median, e.Longest = len(lasted), lasted[len(lasted)/2], lasted[len(lasted)-1]
		l.ended = append(l.ended, e.Event)
	}
	slices.SortFunc(l.ended[waiting:], func(a, b model.Event) int { return cmp.Or(a.At.Compare(b.At), a.From.Compare(b.From)) })
	l.ended = l.ended[max(0, len(l.ended)-store.MaxEvents):]
}

// recount adds the events to a batch to which no unit has come for a while. History is kept as far as it can be stored: an event
// that the dictionary refuses is lost.
func (l *leader) recount(b *batch, now time.Time) {
	isLast := len(l.episodes) > 0 && l.leaving[l.self] && !l.plan.HasYetToLeave(l.self) // the next leader would not know of these moves
	l.endEpisodes(func(e *episode) bool { return isLast || now.Sub(e.latest) >= gather })
	for ; len(l.ended) > 0 && len(b.records) < store.MaxRecords; l.ended = l.ended[1:] {
		e := l.ended[0]
		l.latest++
		e.ID, e.Leader = l.latest, l.self
		b.records = append(b.records, store.EventRecord(e))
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
