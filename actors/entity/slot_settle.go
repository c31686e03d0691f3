package entity

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/behaviours/process"
)

// maxStarts is how many actors may end by themselves before they have looked at the job that they were started for.
const maxStarts = 3

var (
	errTimeout = errors.New("entity: the entity has not answered in time")
	errUndone  = fmt.Errorf("%w: it was stopped to undo another call", ErrCrashed)
)

// A standing is what has become of an open job.
type standing uint8

const (
	pending   standing = iota // a call that may yet be answered
	concluded                 // it counts once the turn is stored
	void                      // a call without an answer that counts: nothing should be stored for it
)

// A tally sums up the open jobs of a slot after a turn.
type tally struct {
	concluded      bool // some job is
	void           bool
	taintedVoid    bool
	taintedPending bool
	mustStore      bool // the actor has ended, or has sent durable messages, which an answer may depend on
}

// A verdict is what to do with the changes of a turn.
type verdict uint8

const (
	commitTurn verdict = iota
	deferTurn          // until a call is answered
	dropTurn           // and the actor with them
)

// judge stores the changes of a call together with its answer or not at all, as long as no other job depends on them.
func judge(t tally) verdict {
	switch {
	case t.concluded:
		return commitTurn
	case t.taintedVoid:
		return dropTurn
	case t.taintedPending && !t.mustStore:
		return deferTurn
	}
	return commitTurn
}

// settle stores what the actor has changed, and closes the jobs whose outcome is known then. It runs between two messages.
func (s *slot) settle() {
	if s.inbox != nil {
		s.inbox.isFresh = false
	}
	e := s.live
	if e == nil || e.isEnding() && !e.ended {
		return
	}
	latest := s.posted
	s.posted = nil
	if s.abandoned.Load() {
		e.discarded = true
	}
	if latest != nil && !latest.seen && !s.abandoned.Load() {
		s.unseen(latest)
	}
	if !e.discarded {
		s.conclude(latest)
	}
	e.sawOther = false
	if e.ended {
		s.live = nil
		s.unit.live.Add(-1)
		e.detach()
	}
}

// unseen deals with a job that was posted and has not reached the actor. If neither case applies, a middleware has taken it.
func (s *slot) unseen(j *job) {
	e := s.live
	switch {
	case j.leaseLost:
		s.refuse(j, away(errNotActive))
	case !e.ended || j.kind == wakeJob:
	case j.isFirst && (e.failure() != nil || e.endedAbnormally() || j.starts >= maxStarts):
		s.refuse(j, failed(e.whyEnded()))
	default:
		s.requeue(j)
	}
}

func (s *slot) conclude(latest *job) {
	e := s.live
	record, err := e.record()
	write := err == nil && e.differs(record)
	if err == nil && s.failsDurable(write) {
		err = e.whyEnded()
	}
	if err != nil {
		s.discard(failed(err))
		return
	}
	changed := write || !e.outbox.isEmpty()
	t := tally{mustStore: e.ended || !e.outbox.isEmpty()}
	for _, j := range s.open {
		if j.closed {
			continue
		}
		s.assess(j, j == latest, changed)
		t.concluded = t.concluded || j.standing == concluded
		t.void = t.void || j.standing == void
		t.taintedVoid = t.taintedVoid || j.standing == void && j.tainted
		t.taintedPending = t.taintedPending || j.standing == pending && j.tainted
	}
	switch judge(t) {
	case deferTurn:
		s.closeVoid()
	case dropTurn:
		s.closeVoid()
		s.discard(failed(errUndone))
	case commitTurn:
		if r := s.commit(record, write); r != nil {
			s.discard(r)
			return
		}
		s.closeConcluded()
		if t.void {
			s.closeVoid()
		}
		if e.ended {
			s.requeuePostponed()
		}
	}
}

// failsDurable reports whether the actor has ended with an error while it had a durable message, which then does not count as handled.
// A timeout that ends a genstatem has been handled, like any other message that is not durable.
func (s *slot) failsDurable(write bool) bool {
	isFailed := func(j *job) bool { return !j.closed && (j.kind == durableJob || j.kind == wakeJob && !write) }
	return s.live.ended && s.live.endedAbnormally() && slices.ContainsFunc(s.open, isFailed)
}

// assess sets the standing of an open job, and notes whether it may have caused a change. Only another job can be told apart from it as
// a cause: a timer or a continuation may be working for any open call.
func (s *slot) assess(j *job, isLatest, changed bool) {
	if j.kind != callJob {
		j.standing = concluded
		return
	}
	e := s.live
	isAnswered, wasPostponed := j.progress.Load() == hasAnswer, j.postponed
	j.postponed = !isAnswered && e.postpones(j)
	mayBeCause := isLatest || isAnswered || wasPostponed || e.sawOther
	if changed && mayBeCause && !j.postponed {
		j.tainted = true
	}
	cannotAnswer := (e.ended && !j.postponed) || (e.plain && !j.mayAnswer)
	switch {
	case isAnswered && !voids(j.answerErr, j.id != ""):
		j.standing = concluded
	case isAnswered || cannotAnswer || s.isOverdue(j):
		j.standing = void
	default:
		j.standing = pending
	}
}

func (s *slot) isOverdue(j *job) bool {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	return s.unit.clock() >= s.deadline(j.began, s.unit.grace)
}

func (s *slot) closeConcluded() {
	for _, j := range s.open {
		if j.closed || j.standing != concluded {
			continue
		}
		j.closed = true
		j.reply(j.answer)
		if j.stored != nil {
			s.delivered(j)
		}
	}
}

func (s *slot) closeVoid() {
	for _, j := range s.open {
		if !j.closed && j.standing == void {
			s.refuse(j, s.voided(j))
		}
	}
}

// voided says why a call is void. It stops the actor if that must not go on with the call.
func (s *slot) voided(j *job) *refusal {
	e := s.live
	isAnswered := j.progress.Load() == hasAnswer && j.answerErr != nil
	switch {
	case isAnswered && j.id != "" && s.isMoving():
		return away(j.answerErr) // the next unit may have more luck
	case isAnswered:
		return failed(j.answerErr)
	case e.ended:
		return failed(e.whyEnded())
	case e.plain && !j.mayAnswer:
		return failed(fmt.Errorf("%w: the entity has handled the call, and has not answered", process.ErrUnsupported))
	case j.id == "" && !j.holdsCalls():
		return uncertain(errTimeout)
	}
	if !j.postponed {
		s.warn(errTimeout)
	}
	e.stop()
	return uncertain(fmt.Errorf("%w, and is stopped", errTimeout))
}

// isMoving reports whether the key is about to leave this unit. It is for any goroutine.
func (s *slot) isMoving() bool { return s.leaving.Load() || s.unit.role.Err() != nil }

// requeuePostponed keeps the calls that an actor has left postponed for its successor, in their order.
func (s *slot) requeuePostponed() {
	for _, j := range slices.Backward(s.open) {
		if !j.closed && j.postponed {
			s.requeue(j)
		}
	}
}

// discard ends the actor and stores nothing more of it. Its open jobs are refused.
func (s *slot) discard(r *refusal) {
	e := s.live
	told := e.panicked != nil // the guardian has logged that
	for _, j := range s.open {
		if j.closed {
			continue
		}
		if j.kind == castJob && e.panicked != nil {
			j.closed = true
			continue
		}
		s.refuse(j, r)
		told = true
	}
	if !told && e.refused == nil && !errors.Is(r.why, errRecordChanged) && !errors.Is(r.why, errUndone) {
		s.warn(r.why)
	}
	e.discarded = true
	e.stop()
}
