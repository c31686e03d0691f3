// Package events is not for users: it tells what happens in a cluster: it makes occurrences of the changes of its records, and keeps the
// latest for readers.
//
// Each member does so by itself, from the records that it has anyway. A reader that is slower than the cluster costs nothing: it has only a
// place in the log, and hears how much it has missed when that is gone.
package events

import (
	"context"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// Kept is how many occurrences a log keeps. The loss of a member with 3,333 active units makes about 10,000 within a second: who reads
	// meanwhile hears of all, and who comes later of the latest and of the move as a whole.
	Kept = 8192
	// atOnce is how many a reader takes with each look.
	atOnce = 64
)

// A Log has the latest occurrences. Its methods are for any goroutine.
type Log struct {
	now func() time.Time

	mu    sync.Mutex
	ring  []entry
	next  uint64               // the number of the next entry; entry n is at n modulo Kept
	whole uint64               // the latest revision that is complete
	upTo  uint64               // the latest of which there is something
	lost  gap                  // what is older may be missing
	since map[string]time.Time // when each member came to be in its state, if that was since the log began
	begun chan struct{}        // closed when there is something to read
	news  chan struct{}        // closed by the next entry
	ended bool
}

// An entry is an occurrence of changes that were stored after one revision and not later than another.
type entry struct {
	model.Occurrence
	from, upTo uint64
}

// A gap is before a revision and a moment.
type gap struct {
	upTo uint64
	at   time.Time
}

// NewLog returns a log without entries.
func NewLog(now func() time.Time) *Log {
	return &Log{now: now, since: map[string]time.Time{}, begun: make(chan struct{}), news: make(chan struct{})}
}

// Follow fills the log from records until ctx ends, and then ends it. What is there already has happened before: only the history of that is
// told. So call it when the records have caught up with the cluster.
func (l *Log) Follow(ctx context.Context, records *store.Cache) {
	rings := make(chan struct{}, 1)
	feed := records.Feed(store.Everything, func() {
		select {
		case rings <- struct{}{}:
		default: // it has rung already
		}
	})
	defer feed.Close()
	defer l.end()
	for tell := newTeller(); ; {
		changes, now := feed.Take(), l.now()
		l.add(tell.take(&changes, now), changes.Through, changes.Latest, now)
		if changes.Membership != nil {
			l.retain(changes.Membership.Members)
		}
		select {
		case <-rings:
		case <-ctx.Done():
			return
		}
	}
}

// add appends what happened by changes of which those up to the revision through are complete, and the last ones are of latest.
func (l *Log) add(occurred []model.Occurrence, through, latest uint64, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	from := l.whole
	l.whole, l.upTo = max(from, through), max(l.upTo, through, latest)
	if !isClosed(l.begun) {
		l.lost = gap{l.upTo, now}
		close(l.begun)
	}
	for i, o := range occurred {
		if o.Position = from; i == len(occurred)-1 {
			o.Position = l.whole
		}
		l.push(entry{Occurrence: o, from: from, upTo: l.upTo})
	}
	if len(occurred) > 0 {
		close(l.news)
		l.news = make(chan struct{})
	}
}

// retain forgets the members that the cluster has forgotten.
func (l *Log) retain(members []record.MemberStatus) {
	l.mu.Lock()
	defer l.mu.Unlock()
	kept := make(map[string]time.Time, len(members))
	for _, m := range members {
		if since, known := l.since[m.Member.Name]; known {
			kept[m.Member.Name] = since
		}
	}
	l.since = kept
}

func (l *Log) push(e entry) {
	if e.Kind == model.MemberChanged {
		l.since[e.Member] = e.At
	}
	if len(l.ring) < Kept {
		l.ring = append(l.ring, e)
	} else {
		at := &l.ring[l.next%Kept]
		l.lost = gap{max(l.lost.upTo, at.upTo), at.At}
		*at = e
	}
	l.next++
}

func (l *Log) end() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ended = true
	if !isClosed(l.begun) {
		close(l.begun)
	}
	close(l.news)
}

func isClosed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
