package entity

import (
	"errors"
	"fmt"
	"slices"
)

// commit stores a turn in one transaction, if there is anything to store. It returns why the turn does not count.
func (s *slot) commit(record Record, write bool) *refusal {
	e, u := s.live, s.unit
	change := Change{Key: s.key, Record: record, Write: write}
	change.Record.Version = e.stored.Version
	changed := write || !e.outbox.isEmpty()
	var wake *job
	for _, j := range s.open {
		switch {
		case j.closed:
		case j.kind == wakeJob:
			wake = j
		case j.kind == durableJob:
			change.Done = append(change.Done, *j.stored)
		case j.id != "" && j.standing == concluded:
			change.Replies = append(change.Replies, j.toRemember(j.answer))
		case j.id != "" && j.tainted && !j.marked:
			change.Replies = append(change.Replies, j.toRemember(uncertain(errBegun).reply()))
		}
	}
	e.planWake(record, write, wake)
	change.Cancel, change.Put = e.outbox.cancel, e.outbox.put
	if !write && len(change.Replies) == 0 && len(change.Done) == 0 && e.outbox.isEmpty() {
		return nil
	}
	if err := s.awaitReceivers(change.Put); err != nil {
		return failed(err)
	}
	version, err := s.store(change)
	if err != nil {
		return u.refusalOf(err)
	}
	record.Version = version
	e.stored, e.outbox = record, outbox{}
	for _, j := range s.open {
		if j.kind == callJob && j.standing != concluded && !j.postponed {
			j.marked = j.marked || j.tainted
			j.exposed = j.exposed || changed
			j.tainted = false
		}
	}
	s.announce(change)
	return nil
}

var errLeaseEnded = errors.New("the unit's lease has ended")

func (s *slot) store(change Change) (version uint64, err error) {
	u := s.unit
	s.stopClock()
	defer s.startClock()
	u.mu.Lock() // the unit may have read the clock before it was stopped, and be about to abandon the slot
	isAbandoned := s.abandoned.Load()
	u.mu.Unlock()
	if isAbandoned {
		return 0, errStuck
	}
	if u.dictStore != nil {
		return u.dictStore.Commit(u.life, u.owner, change)
	}
	// After a change of copies the key's next unit is another, whose Open does not fence this one. So a write begins and counts only
	// within the lease.
	if !u.holdsLease() {
		return 0, errLeaseEnded
	}
	ctx, cancel := u.storeContext()
	defer cancel()
	version, err = u.Store.Commit(ctx, u.owner, change)
	if err == nil && !u.holdsLease() {
		return 0, errLeaseEnded
	}
	return version, err
}

// holdsLease reports whether no other unit can have taken over yet. Unlike the role, that lasts through the unit's stop.
func (u *unit) holdsLease() bool { return !u.role.HeldUntil().IsZero() && u.life.Err() == nil }

// refusalOf says what a failed commit means to callers. An uncertain outcome makes CallOnce try again, which is right after a conflict,
// and while the cluster elects a leader.
func (u *unit) refusalOf(err error) *refusal {
	final := []error{ErrTooLarge, ErrFull}
	if u.dictStore == nil {
		final = append(final, ErrUnavailable)
	}
	if slices.ContainsFunc(final, func(sentinel error) bool { return errors.Is(err, sentinel) }) {
		return failed(err)
	}
	u.doubt()
	return uncertain(fmt.Errorf("entity: the state may not be stored: %w", err))
}

// refusalOfRead sends the caller on to the next unit if this one has ended, which cancels its reads.
func (u *unit) refusalOfRead(err error) *refusal {
	if !u.role.Active() {
		return away(errNotActive)
	}
	return failed(err)
}

func (s *slot) load() (Record, error) {
	return read(s, func(r reading) (Record, error) { return r.Load(r.ctx, s.address()) })
}

func (s *slot) loadReply(id string) ([]byte, error) {
	return read(s, func(r reading) ([]byte, error) { return r.Reply(r.ctx, s.address(), id) })
}

func (s *slot) loadInbox(q InboxQuery) ([]Message, error) {
	return read(s, func(r reading) ([]Message, error) { return r.Inbox(r.ctx, q) })
}
