package gdict

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/behaviours/lease"
)

// publish tells the history and the watches of the changes that led to one or more revisions. d.mu is held.
func (d *Dict) publish(news []waiting) {
	d.past.add(news)
	d.feed.add(news, d.log.state.rev)
	for len(news) > 0 && !d.watches.isEmpty() {
		n := 1
		for n < len(news) && news[n].at == news[0].at {
			n++
		}
		d.tell(news[:n])
		news = news[n:]
	}
}

// appendStep adds the changes that led to one revision.
func appendStep(news []waiting, changes []change, at uint64, term lease.Term) []waiting {
	for i, c := range changes {
		news = append(news, waiting{event: Event{Entry: c.entry, Erased: c.erased, Term: term}, fresh: c.fresh, nth: uint32(i), at: at})
	}
	return news
}

// emptied returns a slice to use again, unless it once had to be large.
func emptied[T any](s []T) []T {
	const large = 4096
	if cap(s) > large {
		return nil
	}
	clear(s)
	return s[:0]
}

// catchUp starts the watches that wait for a revision which this member has now applied. d.mu is held.
func (d *Dict) catchUp() {
	d.behind = slices.DeleteFunc(d.behind, func(w *Watch) bool {
		there := d.log.state.rev >= w.since
		if there {
			w.reached()
		}
		return there
	})
}

func (d *Dict) tell(step []waiting) {
	d.watches.concerned(step, func(w *Watch) {
		if !w.push(step) {
			d.watches.remove(w)
		}
	})
}

// jump tells the history and the watches that a snapshot has taken the place of the changes between two states. Watches
// with EveryChange end, and the others see the difference. d.mu is held.
func (d *Dict) jump(l *snapshotDiff) {
	from, to := l.from, l.to
	d.past.jump(to.rev)
	d.feed.jump()
	for w := range d.watches.all {
		// The difference does not say when a key was erased, so a reader that is ahead of this member may have seen it
		// already. A reader that is ahead of the snapshot has seen all of it.
		ahead := w.since > from.rev
		if ahead && w.since < to.rev || !ahead && w.every > 0 && from.rev != to.rev {
			w.finish(&CompactedError{Rev: max(from.rev, w.since), Oldest: to.rev})
			d.watches.remove(w)
			d.behind = slices.DeleteFunc(d.behind, func(other *Watch) bool { return other == w })
		}
	}
	d.catchUp()
	for w := range d.watches.all {
		if !w.push(l.step(w.prefix)) {
			d.watches.remove(w)
		}
	}
}

// end ends all watches.
func (d *Dict) end(reason error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ended = fmt.Errorf("%w: %w", ErrEnded, reason)
	if reason == nil {
		d.ended = ErrEnded
	}
	for w := range d.watches.all {
		w.finish(d.ended)
	}
	d.watches = watchSet{}
	if d.thin != nil && !isClosed(d.thin.ended) {
		close(d.thin.ended)
	}
	d.behind = nil
}
