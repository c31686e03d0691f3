package delivery

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
)

const (
	searchPage  = 256              // wakes that a search reads in each step
	fewMessages = 4                // such an inbox is read once for each, so that a search need not remember every key
	searchAfter = 10 * time.Second // a search leaves this time to the units that are starting
)

// rightDue returns the next repetition after now, and the period, if a message is more than that period away although its sender has not
// asked for that. In a message without the time of its first repetition, a displaced repetition cannot be told from a long first delay.
func rightDue(m storage.Message, now time.Time) (due time.Time, every time.Duration, isDisplaced bool) {
	durable, _ := Content(m)
	every = time.Duration(durable.GetEvery())
	isRepetition := durable.GetFirst() != 0 && durable.GetFirst() != timing.Micros(m.Due)
	mayBeDelayed := !isRepetition && m.Due.Sub(timing.FromMicros(durable.GetSent()))-time.Microsecond > every
	if every <= 0 || mayBeDelayed || !m.Due.After(now.Add(every).Add(2*clustertime.Tolerance)) {
		return m.Due, every, false
	}
	return timing.RoundUp(now.Add(m.Due.Sub(now) % every)), every, true
}

// Displaced finds the repeated messages that a clock which was ahead has put more than one period away. Invariants:
//
//  1. It searches only after a unit has gained keys or its store, or the cluster's time has gone back, and reads one page a second.
//  2. A message is brought back only after it has stayed away for a period of elapsed time. So a clock that is behind for less than a
//     period repeats nothing.
//  3. Only the slot of the key writes.
type Displaced struct {
	isWanted atomic.Bool // another search has to begin

	mu    sync.Mutex
	found map[string]map[ID]displacement // by key
}

type displacement struct {
	storage.Message
	ripeAt time.Time // on the monotonic clock
}

// A search is one walk over the messages that are not due yet.
type search struct {
	beginsAt time.Time
	rest     storage.DueQuery
	readTo   map[string]*storage.Message // in the inboxes that take several steps
	isRead   map[string]bool             // the keys with large inboxes, which many pages name
}

func (d *Displaced) run(ctx context.Context, group string, scope func() (Scope, bool)) {
	var current *search
	var lookedAt, date time.Time
	for timing.Sleep(ctx, ScanEvery) {
		through, isOpen := scope()
		if !isOpen {
			continue
		}
		now := time.Now()
		if date.Add(now.Sub(lookedAt)).Sub(through.Clock.At(now)) > clustertime.Tolerance {
			d.isWanted.Store(true)
		}
		lookedAt, date = now, through.Clock.At(now)
		if current == nil && d.isWanted.Swap(false) {
			current = &search{
				beginsAt: now.Add(searchAfter), rest: storage.DueQuery{Group: group, Until: timing.EndOfTime, Limit: searchPage},
				readTo: map[string]*storage.Message{}, isRead: map[string]bool{},
			}
		}
		if current != nil && !now.Before(current.beginsAt) && d.step(ctx, through, current) {
			current = nil
		}
		for _, key := range d.ripeKeys() {
			if wake := through.WakerOf(key); wake != nil {
				wake(storage.Wake{Key: key, Due: date})
			} else {
				d.take(key)
			}
		}
	}
}

// step searches one page. After an error, which the store's connection reports, the next step goes on from there.
func (d *Displaced) step(ctx context.Context, through Scope, s *search) (isDone bool) {
	if s.rest.After == nil {
		d.isWanted.Store(false)
		s.rest.After = &storage.Wake{Due: timing.RoundUp(through.Clock.Now().Add(clustertime.Tolerance))}
	}
	wakes, err := through.Store.Due(ctx, s.rest)
	if err != nil {
		return false
	}
	for i, w := range wakes {
		if through.WakerOf(w.Key) != nil && !s.isRead[w.Key] && !d.readInbox(ctx, through, s, w.Key) {
			return false
		}
		s.rest.After = &wakes[i]
	}
	return len(wakes) < searchPage
}

// readInbox searches the next page of a key's messages.
func (d *Displaced) readInbox(ctx context.Context, through Scope, s *search, key string) (wasLast bool) {
	q := storage.InboxQuery{To: storage.Address{Group: s.rest.Group, Key: key}, Until: timing.EndOfTime, After: s.readTo[key], Limit: searchPage}
	page, err := through.Store.Inbox(ctx, q)
	if err != nil {
		return false
	}
	d.note(page, through.Clock.Now())
	if len(page) >= q.Limit {
		s.readTo[key] = new(page[len(page)-1])
		return false
	}
	if q.After != nil || len(page) > fewMessages {
		s.isRead[key] = true
	}
	delete(s.readTo, key)
	return true
}

func (d *Displaced) note(messages []storage.Message, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, m := range messages {
		_, every, isDisplaced := rightDue(m, now)
		if _, isKnown := d.found[m.To.Key][IDOf(m)]; isKnown || !isDisplaced {
			continue
		}
		if d.found[m.To.Key] == nil {
			d.found[m.To.Key] = map[ID]displacement{}
		}
		d.found[m.To.Key][IDOf(m)] = displacement{m, time.Now().Add(every)}
	}
}

func (d *Displaced) ripeKeys() (keys []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	for key, messages := range d.found {
		for _, m := range messages {
			if !now.Before(m.ripeAt) {
				keys = append(keys, key)
				break
			}
		}
	}
	return keys
}

// take forgets and returns the messages of a key that have stayed away for a period.
func (d *Displaced) take(key string) (ripe []storage.Message) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for id, m := range d.found[key] {
		if !time.Now().Before(m.ripeAt) {
			ripe = append(ripe, m.Message)
			delete(d.found[key], id)
		}
	}
	if len(d.found[key]) == 0 {
		delete(d.found, key)
	}
	return ripe
}

// BringBack calls move for each message of a key that has stayed away for a period. After an error, a new search finds what is left.
func (d *Displaced) BringBack(key string, clock *clustertime.Clock, move func(storage.Handled) error) {
	for _, m := range d.take(key) {
		if due, _, isDisplaced := rightDue(m, clock.Now()); isDisplaced && move(storage.Handled{Message: m, Again: due}) != nil {
			d.isWanted.Store(true)
			return
		}
	}
}
