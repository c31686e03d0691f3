package entity

import (
	"slices"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/storage"
)

// This file has what the goroutine of a slot does with a batch. While there is one, Entity.stored is the record of its last turn, with the
// version that the store has.

// addToBatch closes the job of a turn, and leaves its write and its reply to the batch. It returns false if the turn has to be committed
// by itself, after endBatch.
func (s *slot) addToBatch(record storage.Record, a turn.Actor) bool {
	e := s.live
	j, isBatchable := turn.Batchable(a, s.open)
	if !isBatchable {
		return false
	}
	change, _ := s.changeOf(record, a)
	if s.batch == nil && isEmpty(change) {
		return false
	}
	if !s.join(finishedTurn{job: j, change: change, at: s.storeClock()}) {
		return false
	}
	j.Closed = true
	if j.letter != nil {
		s.inbox.current = nil
	}
	e.stored, e.outbox = change.Record, delivery.Outbox{}
	if s.batch.load.IsFull() {
		s.endBatch()
	}
	return true
}

// join returns false if the batch is being written already, or the slot is abandoned.
func (s *slot) join(t finishedTurn) bool {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	if s.abandoned.Load() {
		return false
	}
	if s.batch == nil {
		s.batch = newBatch(s.storeContext(), s)
	}
	return s.batch.add(t)
}

// followsBatch reports whether a job depends on what the store has of the turns in the batch.
func (s *slot) followsBatch(j *job) bool {
	if s.batch == nil {
		return false
	}
	isRepetition := j.id != "" && slices.ContainsFunc(s.batch.turns, func(t finishedTurn) bool { return t.job.id == j.id })
	return j.Alone || isRepetition
}

// endBatch returns when the batch is decided, if there is one. It returns false if a turn is not stored. The actor is then ending, its
// open jobs are queued again, and the pass over the inbox is over.
func (s *slot) endBatch() (isStored bool) {
	b := s.batch
	if b == nil {
		return true
	}
	began := s.storeClock()
	s.stopClock()
	b.await()
	s.startClock()
	s.usedStore(began)
	if b.hasFailed {
		s.undoOpen()
	} else {
		s.live.stored.Version = b.version
	}
	s.unit.mu.Lock()
	s.requeueUndone()
	s.batch = nil
	s.unit.mu.Unlock()
	return !b.hasFailed
}

// requeueUndone puts the jobs of a batch that have to run again first in the queue. It is called with unit.mu held.
func (s *slot) requeueUndone() {
	if b := s.batch; b != nil {
		s.queue, b.undone = slices.Insert(s.queue, 0, b.undone...), nil
	}
}

// undoOpen ends an actor whose state has a turn that is not stored. A new pass finds the durable messages again, in their order.
func (s *slot) undoOpen() {
	for _, j := range slices.Backward(s.open) {
		switch {
		case j.Closed:
		case j.letter != nil:
			j.Closed = true
			j.finish(nil)
		default:
			s.requeue(j)
		}
	}
	s.discard(failed(errUndone))
	if s.inbox == nil {
		return
	}
	s.unit.mu.Lock()
	s.queue = slices.DeleteFunc(s.queue, func(j *job) bool { return j.letter != nil })
	s.unit.mu.Unlock()
	s.endPass(delivery.Yield)
}
