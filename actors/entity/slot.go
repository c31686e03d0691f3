package entity

import (
	"container/list"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/busiest"
	"github.com/gendac/gendac/actors/entity/internal/turn"
)

// A slot is a key that its unit holds: from the first message until the actor has ended and its last write is over. It has a goroutine only
// while there is something to do. That goroutine also runs the actor's mailbox, so it reads the state between two turns without asking.
//
// Package turn has the rules and their invariants. The slot adds two:
//
//  1. The role is checked when an actor starts, and again when a job reaches it.
//  2. An abandoned slot has left its unit. It answers nothing, stores nothing, and only ends its actor.
//
// A call: admit queues it; next opens it; serve posts it to the mailbox; runMailbox has the actor handle it; settle commits and replies.
type slot struct {
	unit *unit
	key  string

	behind *slot // the next one in the run queue, which guards this field

	// These belong to the goroutine.
	live   *Entity // nil: there is none
	posted *job    // in the mailbox, or handled and not yet settled
	inbox  *inbox  // nil unless durable messages are being delivered

	// These are guarded by unit.mu. Only the goroutine changes open and batch.
	messages busiest.Counter
	queue    []*job
	open     []*job
	batch    *batch        // nil: no finished turn waits for its write
	place    *list.Element // in unit.used; nil: it is about to end
	at       time.Duration // of its latest message
	leftAt   time.Duration // when it was told to leave; 0: not yet
	watchAt  int           // 1 + its index in unit.watched; 0: it is not there
	busy     bool          // it runs, or is in the run queue
	dirty    bool          // a call has been answered from outside of a turn, or is overdue
	mail     bool          // a durable message may be due
	permit   bool          // of the group's delivery.Limiter
	evicted  bool          // the actor is to end, and another may follow
	stopping bool          // the actor is ending
	closed   bool

	since     atomic.Int64 // when the present step of user code began, on the unit's clock; 0: there is none
	running   atomic.Bool  // the mailbox runs, and settle will follow
	leaving   atomic.Bool  // the unit gives up the key; set under unit.mu
	abandoned atomic.Bool  // likewise

	// pageIsStale is true if messages were erased or parked since the present pass over the inbox began.
	pageIsStale atomic.Bool
}

func (s *slot) address() Address { return Address{Group: s.unit.group, Key: s.key} }

// wake, unlist and evict are called with unit.mu held.
func (s *slot) wake() {
	if s.busy || s.closed {
		return
	}
	s.busy = true
	if !s.abandoned.Load() {
		s.unit.watch(s)
	}
	s.unit.member.runnable.add(s)
}

func (s *slot) unlist() {
	if s.place != nil {
		s.unit.used.Remove(s.place)
		s.place = nil
	}
}

func (s *slot) evict() {
	s.evicted = true
	s.unlist()
	s.wake()
}

// touch has the slot settle.
func (s *slot) touch() {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	s.dirty = true
	s.wake()
}

// A task is what the goroutine of a slot does next. The zero value is nothing.
type task struct {
	what    turn.Task
	job     *job   // to serve
	mailbox func() // to run, if there is no other task
}

func (t task) isNone() bool { return t.what == turn.Rest && t.mailbox == nil }

// run performs tasks until there is none. Meanwhile the calling goroutine is that of the slot.
func (s *slot) run() {
	hasReturned := false
	defer func() {
		if !hasReturned {
			s.exited()
		}
	}()
	for s.perform(s.next()) {
	}
	hasReturned = true
}

// perform returns false if there was nothing to do.
func (s *slot) perform(t task) bool {
	switch t.what {
	case turn.Rest:
		if t.mailbox == nil {
			return false
		}
		s.live.burst = 0
		s.running.Store(true)
		t.mailbox()
		s.running.Store(false)
		s.settle()
	case turn.Resettle:
		s.settle()
	case turn.Serve:
		s.serve(t.job)
	case turn.Fetch:
		s.fetch()
	case turn.StopActor:
		s.live.stop()
	case turn.StoreBatch:
		s.endBatch()
	}
	return true
}

// between is called from within the mailbox, after a message. Without it, an actor that always has another message would never store its
// state, get a job or end.
func (s *slot) between() {
	s.startClock()
	if j := s.posted; j != nil && !j.seen && !j.leaseLost && j.kind != turn.Wake {
		if s.live.isUrgent() {
			s.conclude()
		}
		return
	}
	s.settle()
	for goOn := true; goOn && s.posted == nil; {
		s.unit.mu.Lock()
		t := s.choose()
		s.unit.mu.Unlock()
		goOn = s.perform(t)
	}
}

// next returns the next task. If there is none, the goroutine leaves the slot.
func (s *slot) next() task {
	u := s.unit
	u.mu.Lock()
	t, e := s.choose(), s.live
	s.stopping = e != nil && e.isEnding()
	if t.isNone() && e != nil && e.mailbox != nil {
		t.mailbox, e.mailbox = e.mailbox, nil
	}
	awaitsActor := s.posted != nil || s.stopping
	switch {
	case awaitsActor && s.since.Load() != 0: // the step goes on
	case awaitsActor || !t.isNone():
		s.since.Store(int64(u.clock()))
	default:
		s.since.Store(0)
	}
	if !t.isNone() {
		u.mu.Unlock()
		return t
	}
	s.busy = false
	if !awaitsActor && len(s.open) == 0 {
		u.unwatch(s)
	}
	if e == nil {
		u.close(s)
	}
	u.mu.Unlock()
	if e == nil && s.abandoned.Load() {
		u.member.unstick(s)
	}
	return t
}

// choose returns the next task other than running the mailbox. It is called with unit.mu held.
func (s *slot) choose() task {
	s.dropClosed()
	e := s.live
	what, i := turn.Next(turn.Key{
		Live: e != nil, Busy: s.posted != nil || (e != nil && e.isEnding()), Abandoned: s.abandoned.Load(), Leaving: s.leaving.Load(),
		Evicted: s.evicted, Unsettled: s.dirty, HasMail: s.hasMail(), HasBatch: s.batch != nil,
	}, s.open, s.queue)
	s.dirty = s.dirty && what != turn.Resettle
	s.evicted = s.evicted && e != nil && what != turn.StopActor
	if what == turn.Serve {
		return task{what: what, job: s.openQueued(i)}
	}
	return task{what: what}
}

// openQueued opens a job of the queue. It is called with unit.mu held.
func (s *slot) openQueued(i int) *job {
	u, j := s.unit, s.queue[i]
	if i == 0 && len(s.queue) > 1 {
		s.queue[0], s.queue = nil, s.queue[1:]
	} else {
		s.queue = slices.Delete(s.queue, i, i+1) // a queue of one keeps its array
	}
	j.began = u.clock()
	s.open = append(s.open, j)
	return j
}

// dropClosed takes closed jobs out of open. It is called with unit.mu held.
func (s *slot) dropClosed() {
	s.open = slices.DeleteFunc(s.open, func(j *job) bool {
		if j.Closed {
			s.unit.forget(j)
		}
		return j.Closed
	})
}

// requeue closes a job that has had no effect, and puts its request first in the queue.
func (s *slot) requeue(j *job) {
	j.Closed = true
	j.finish(nil)
	if !j.replied.CompareAndSwap(false, true) {
		return
	}
	again := jobOf(j.request, s)
	s.unit.mu.Lock()
	isAbandoned := s.abandoned.Load()
	if !isAbandoned {
		s.queue = slices.Insert(s.queue, 0, again)
		s.unit.use(s)
	}
	s.unit.mu.Unlock()
	if isAbandoned {
		again.reply(away(errStuck).reply())
	}
}

// stopClock stops the clock of the present step while the slot waits for the store, which has its own deadline.
func (s *slot) stopClock() { s.since.Store(0) }

// startClock begins a step.
func (s *slot) startClock() { s.since.Store(int64(s.unit.clock())) }
