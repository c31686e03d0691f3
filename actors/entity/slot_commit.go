package entity

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// changeOf returns the write of a turn, and the job whose durable message that erases, if there is one.
func (s *slot) changeOf(record storage.Record, a turn.Actor) (change storage.Change, handled *job) {
	e := s.live
	change = storage.Change{Key: s.key, Record: record, Write: a.Writes}
	change.Record.Version = e.stored.Version
	var wake *job
	for _, j := range s.open {
		if j.kind == turn.Wake && j.IsUnderWay() {
			wake = j
		}
		switch j.Entry() {
		case turn.Erasure:
			handled, change.Done = j, []storage.Handled{{Message: j.letter.Message, Again: j.letter.Again}}
		case turn.Reply:
			change.Replies = s.appendReply(change.Replies, j, j.answer)
		case turn.Marker:
			change.Replies = s.appendReply(change.Replies, j, uncertain(errBegun).reply())
		case turn.Nothing:
		}
	}
	e.planWake(record, a.Writes, wake)
	change.Cancel, change.Put = e.outbox.Cancel, e.outbox.Put
	return change, handled
}

func isEmpty(c storage.Change) bool {
	return !c.Write && len(c.Replies)+len(c.Done)+len(c.Cancel)+len(c.Put) == 0
}

// commit stores a turn in one transaction, if there is anything to store. It returns why the turn does not count.
func (s *slot) commit(record storage.Record, a turn.Actor) *refusal {
	e := s.live
	change, handled := s.changeOf(record, a)
	if handled != nil {
		s.returnShare()
	}
	if isEmpty(change) && !a.Deletes {
		return nil
	}
	s.stopClock()
	defer s.startClock()
	defer s.usedStore(s.storeClock())
	if err := s.unit.conn.AwaitReceivers(change.Put); err != nil {
		return failed(err)
	}
	if a.Deletes {
		if r := s.prepareDeletion(&change); r != nil {
			return r
		}
	}
	version, err := s.store(change)
	if handled != nil && errors.Is(err, ErrConflict) && s.wasReplaced(handled.letter) {
		change.Done = change.Done[1:]
		version, err = s.store(change)
	}
	if err != nil {
		return s.unit.refusalOf(err)
	}
	record.Version = version
	e.stored, e.outbox, e.isDeleted = record, delivery.Outbox{}, e.deletes
	turn.Committed(a, s.open)
	s.announce(change)
	return nil
}

// store is called while the slot's clock is stopped.
func (s *slot) store(change storage.Change) (version uint64, err error) {
	return s.storeWith(s.storeContext(), change)
}

// storeWith is store for any goroutine.
func (s *slot) storeWith(ctx context.Context, change storage.Change) (version uint64, err error) {
	u := s.unit
	u.mu.Lock() // the unit may have read the clock before it was stopped, and be about to abandon the slot
	isAbandoned := s.abandoned.Load()
	u.mu.Unlock()
	if isAbandoned {
		return 0, errStuck
	}
	u.pauses.AwaitRelease(s.key)
	return u.conn.Commit(ctx, change)
}

// storeContext says on whose behalf the slot uses the store. The connection adds the deadline.
func (s *slot) storeContext() context.Context {
	if s.inbox != nil {
		return s.unit.deliveries
	}
	return s.unit.life
}

// refusalOf says what a failed commit means to callers. An uncertain outcome makes CallOnce try again, which is right after a conflict.
func (u *unit) refusalOf(err error) *refusal {
	if errors.Is(err, ErrTooLarge) || errors.Is(err, ErrFull) || errors.Is(err, ErrUnavailable) {
		return failed(err)
	}
	u.conn.Doubt()
	return uncertain(fmt.Errorf("%w: %w", errMayNotBeStored, err))
}

// refusalOfRead sends the caller on to the next unit if this one has ended, which cancels its reads. A caller also tries again
// while a thin member reaches no server.
func (u *unit) refusalOfRead(err error) *refusal {
	if !u.role.Active() {
		return away(storeconn.ErrNotActive)
	}
	if errors.Is(err, gdict.ErrNotFollowed) {
		return away(gdict.ErrNotFollowed)
	}
	return failed(err)
}

func (s *slot) load() (storage.Record, error) {
	s.stopClock()
	defer s.startClock()
	defer s.usedStore(s.storeClock())
	return s.unit.conn.Load(s.storeContext(), s.address())
}

func (s *slot) loadReply(id string) ([]byte, error) {
	s.stopClock()
	defer s.startClock()
	defer s.usedStore(s.storeClock())
	return s.unit.conn.Reply(s.storeContext(), s.address(), id)
}
