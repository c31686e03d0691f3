package entity

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/behaviours/process"
)

// maxStarts is how many actors may end by themselves before they have looked at the job that they were started for.
const maxStarts = 3

// settle stores what the actor has changed, and closes the jobs whose outcome is known then. It runs between two messages.
func (s *slot) settle() {
	if s.inbox != nil {
		s.inbox.isFresh = false
	}
	e := s.live
	if e == nil || e.isEnding() && !e.ended {
		return
	}
	if latest := s.posted; latest != nil {
		s.posted = nil
		if !latest.seen && !latest.Closed && !s.abandoned.Load() {
			s.unseen(latest)
		}
		latest.Ran = latest.Ran || latest.Waiting
		latest.Waiting = false
	}
	s.conclude()
	if e.ended {
		s.live, s.ids = nil, nil
		s.unit.live.Add(-1)
		e.held.close(nil)
		e.detach()
	}
}

// unseen deals with a job that was posted and has not reached the actor. If no case applies, a middleware has taken it.
func (s *slot) unseen(j *job) {
	e := s.live
	switch {
	case j.leaseLost:
		s.refuse(j, away(storeconn.ErrNotActive))
	case !e.ended || (j.kind == turn.Wake && !e.discarded):
	case j.isFirst && (e.failure() != nil || e.endedAbnormally() || j.starts >= maxStarts):
		s.refuse(j, failed(e.whyEnded()))
	default:
		s.requeue(j)
	}
}

// conclude gathers the facts of a turn, and carries out the verdict.
func (s *slot) conclude() {
	e := s.live
	if s.abandoned.Load() {
		e.discarded = true
		e.held.close(errStuck)
	}
	if e.discarded {
		return
	}
	owed := e.held.count() // before the record, because an answer may come from any goroutine
	record, err := e.record()
	if err != nil {
		if s.endBatch() {
			s.discard(failed(err))
		}
		return
	}
	a := turn.Actor{
		Writes: e.differs(record), Sends: !e.outbox.IsEmpty(), Deletes: e.deletes && !e.isDeleted, OwesReplies: owed > 0,
		SawOther: e.sawOther, Plain: e.plain, Ended: e.ended, Failed: e.ended && e.endedAbnormally(),
	}
	e.sawOther = false
	for _, j := range s.open {
		s.observe(j)
	}
	verdict := turn.Settle(a, s.open)
	if verdict == turn.Commit && s.unit.Batch && s.addToBatch(record, a) {
		return
	}
	if !s.endBatch() {
		return
	}
	switch verdict {
	case turn.Defer:
		s.closeVoid(a)
	case turn.Drop:
		s.closeVoid(a)
		s.discard(failed(errUndone))
	case turn.Commit:
		if r := s.commit(record, a); r != nil {
			s.discard(r)
			return
		}
		s.closeConcluded()
		e.held.release(owed)
		s.closeVoid(a)
		if e.ended {
			s.requeuePostponed()
		} else if e.deletes {
			e.stop()
		}
	}
}

// observe notes what has happened to an open job outside of the slot's goroutine.
func (s *slot) observe(j *job) {
	switch {
	case !j.IsUnderWay():
	case j.kind != turn.Call:
		j.Overdue = j.Continuations > 0 && s.isOverdue(j)
	case j.progress.Load() != hasAnswer:
		j.Postponed, j.Overdue = s.live.postpones(j), s.isOverdue(j)
	case voids(j.answerErr, j.HasID):
		j.Postponed, j.Answer = false, turn.Voids
	default:
		j.Postponed, j.Answer = false, turn.Counts
	}
}

func (s *slot) isOverdue(j *job) bool {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	return s.unit.clock() >= s.deadline(j.began, s.unit.limits.of(j))
}

func (s *slot) closeConcluded() {
	for _, j := range s.open {
		if !j.IsUnderWay() || j.Standing != turn.Concluded {
			continue
		}
		j.Closed = true
		j.reply(j.answer)
		if j.letter != nil {
			s.delivered(j)
		}
	}
}

func (s *slot) closeVoid(a turn.Actor) {
	for _, j := range s.open {
		if j.IsUnderWay() && j.Standing == turn.Void {
			s.refuse(j, s.voided(j, a))
		}
	}
}

// voided says why a job is void. It stops the actor if that must not go on with the job.
func (s *slot) voided(j *job, a turn.Actor) *refusal {
	e := s.live
	why, mustStop := j.Voided(a)
	if mustStop {
		e.stop()
	}
	switch {
	case why == turn.Refused && j.HasID && s.isMoving():
		return away(j.answerErr) // the next unit may have more luck
	case why == turn.Refused:
		return failed(j.answerErr)
	case why == turn.ActorEnded:
		return failed(e.whyEnded())
	case why == turn.Ignored:
		return failed(fmt.Errorf("%w: the entity has handled the call, and has not answered", process.ErrUnsupported))
	case !mustStop:
		return uncertain(errTimeout)
	case j.kind == turn.Call && !j.Postponed:
		s.warn(errTimeout)
	}
	return uncertain(fmt.Errorf("%w, and is stopped", errTimeout))
}

// requeuePostponed keeps the calls that an actor has left postponed for its successor, in their order.
func (s *slot) requeuePostponed() {
	for _, j := range slices.Backward(s.open) {
		switch {
		case j.Closed || !j.Postponed:
		case j.isLate: // the next actor would postpone it again, and stop at once
			s.refuse(j, away(ownership.ErrMoving))
		default:
			s.requeue(j)
		}
	}
}

// discard ends the actor and stores nothing more of it. The jobs that it has got are refused.
func (s *slot) discard(r *refusal) {
	e := s.live
	told := e.panicked != nil // the guardian has logged that
	for _, j := range s.open {
		if !j.IsUnderWay() {
			continue
		}
		if j.kind == turn.Cast && e.panicked != nil {
			j.Closed = true
			j.count(r.outcome, r.why)
			j.finish(process.MarshalError(r.why))
			continue
		}
		s.refuse(j, r)
		told = true
	}
	if !told && e.refused == nil && !errors.Is(r.why, errRecordChanged) && !errors.Is(r.why, errUndone) {
		s.lose(1, r.why)
	}
	e.discarded = true
	e.held.close(r.why)
	e.stop()
}
