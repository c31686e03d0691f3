package entity

import (
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/behaviours/plumbing/journal"
)

// No message has a timer of its own. One goroutine of each unit looks at the slots that are busy, when the first of them can be overdue.

// sweep enforces Config.Timeout, and stops idle entities, at most an eighth of Idle late.
func (u *unit) sweep() error {
	for pause := min(u.Idle/8, u.Timeout); timing.Sleep(u.role, max(pause, time.Millisecond)); {
		pause = min(u.untilIdleCheck(), u.expire())
		if u.evictIdle() == atOnce {
			pause = 0
		}
	}
	return nil
}

// untilIdleCheck lets a unit without entities sleep until one that starts now can be idle.
func (u *unit) untilIdleCheck() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	if len(u.slots) == 0 {
		return u.Idle
	}
	return u.Idle / 8
}

// deadline returns when something that began at a time is overdue. If the key has to leave, that is after a shorter time. It is called
// with unit.mu held.
func (s *slot) deadline(began, ifLeaving time.Duration) time.Duration {
	within := s.unit.Timeout
	if s.leftAt != 0 {
		within = min(within, max(0, s.leftAt-began)+ifLeaving)
	}
	return began + min(within, 1<<62)
}

// expire abandons the slots whose user code is overdue, and wakes those with an overdue call. It returns how long it is until the next
// can be.
func (u *unit) expire() time.Duration {
	var abandoned []abandonment
	u.mu.Lock()
	now, next := u.clock(), u.Timeout
	for _, s := range slices.Clone(u.watched) {
		limit := u.limits.grace
		if s.leftAt != 0 && (s.stopping || s.hasCasts()) {
			limit = u.limits.patience
		}
		if since := time.Duration(s.since.Load()); since != 0 {
			left := s.deadline(since, limit) - now
			if left <= 0 && s.batch.isPending() { // its successor would load the record while that is written
				left = batchWithin
			}
			if left <= 0 {
				abandoned = append(abandoned, u.abandon(s))
				continue
			}
			next = min(next, left)
		}
		for _, j := range s.open {
			if left := s.deadline(j.began, u.limits.of(j)) - now; left > 0 {
				next = min(next, left)
			} else {
				s.dirty = true
				s.wake()
			}
		}
	}
	u.mu.Unlock()
	for _, a := range abandoned {
		u.role.Logger().Error("an entity has not returned from a callback in time, and is abandoned", slog.String("actor", a.slot.name()))
		a.tell()
	}
	return next
}

// An abandonment has the jobs that a slot leaves behind.
type abandonment struct {
	slot         *slot
	open, queued []*job
	wasStopping  bool // the last changes of the actor are lost
}

// abandon takes a slot out of the unit, because nothing can interrupt its goroutine. A new slot gets the key and the queue. If the
// key has to leave, that is only for the sake of casts, and while the role is held. It is called with mu held.
func (u *unit) abandon(s *slot) abandonment {
	a := abandonment{slot: s, open: slices.Clone(s.open), wasStopping: s.stopping}
	s.abandoned.Store(true)
	if pid := s.actor.Load(); pid != nil {
		journal.Of(pid).Close()
	}
	u.member.stick(s)
	u.remove(s)
	for _, j := range s.open {
		u.forget(j)
	}
	s.requeueUndone()
	queue := slices.DeleteFunc(s.queue, func(j *job) bool { return j.letter != nil })
	s.queue = nil
	s.wake()
	if s.leaving.Load() && (countCasts(queue) == 0 || u.role.Err() != nil) {
		a.queued = queue
		return a
	}
	successor := &slot{unit: u, key: s.key, queue: queue, at: s.at, messages: s.messages, leftAt: s.leftAt}
	successor.leaving.Store(s.leaving.Load())
	for _, j := range queue {
		j.slot = successor
		successor.charge(j)
	}
	u.slots[s.key] = successor
	u.use(successor)
	successor.wake()
	return a
}

// exited ends a slot whose goroutine has called runtime.Goexit in a callback. Its actor will never run again.
func (s *slot) exited() {
	u, a := s.unit, abandonment{slot: s}
	if s.batch != nil {
		s.stopClock()
		s.batch.await()
	}
	u.mu.Lock()
	if !s.abandoned.Load() {
		a = u.abandon(s)
	}
	s.closed = true
	u.mu.Unlock()
	u.role.Logger().Error("an entity called runtime.Goexit in a callback", slog.String("actor", s.name()))
	if e := s.live; e != nil {
		u.live.Add(-1)
		u.system.ProcessRegistry.Remove(e.pid)
		e.held.close(errStuck)
	}
	u.member.unstick(s)
	a.tell()
}

// tell refuses the jobs of an abandoned slot.
func (a abandonment) tell() {
	s := a.slot
	for _, j := range a.open {
		j.reply(uncertain(errStuck).reply())
		if j.letter != nil {
			s.endAttempt(j.letter, uncertain(errStuck))
		}
	}
	s.lose(countCasts(a.open), errStuck)
	if a.wasStopping {
		s.lose(1, errStuck)
	}
	s.dropQueued(a.queued)
}

// dropQueued refuses jobs that were queued for a key which has to leave.
func (s *slot) dropQueued(jobs []*job) {
	for _, j := range jobs {
		j.reply(away(ownership.ErrMoving).reply())
	}
	s.lose(countCasts(jobs), ownership.ErrMoving)
}

func (u *unit) evictIdle() (evicted int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	since := u.clock() - u.Idle
	for place := u.used.Front(); place != nil && evicted < atOnce; {
		s := place.Value.(*slot)
		if s.at > since {
			break
		}
		if place = place.Next(); len(s.queue) == 0 && len(s.open) == 0 {
			s.evict()
			evicted++
		}
	}
	return evicted
}
