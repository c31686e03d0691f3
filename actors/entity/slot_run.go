package entity

import (
	"slices"

	"github.com/gendac/gendac/actors/entity/internal/turn"
)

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
	s.unit.local.work.Add(stackCost)
	defer func() {
		s.unit.local.work.Add(-stackCost)
		if !hasReturned {
			s.exited()
		}
	}()
	for s.perform(s.next()) {
	}
	hasReturned = true
	s.unit.member.budget.trim()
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
	s.reweigh()
	if !awaitsActor && len(s.open) == 0 {
		u.unwatch(s)
		s.discharge(s.waiting)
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
	s.stopping = s.stopping || what == turn.StopActor // from between, the actor ends before next is called again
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
