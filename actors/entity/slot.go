package entity

import (
	"container/list"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/busiest"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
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
	live   *Entity     // nil: there is none
	posted *job        // the job that is in the mailbox, or handled and not yet settled
	ids    *requestIDs // nil until a call with an id has come
	inbox  *inbox      // nil unless durable messages are being delivered

	// These are guarded by unit.mu. Only the goroutine changes open and batch.
	messages busiest.Counter
	queue    []*job
	open     []*job
	batch    *batch        // nil: no finished turn waits for its write
	place    *list.Element // in unit.used; nil: it is about to end
	at       time.Duration // of its latest message
	leftAt   time.Duration // when it was told to leave; 0: not yet
	watchAt  int           // 1 + its index in unit.watched; 0: it is not there
	weight   int64         // the bytes that the slot counts in budget.live while it has a place
	waiting  int64         // the bytes that its jobs count in localGroup.work
	busy     bool          // it runs, or is in the run queue
	dirty    bool          // a call has been answered from outside of a turn, or is overdue
	mail     bool          // a durable message may be due
	permit   bool          // of the group's delivery.Limiter
	evicted  bool          // the actor is to end, and another may follow
	stopping bool          // the actor is ending
	closed   bool

	since     atomic.Int64                     // when the present step of user code began, on the unit's clock; 0: there is none
	share     atomic.Pointer[delivery.Attempt] // the attempt for which the key has a share of the delivery.Limiter
	actor     atomic.Pointer[actor.PID]        // the latest one that it has spawned
	running   atomic.Bool                      // the mailbox runs, and settle will follow
	leaving   atomic.Bool                      // the unit gives up the key; set under unit.mu
	abandoned atomic.Bool                      // likewise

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
		s.unit.member.budget.live.Add(-s.weight)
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

// isMoving reports whether the key is about to leave this unit. It is for any goroutine.
func (s *slot) isMoving() bool { return s.leaving.Load() || s.unit.role.Err() != nil }

// warn logs a failure that no caller hears of.
func (s *slot) warn(why error) {
	s.unit.role.Logger().Warn("a message to an entity, or its effect on the state, may be lost", slog.String("actor", s.name()), slog.Any("err", why))
}

// lose is warn for casts, or changes of the actor, that are not stored. During a planned stop they fail its command.
func (s *slot) lose(items int, why error) {
	if items == 0 {
		return
	}
	if s.leaving.Load() {
		s.unit.lost.Add(int64(items))
	}
	s.warn(why)
}

// nameEscaper keeps the name of an entity apart from those of other entities' children, and from those of its own successors.
var nameEscaper = strings.NewReplacer("%", "%25", "/", "%2F", "#", "%23")

func (s *slot) name() string { return string(s.unit.keys) + nameEscaper.Replace(s.key) }
