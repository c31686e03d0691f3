package gdict

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/lease"
)

// ErrOverrun says that a watch with EveryChange was read too slowly. Its events are complete up to the last one;
// WatchFrom goes on there.
var ErrOverrun = errors.New("gdict: the watch was read too slowly to show every change")

// An Event shows an entry that exists or has changed. With Erased set, it shows that a key has no entry any more: Value
// is nil, and Rev is the revision of the erasing. With Synced set, it marks the end of the snapshot that a watch begins
// with: Key is empty, and Rev is the revision of the snapshot.
//
// Through, unless it is zero, says that everything up to this revision has been shown: a reader that remembers the last
// one can go on after it with WatchFrom. It is zero while more events of the same step follow, such as the rest of a
// transaction or of a snapshot.
//
// Term is the member's lease term when it applied the change: act on an order that came with Term only while
// lease.Holds(Term). Term is zero, which no lease holds, when it is not known: for the snapshot that a watch begins with,
// for its Synced event, and for changes that came with a snapshot from the leader instead of one by one.
type Event struct {
	Entry
	Erased  bool
	Synced  bool
	Through uint64
	Term    lease.Term
}

func (e Event) String() string {
	switch {
	case e.Synced:
		return fmt.Sprintf("synced @%d", e.Rev)
	case e.Erased:
		return fmt.Sprintf("erased %q @%d term %d", e.Key, e.Rev, e.Term)
	default:
		return fmt.Sprintf("%q=%q @%d term %d", e.Key, e.Value, e.Rev, e.Term)
	}
}

// A Watch shows the entries under a prefix: first one event for each that exists, in the order of their keys, then an
// event with Synced, then every change in the order of the log. Nothing is missing between the snapshot and the changes,
// and nothing comes twice. A watch that WatchFrom returned begins with the changes since a revision instead of the
// snapshot.
//
// A slow reader does not delay writes: its events wait. When more than a thousand wait, the watch coalesces them: it
// keeps only the latest event of each key, in the order of these events, and drops keys that were stored and erased
// meanwhile. So the queue has at most one event for each key that the reader knows or the dictionary has. Coalesced
// counts what was left out; EveryChange ends the watch instead.
//
// A watch ends by itself when the group's local instance ends, or as EveryChange says. It still shows the events that
// wait. If the reader takes none of them for ten seconds, the watch drops them and closes its channel, so that a
// forgotten watch frees its memory.
type Watch struct {
	prefix string
	every  int    // events that may wait; more end the watch. Zero: coalesce
	since  uint64 // changes up to this revision are known to the reader already
	dict   *Dict

	onlyFollowed bool // see OnlyFollowed

	events chan Event
	wake   chan struct{} // holds at most one token: there may be something in the queue
	settle chan struct{} // taken by the pump where it waits: it has written down what the reader was given
	stop   chan struct{} // closed by Close
	ending chan struct{} // closed when the watch has ended by itself
	done   chan struct{} // closed when the pump has returned
	once   sync.Once
	left   atomic.Uint64 // events left out

	yieldAt time.Time // when the pump lets other goroutines run; only the pump uses it

	mu      sync.Mutex
	queue   queue
	behind  bool   // this member has not come to since
	idle    bool   // the reader has had all that was queued
	through uint64 // of the latest event that the reader has had
	over    bool   // nothing will be queued any more
	err     error  // why, if not by Close
}

// lingers is how long a watch that has ended by itself waits for its reader to take the next event.
const lingers = 10 * time.Second

// A WatchOption changes what a watch does with a reader that is too slow.
type WatchOption func(*Watch)

// EveryChange makes a watch that shows every change or ends. If more than n events wait for the reader, the watch shows
// them and ends, and Err wraps ErrOverrun. If this member gets a snapshot from the leader, it does not know every change:
// the watch ends, and Err wraps ErrCompacted. It panics if n is not positive.
func EveryChange(n int) WatchOption {
	if n <= 0 {
		panic(fmt.Sprintf("gdict: EveryChange(%d): some events must be able to wait", n))
	}
	return func(w *Watch) { w.every = n }
}

// Watch begins a watch of the keys that begin with prefix; the empty prefix watches all. Close it to release it.
func (d *Dict) Watch(prefix string, options ...WatchOption) *Watch {
	w := d.newWatch(prefix, options)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.thin != nil && !w.onlyFollowed {
		d.watchThin(w)
		return w
	}
	d.admitWatch(w)
	go w.pump(*d.now.Load(), nil)
	return w
}

// WatchFrom goes on after revision rev, the last Through that an earlier watch of the prefix showed, on this member or on
// another: it shows every later change, then Synced, then new changes, without gap or repeat. If this member no longer
// knows every change since rev, WatchFrom fails with a *CompactedError, which wraps ErrCompacted; see KeepHistory.
//
// On a member that has not yet applied rev, the watch is silent until it has; then it shows Synced at rev and the later
// changes. If rev never existed, or existed only before the cluster lost its memory, the watch may be silent for ever. To
// find out, first call Read with AtLeast(rev) and a deadline.
func (d *Dict) WatchFrom(prefix string, rev uint64, options ...WatchOption) (*Watch, error) {
	w := d.newWatch(prefix, options)
	w.since = rev
	d.mu.Lock()
	defer d.mu.Unlock()
	known, err := d.past.after(rev, w.wants)
	if err != nil {
		return nil, err
	}
	release, err := d.pinFrom(prefix, rev)
	if err != nil {
		return nil, err
	}
	d.admitWatch(w)
	now := d.log.state.rev
	if w.behind = now < rev; w.behind && d.ended == nil {
		d.behind = append(d.behind, w)
	}
	go w.pumpAnd(release, state{rev: max(rev, now)}, known)
	return w, nil
}

func (d *Dict) newWatch(prefix string, options []WatchOption) *Watch {
	w := &Watch{
		prefix: prefix,
		dict:   d,
		events: make(chan Event),
		wake:   make(chan struct{}, 1),
		settle: make(chan struct{}),
		stop:   make(chan struct{}),
		ending: make(chan struct{}),
		done:   make(chan struct{}),
	}
	for _, set := range options {
		set(w)
	}
	return w
}

// admitWatch registers w for later changes. If the dictionary has ended, w ends. d.mu is held.
func (d *Dict) admitWatch(w *Watch) {
	if d.ended == nil {
		d.watches.add(w)
	} else {
		w.end(d.ended)
	}
}

// Events returns the channel of the watch. It is closed after Close, and after the last event once the watch has ended by
// itself; Err tells which.
func (w *Watch) Events() <-chan Event { return w.events }

// Err returns nil unless the watch has ended by itself: an error that wraps ErrEnded and the reason when the group's local
// instance has ended; with EveryChange also one that wraps ErrOverrun or ErrCompacted, and ErrCompacted after a WatchFrom
// on a member that was behind. After that no more changes are shown.
func (w *Watch) Err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.err
}

// Coalesced is how many events have been left out so far because the reader was too slow.
func (w *Watch) Coalesced() uint64 { return w.left.Load() }

// Through is the revision up to which the reader has seen everything. Unlike Event.Through, it also rises while nothing
// under the prefix changes. A reader that has handled all events it received can remember Through, and go on after it
// with WatchFrom. It is zero before the first event that has a Through.
func (w *Watch) Through() uint64 {
	select { // count events that the reader has taken and the pump has not noted yet
	case w.settle <- struct{}{}:
	case <-w.done:
	}
	w.dict.mu.Lock()
	defer w.dict.mu.Unlock()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.advanceThrough()
	if waits := !w.idle || w.queue.len() > 0; waits && w.onlyFollowed && w.dict.thin != nil { // entries of a new part come without a new revision
		return min(w.through, max(w.dict.log.state.rev, 1)-1)
	}
	return w.through
}

// advanceThrough notes that an idle watch has seen everything up to the present revision. It is called with the
// dictionary locked, so that everything that was applied is queued.
func (w *Watch) advanceThrough() {
	if w.idle && !w.over && w.queue.len() == 0 {
		w.through = max(w.through, w.dict.log.state.rev)
	}
}

// Close ends the watch and closes its channel; what waits is dropped. It may be called more than once.
func (w *Watch) Close() {
	w.once.Do(func() {
		w.dict.mu.Lock()
		w.mu.Lock()
		w.advanceThrough()
		w.over = true
		w.mu.Unlock()
		w.dict.watches.remove(w)
		w.dict.behind = slices.DeleteFunc(w.dict.behind, func(other *Watch) bool { return other == w })
		w.dict.mu.Unlock()
		close(w.stop)
	})
	<-w.done
}

func (w *Watch) wants(e Event) bool { return strings.HasPrefix(e.Key, w.prefix) }

// push queues the changes of one step for the reader. It never waits. It returns false once the watch is over.
func (w *Watch) push(step []waiting) bool {
	var mine []waiting
	if len(step) > queueBound { // a snapshot's, of which this watch wants all
		mine = make([]waiting, 0, len(step))
	}
	for _, s := range step {
		if s.at > w.since && w.wants(s.event) {
			mine = append(mine, s)
		}
	}
	if len(mine) == 0 {
		return true
	}
	w.mu.Lock()
	defer w.nudge()
	defer w.mu.Unlock()
	if w.every > 0 && w.queue.len()+len(mine) > w.every {
		w.end(fmt.Errorf("%w: %d events wait, and %d more have come", ErrOverrun, w.queue.len(), len(mine)))
		return false
	}
	if w.every > 0 {
		w.queue.bound = w.every // never coalesced
	}
	w.left.Add(uint64(w.queue.push(mine...)))
	return true
}

// finish shows the reader the events that wait, and then ends the watch.
func (w *Watch) finish(err error) {
	w.mu.Lock()
	w.end(err)
	w.mu.Unlock()
	w.nudge()
}

// end lets nothing more be queued. w.mu is held, or nobody else has the watch yet.
func (w *Watch) end(err error) {
	if !w.over {
		close(w.ending)
	}
	w.over, w.err = true, err
}

func (w *Watch) nudge() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// pump brings what the watch begins with and then the queue to the reader until the watch is closed or over. It begins
// with the entries of a state, or without its tree with the changes that led to it.
func (w *Watch) pump(begin state, changes []waiting) {
	defer close(w.done)
	defer close(w.events)
	rev := begin.rev
	if begin.tree.Map != nil {
		for entry := range begin.tree.scan(w.prefix) {
			if !w.send(Event{Entry: entry}) {
				return
			}
		}
	}
	begin = state{} // a slow reader must not keep the old tree alive
	for past := (queue{items: changes}); past.len() > 0; {
		event, _ := past.pop()
		if !w.send(event) {
			return
		}
	}
	if !w.catchUp() || !w.send(Event{Entry: Entry{Rev: rev}, Synced: true, Through: rev}) {
		return
	}
	for {
		event, found, over := w.next()
		switch {
		case found:
			if !w.send(event) {
				return
			}
		case over:
			return
		default:
			select {
			case <-w.wake:
			case <-w.settle:
			case <-w.stop:
				return
			}
			w.yieldAt = time.Now().Add(minPumpSlice)
		}
	}
}

// A pump and its reader keep a processor for a slice between these bounds before other goroutines run. The longer one is Go's own.
const minPumpSlice, maxPumpSlice = 2 * time.Millisecond, 10 * time.Millisecond

// share lets other goroutines run after each slice. A pump and its reader wake each other, and Go runs such a pair before goroutines that
// the network has woken. During a long backlog heartbeats would wait behind the pair, and the member would lose its lease. Beside goroutines
// that take their full time the slice grows, so that the reader does not starve.
func (w *Watch) share() {
	now := time.Now()
	if now.Before(w.yieldAt) {
		return
	}
	runtime.Gosched()
	waited := time.Since(now)
	w.yieldAt = now.Add(waited + min(max(waited/4, minPumpSlice), maxPumpSlice))
}

// catchUp waits until this member has applied the revision after which the watch goes on. It returns false if the watch
// ends first.
func (w *Watch) catchUp() bool {
	for {
		w.mu.Lock()
		behind, over := w.behind, w.over
		w.mu.Unlock()
		if !behind || over {
			return !behind
		}
		select {
		case <-w.wake:
		case <-w.settle:
		case <-w.stop:
			return false
		}
	}
}

// reached notes that this member has applied the revision after which the watch goes on.
func (w *Watch) reached() {
	w.mu.Lock()
	w.behind = false
	w.mu.Unlock()
	w.nudge()
}

func (w *Watch) next() (event Event, found, over bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	event, found = w.queue.pop()
	w.idle = !found
	return event, found, w.over
}

// send waits for the reader, and at most for lingers if the watch has ended.
func (w *Watch) send(event Event) bool {
	w.share()
	ending := w.ending
	var tooLate <-chan time.Time
	for {
		select {
		case <-ending:
			ending, tooLate = nil, time.After(lingers)
		case <-tooLate:
			return false
		case w.events <- event:
			if event.Through > 0 {
				w.mu.Lock()
				w.through = event.Through
				w.mu.Unlock()
			}
			return true
		case <-w.settle:
		case <-w.stop:
			return false
		}
	}
}
