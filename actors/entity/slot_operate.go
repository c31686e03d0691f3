package entity

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// An operator's change of a key travels and queues as a call, so the key keeps its one writer, also while it moves.

var errDeleting = fmt.Errorf("%w: it was stopped to delete its key", ErrCrashed)

// operate carries out an operation without the actor, and closes its job. If the result is a refusal, the caller closes it.
func (s *slot) operate(j *job, op *wire.Operation) (r *refusal) {
	u, done := s.unit, &wire.Operated{}
	if !u.role.Active() {
		return away(errNotActive)
	}
	if op.GetVerb() == wire.Operation_VERB_DELETE && s.live != nil {
		s.requeue(j)
		s.discard(failed(errDeleting))
		return nil
	}
	if s.inbox != nil {
		s.inbox.isFresh = false
	}
	s.stopClock()
	defer s.startClock()
	switch op.GetVerb() {
	case wire.Operation_VERB_RETRY, wire.Operation_VERB_PARK:
		done.Changed, r = s.changeFailures(op)
	case wire.Operation_VERB_DROP:
		done.Changed, r = s.dropMessages(op)
	case wire.Operation_VERB_DELETE:
		done.Existed, r = s.deleteKey()
	default:
		r = failed(fmt.Errorf("%w: this member's release does not know the operation", process.ErrUnsupported))
	}
	u.offer(s.key) // a pass tries what waits, and forgets the failures of messages that are gone
	if r != nil {
		return r
	}
	answer, _ := answered(nil, done, nil, false)
	j.Closed = true
	j.reply(answer)
	return nil
}

// changeFailures retries or parks messages, and returns when the notes say so.
func (s *slot) changeFailures(op *wire.Operation) (changed []uint32, r *refusal) {
	u := s.unit
	ctx, cancel := context.WithTimeout(u.life, storeWithin(u.Config))
	defer cancel()
	if _, err := u.dict.Read(ctx, gdict.Linearizable); err != nil { // another member has listed the messages, and the next pass must find them
		return nil, u.refusalOfRead(unavailable(err))
	}
	u.mu.Lock()
	var ids []messageID
	for i, listed := range op.GetMessages() {
		m := storedOf(u.group, listed)
		l := &letter{Message: m, id: idOf(m), typeName: listed.GetPending().GetType()}
		isChanged := false
		if op.GetVerb() == wire.Operation_VERB_RETRY {
			isChanged = u.retry(l)
		} else if isChanged, r = u.park(l); r != nil {
			break
		}
		if isChanged {
			changed, ids = append(changed, uint32(i)), append(ids, l.id)
		}
	}
	written := u.notes.written
	u.mu.Unlock()
	if len(changed) == 0 {
		return nil, r
	}
	signal(u.notes.changed)
	u.awaitNotes(written)
	if u.areUnwritten(ids) {
		return nil, uncertain(errors.New("entity: the dictionary has not stored the change yet"))
	}
	return changed, r
}

// retry and park are called with mu held.
func (u *unit) retry(l *letter) bool {
	f := u.failures.byKey[l.To.Key][l.id]
	if f == nil {
		return false
	}
	u.drop(f)
	u.failures.add(f.anew())
	return true
}

// anew returns a failure as it is after an operator has had its message retried.
func (f *failure) anew() *failure {
	return &failure{History: delivery.History{Since: time.Now()}, id: f.id, key: f.key, due: f.due, what: f.what, uncertain: f.uncertain}
}

func (u *unit) park(l *letter) (bool, *refusal) {
	f := u.failures.byKey[l.To.Key][l.id]
	switch hasNote := f != nil && f.hasNote; {
	case l.Due.After(time.Now()), f != nil && f.isParked(u.Attempts):
		return false, nil
	case !hasNote && u.failures.noted >= maxNotes:
		return false, failed(fmt.Errorf("%w: the unit has %d failed or parked messages, and parks no more", process.ErrOverload, maxNotes))
	}
	f = u.failures.of(l)
	f.Held, f.heldAt = true, u.clock()
	if f.Why == "" {
		f.Why = "an operator has parked it"
	}
	u.note(f)
	return true, nil
}

// areUnwritten reports whether the latest attempt to write the note of one of these messages has failed, or the unit has ended first.
func (u *unit) areUnwritten(ids []messageID) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, id := range ids {
		if u.notes.pending[id].hasFailed {
			return true
		}
	}
	return u.role.Err() != nil
}

// dropMessages erases messages in one commit, or one by one if some are gone. It leaves their failures to the next pass: a pass that has
// read a parked message already must go on holding it back.
func (s *slot) dropMessages(op *wire.Operation) (changed []uint32, r *refusal) {
	u := s.unit
	record, err := u.keeper.Load(s.storeContext(), s.address())
	if err != nil {
		return nil, u.refusalOfRead(err)
	}
	var all []Handled
	for _, listed := range op.GetMessages() {
		all = append(all, Handled{Message: storedOf(u.group, listed)})
	}
	erase := func(done ...Handled) error {
		_, err := s.store(Change{Key: s.key, Record: Record{Version: record.Version}, Done: done})
		return err
	}
	together := erase(all...)
	for i, one := range all {
		err := together
		if errors.Is(together, ErrConflict) {
			err = erase(one)
		}
		switch {
		case err == nil:
			changed = append(changed, uint32(i))
			what := describeMessage(one.Message, op.GetMessages()[i].GetPending().GetType())
			u.role.Logger().Info("an operator has dropped a durable message", slog.String("key", s.key), slog.String("what", what))
		case !errors.Is(err, ErrConflict) || !u.role.Active():
			return nil, u.refusalOf(err)
		}
	}
	return changed, nil
}

// deleteKey is called while the key has no actor.
func (s *slot) deleteKey() (existed bool, r *refusal) {
	u := s.unit
	record, err := u.keeper.Load(s.storeContext(), s.address())
	if err != nil {
		return false, u.refusalOfRead(err)
	}
	change := Change{Key: s.key, Record: Record{Version: record.Version}, Write: true}
	if r := s.prepareDeletion(&change); r != nil {
		return false, r
	}
	if _, err := s.store(change); err != nil {
		return false, u.refusalOf(err)
	}
	return record.Version != 0 || len(change.Done) > 0, nil
}
