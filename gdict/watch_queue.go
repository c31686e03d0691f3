package gdict

import "container/list"

// queueBound is how many events wait one by one before they are coalesced.
const queueBound = 1024

// waiting is an event that its reader does not have yet. Events of one step of the dictionary have the same at.
type waiting struct {
	event Event
	fresh bool   // the key had no entry before it
	nth   uint32 // its position among the changes of the step
	at    uint64 // the dictionary's revision after the step
}

// A queue holds the events that a reader does not have yet, oldest first. The zero queue is empty. The group pushes in its turn, between
// renewals of the lease, so the work of a push does not grow with the number of events that wait.
type queue struct {
	items   []waiting
	head    int      // items before it are gone
	bound   int      // coalesce when more than these wait; zero means queueBound
	backlog *backlog // what follows items; nil unless the queue coalesces
}

func (q *queue) len() int {
	n := len(q.items) - q.head
	if q.backlog != nil {
		n += q.backlog.order.Len()
	}
	return n
}

// pop returns the oldest event. Through is set in the last of a step: a step is pushed whole, so if more of it were to
// come it would be here.
func (q *queue) pop() (Event, bool) {
	if q.len() == 0 {
		return Event{}, false
	}
	w := q.first()
	q.dropFirst()
	if q.len() == 0 || q.first().at != w.at {
		w.event.Through = w.at
	}
	return w.event, true
}

func (q *queue) first() waiting {
	if q.head < len(q.items) {
		return q.items[q.head]
	}
	return q.backlog.order.Front().Value.(waiting)
}

func (q *queue) dropFirst() {
	if q.head == len(q.items) {
		if q.backlog.remove(q.backlog.order.Front()); q.len() == 0 {
			q.backlog = nil // a map does not shrink
		}
		return
	}
	q.items[q.head] = waiting{}
	if q.head++; q.head == len(q.items) {
		q.items, q.head = nil, 0
	}
}

// push adds the events of one step, and may keep the slice. It returns how many events were left out for it by coalescing.
func (q *queue) push(step ...waiting) (dropped int) {
	before := q.len() + len(step)
	switch {
	case q.len() == 0: // there is nothing to coalesce in one step: that of a snapshot has each key once
		q.items, q.head, q.backlog = step, 0, nil
	case q.backlog == nil && before <= max(q.bound, queueBound):
		q.append(step)
	default:
		q.coalesce()
		q.backlog.add(step)
	}
	return before - q.len()
}

func (q *queue) append(step []waiting) {
	if q.head > queueBound && q.head > len(q.items)/2 {
		kept := copy(q.items, q.items[q.head:])
		clear(q.items[kept:])
		q.items, q.head = q.items[:kept], 0
	}
	q.items = append(q.items, step...)
}

// coalesce makes the queue keep only the latest event of each key, until it is empty again. A large first step stays as it is.
func (q *queue) coalesce() {
	if q.backlog != nil {
		return
	}
	q.backlog = &backlog{latest: map[string]*list.Element{}}
	if rest := q.items[q.head:]; len(rest) <= queueBound {
		q.backlog.add(rest)
		q.items, q.head = nil, 0
	}
}

// A backlog keeps the latest event of each key, in its place, and nothing of a key that came and went.
type backlog struct {
	order  list.List // of waiting
	latest map[string]*list.Element
}

func (b *backlog) add(events []waiting) {
	for _, w := range events {
		if earlier := b.latest[w.event.Key]; earlier != nil {
			w.fresh = earlier.Value.(waiting).fresh
			b.remove(earlier)
		}
		if cameAndWent := w.event.Erased && w.fresh; !cameAndWent {
			b.latest[w.event.Key] = b.order.PushBack(w)
		}
	}
}

func (b *backlog) remove(e *list.Element) {
	delete(b.latest, b.order.Remove(e).(waiting).event.Key)
}
