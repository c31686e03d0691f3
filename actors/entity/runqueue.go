package entity

import (
	"sync"

	"github.com/gendac/gendac/behaviours/plumbing/sched"
)

// A runQueue runs the slots of a member that have work. One goroutine takes slot after slot, which costs much less than a new goroutine
// for each. While the processors are short, the slots wait here, in their order and before their clocks start.
//
// Invariant: while a slot waits in the queue, a spare goroutine has been started that has not taken one yet. So a slot that blocks holds
// up no other, and idle processors join in. A goroutine ends when it finds the queue empty.
type runQueue struct {
	lane        sched.Lane
	mu          sync.Mutex
	first, last *slot // linked by slot.behind
	hasSpare    bool
}

// add queues a slot that is neither queued nor running.
func (q *runQueue) add(s *slot) {
	q.mu.Lock()
	if q.last == nil {
		q.first = s
	} else {
		q.last.behind = s
	}
	q.last = s
	q.unlockWithSpare()
}

// take returns the next slot, or nil. isSpare says that the goroutine asks for the first time.
func (q *runQueue) take(isSpare bool) *slot {
	q.lane.Wait()
	q.mu.Lock()
	if isSpare {
		q.hasSpare = false
	}
	s := q.first
	if s != nil {
		q.first, s.behind = s.behind, nil
	}
	if q.first == nil {
		q.last = nil
	}
	q.unlockWithSpare()
	return s
}

// unlockWithSpare restores the invariant, and releases mu.
func (q *runQueue) unlockWithSpare() {
	needsSpare := q.first != nil && !q.hasSpare
	if needsSpare {
		q.hasSpare = true
	}
	q.mu.Unlock()
	if needsSpare {
		go q.work()
	}
}

func (q *runQueue) work() {
	s := q.take(true)
	if s == nil {
		return
	}
	sched.GrowLargeStack() // a commit to the dictionary needs more than 8 KB
	for ; s != nil; s = q.take(false) {
		s.run()
	}
}

// giveWay runs a callback after a wait at the gate, since many slots may have waited for the store together. The wait is not part of the
// callback's time.
func (s *slot) giveWay(callback func()) {
	lane := &s.unit.member.runnable.lane
	if _, isOpen := lane.Look(); !isOpen && s.running.Load() {
		s.stopClock()
		lane.Wait()
		s.startClock()
	}
	lane.Run(callback)
}
