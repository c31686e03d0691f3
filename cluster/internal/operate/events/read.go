package events

import (
	"context"
	"iter"
	"sort"

	"github.com/gendac/gendac/cluster/model"
)

// Read gives what has happened, the first occurrence first, and goes on with what happens if since says so. It ends with ctx, or with the log.
// Where something is left out, it gives an occurrence of the kind model.Missed. The reader may take as long as it likes.
func (l *Log) Read(ctx context.Context, since model.Since) iter.Seq[model.Occurrence] {
	return func(yield func(model.Occurrence) bool) {
		if since.Follow {
			select {
			case <-l.begun:
			case <-ctx.Done():
				return
			}
		}
		for r := l.reader(since); ; {
			p := r.take()
			if !r.give(p, yield) || ctx.Err() != nil || !since.Follow && r.at >= r.end {
				return
			}
			if len(p.entries) > 0 {
				continue
			}
			if p.over {
				return
			}
			select {
			case <-p.news:
			case <-ctx.Done():
				return
			}
		}
	}
}

// A reader is a place in a log.
type reader struct {
	*Log
	since  model.Since
	at     uint64 // the number of the next entry
	end    uint64 // the next entry when it began
	missed bool   // it wants something that was not kept when it began
}

// reader begins at the first entry that since asks for.
func (l *Log) reader(since model.Since) *reader {
	l.mu.Lock()
	defer l.mu.Unlock()
	first := l.first()
	later := sort.Search(len(l.ring), func(i int) bool { return l.ring[(first+uint64(i))%Kept].upTo > since.Position })
	return &reader{
		Log: l, since: since, at: first + uint64(later), end: l.next,
		missed: since.Position > 0 && since.Position < l.lost.upTo || !since.At.IsZero() && since.At.Before(l.lost.at),
	}
}

// first is the number of the oldest entry.
func (l *Log) first() uint64 { return l.next - uint64(len(l.ring)) }

// A piece is what a reader takes at once.
type piece struct {
	entries []entry
	skipped uint64 // entries before these that are not kept any more
	whole   uint64 // the latest revision that is complete, whether the reader has it or not
	news    <-chan struct{}
	over    bool
}

func (r *reader) take() (p piece) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if first := r.first(); r.at < first {
		p.skipped, r.at = first-r.at, first
	}
	for ; r.at < r.next && len(p.entries) < atOnce; r.at++ {
		p.entries = append(p.entries, r.ring[r.at%Kept])
	}
	p.whole, p.news, p.over = r.whole, r.news, r.ended
	return p
}

// give passes on what the reader wants of a piece. It returns false if the reader has had enough.
func (r *reader) give(p piece, yield func(model.Occurrence) bool) bool {
	if p.skipped > 0 || r.missed {
		gap := model.Occurrence{Position: p.whole, At: r.now().Round(0).UTC(), Kind: model.Missed, Count: int(p.skipped), What: "the reader was too slow"}
		if r.missed {
			gap.What = "this member has not kept all of what was before"
		}
		if len(p.entries) > 0 {
			gap.Position = p.entries[0].from
		}
		if r.missed = false; !yield(gap) {
			return false
		}
	}
	for i := range p.entries {
		o := &p.entries[i].Occurrence
		if !o.At.Before(r.since.At) && o.Concerns(r.since.Unit) && !yield(*o) {
			return false
		}
	}
	return true
}
