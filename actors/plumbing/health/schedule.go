package health

import (
	"container/heap"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// grain is the time between two wakes of a schedule at least: what is due in between waits for the next one.
const grain = 20 * time.Millisecond

// A Schedule says when the instances of one member are checked. The zero value is ready. It is for any goroutine.
type Schedule struct {
	mu    sync.Mutex
	due   queue
	begun uint64 // watches so far
	timer *time.Timer
	wakes time.Time // when the timer fires; zero: it does not
}

// A Check is how the instances of one application are checked.
type Check struct {
	schedule *Schedule
	rules    Rules
}

// Check returns a check by rules. Zero fields mean the defaults.
func (s *Schedule) Check(rules Rules) *Check { return &Check{schedule: s, rules: rules.filled()} }

// Begin watches an instance in the role that ctx was entered with, until End or until the role is left. It returns nil, which is a
// Watch that does nothing, if there is nothing to check. Check may be nil. Of a standby it reports at once how far that is behind.
func (c *Check) Begin(ctx *app.Context, a app.App) *Watch {
	if c == nil {
		return nil
	}
	asked, _ := a.(app.Checked)
	var follows app.Lagging
	if ctx.Role() == app.Standby {
		follows, _ = a.(app.Lagging)
	}
	if asked == nil && follows == nil && !c.rules.Always {
		return nil
	}
	w := &Watch{check: c, ctx: ctx, app: asked, follows: follows}
	_ = w.follow() // if it fails, so does the first check
	c.schedule.add(w, time.Now())
	return w
}

// golden is 2^64 divided by the golden ratio: its multiples, as parts of 2^64, are spread evenly however many there are.
const golden = 0x9E3779B97F4A7C15

// add gives a watch its turn within the interval.
func (s *Schedule) add(w *Watch, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.begun++
	part := float64(s.begun*golden) / (1 << 64)
	interval := w.check.rules.Interval
	w.next = now.Add(time.Duration(part * float64(interval)))
	w.graceEnds = now.Add(w.check.rules.Grace)
	heap.Push(&s.due, w)
	s.arm(now)
}

func (s *Schedule) remove(w *Watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.drop(w)
}

func (s *Schedule) drop(w *Watch) {
	if w.cancel != nil {
		w.cancel()
	}
	if w.place >= 0 {
		heap.Remove(&s.due, w.place)
	}
}

// arm sets the timer for the first watch that is due, unless it fires before that anyway.
func (s *Schedule) arm(now time.Time) {
	if len(s.due) == 0 {
		return // if the timer is set, it finds nothing to do
	}
	at := s.due[0].next
	if earliest := now.Add(grain); at.Before(earliest) {
		at = earliest
	}
	if !s.wakes.IsZero() && !at.Before(s.wakes) {
		return
	}
	s.wakes = at
	if s.timer == nil {
		s.timer = time.AfterFunc(at.Sub(now), s.wake)
		return
	}
	s.timer.Reset(at.Sub(now))
}

// wake checks everything that is due.
func (s *Schedule) wake() {
	for _, f := range s.look(time.Now()) {
		f.watch.ctx.Fail(f.why)
	}
}

type failure struct {
	watch *Watch
	why   error
}

func (s *Schedule) look(now time.Time) (broken []failure) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wakes = time.Time{}
	for len(s.due) > 0 && !s.due[0].next.After(now) {
		w := s.due[0]
		if w.ctx.Err() != nil {
			s.drop(w)
			continue
		}
		if w.next = w.next.Add(w.check.rules.Interval); !w.next.After(now) {
			w.next = now.Add(w.check.rules.Interval) // the member stood still: what was missed is not made up for
		}
		heap.Fix(&s.due, w.place)
		if why := w.look(now); why != nil {
			s.drop(w)
			broken = append(broken, failure{w, why})
		}
	}
	s.arm(now)
	return broken
}

// A queue is a heap of watches, the next one first.
type queue []*Watch

func (q queue) Len() int           { return len(q) }
func (q queue) Less(i, j int) bool { return q[i].next.Before(q[j].next) }
func (q queue) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	q[i].place, q[j].place = i, j
}

func (q *queue) Push(w any) {
	added := w.(*Watch)
	added.place = len(*q)
	*q = append(*q, added)
}

func (q *queue) Pop() any {
	last := len(*q) - 1
	w := (*q)[last]
	(*q)[last], w.place = nil, -1
	if *q = (*q)[:last]; last == 0 {
		*q = nil
	}
	return w
}
