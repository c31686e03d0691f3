package entity

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// This file carries out the passes of package delivery. The commit that stores the effect of a message also erases it, on the condition
// that it is still there. So it takes effect once, whichever actors have seen it.

// An inbox is one pass over the due messages of a key.
type inbox struct {
	delivery.Pass[storage.Message]
	current  *delivery.Letter[storage.Message] // of the job that is queued or open; nil: there is none
	began    time.Duration                     // on the unit's clock
	isFresh  bool                              // the actor has not run since the page was read
	read     int                               // messages of all pages
	anyRef   storage.Message                   // one of them
	stillSet map[delivery.ID]bool              // the failed messages that are still stored
}

// A Delivery describes the durable message that an entity is handling.
type Delivery struct {
	// ID is the same in each attempt, on every member. Each repetition has its own. Use it to make an outside effect idempotent.
	// If the id of AskOnce contains it, every attempt gets the first reply, even if that is the called entity's error.
	ID      string
	From    Address
	Name    string    // of Named
	Due     time.Time // zero: it was sent without a delay and without a name
	Attempt int       // from 1. It may be too low after a crash of the member, so never take 1 for proof that nothing was done
}

// Delivery returns the durable message that the actor is handling. It is false for any other message.
func (e *Entity) Delivery() (Delivery, bool) {
	j := e.current
	if j == nil || j.kind != turn.Durable {
		return Delivery{}, false
	}
	l := j.letter
	return Delivery{ID: l.IssueID(), From: l.From, Name: l.Name, Due: l.Due, Attempt: l.Number}, true
}

// hasMail is called with unit.mu held.
func (s *slot) hasMail() bool {
	if s.inbox != nil {
		return s.inbox.current == nil
	}
	return s.mail
}

// fetch queues the next due message, or ends the pass.
func (s *slot) fetch() {
	s.returnShare()
	if s.inbox == nil {
		s.beginPass()
	}
	if s.interruptPass(nil) {
		return
	}
	for {
		step := s.inbox.Next(s.mustWait, s.unit.local.limiter.IsAwaited())
		if step.Action != delivery.Deliver && !s.endBatch() { // or a read would show the messages of the batch again
			return
		}
		switch step.Action {
		case delivery.ReadAll, delivery.ReadTimed:
			if err := s.readPage(step); err != nil {
				s.endPass(delivery.GiveUp) // the scanner wakes the key again
				return
			}
		case delivery.Deliver:
			s.enqueue(step.Letter)
			return
		case delivery.Finish, delivery.GiveUp, delivery.Yield:
			s.endPass(step.Action)
			return
		}
	}
}

// interruptPass ends the pass if the key is paused, its page is stale or the next message is frozen, and reports whether it has. It then
// closes the job of the message that was next, which may be nil.
func (s *slot) interruptPass(next *job) bool {
	isPaused := s.unit.pauses.Has(s.key)
	isFrozen := next != nil && s.unit.freezes.Has(next.letter.Message, false)
	if !isPaused && !isFrozen && !s.pageIsStale.Load() {
		return false
	}
	if next != nil {
		next.Closed = true
	}
	switch {
	case !s.endBatch():
	case isPaused:
		s.endPass(delivery.GiveUp)
	default:
		s.endPass(delivery.Yield)
	}
	return true
}

func (s *slot) beginPass() {
	u := s.unit
	s.pageIsStale.Store(false)
	u.mu.Lock()
	rev := u.mailRev
	s.mail = false
	u.mu.Unlock()
	if u.conn.ReadsLocally() && u.dict.View().Rev() < rev {
		s.stopClock()
		ctx, cancel := context.WithTimeout(u.life, delivery.ScanEvery)
		_, _ = u.dict.Read(ctx, gdict.AtLeast(rev)) // if this member is that far behind, its scanner finds the message
		cancel()
		s.startClock()
	}
	s.inbox = &inbox{began: u.clock()}
}

func (s *slot) readPage(step delivery.Step[storage.Message]) error {
	in := s.inbox
	q := storage.InboxQuery{To: s.address(), Until: s.unit.uptime.Date(), Limit: step.Limit}
	switch {
	case step.Letter != nil:
		q.After = &step.Letter.Message
	case step.Action == delivery.ReadTimed:
		q.After = delivery.BeforeTimed(in.anyRef)
	}
	s.stopClock()
	defer s.startClock()
	s.unit.local.scanner.Displaced.BringBack(s.key, s.unit.uptime.Cluster, func(h storage.Handled) error { return reschedule(s, h) })
	page, err := s.unit.conn.Inbox(s.storeContext(), q)
	if err != nil {
		return err
	}
	letters := make([]delivery.Letter[storage.Message], len(page))
	for i, m := range page {
		letters[i], in.anyRef = delivery.Letter[storage.Message]{Message: m, From: delivery.Sender(m.From), Timed: !m.Due.IsZero()}, m
	}
	in.Read(letters)
	in.isFresh, in.read = true, in.read+len(page)
	return nil
}

// reschedule gives a stored message another time, without the actor.
func reschedule(s *slot, h storage.Handled) error {
	record, err := s.unit.conn.Load(s.storeContext(), s.address())
	if err != nil {
		return err
	}
	if _, err := s.store(storage.Change{Key: s.key, Record: storage.Record{Version: record.Version}, Done: []storage.Handled{h}}); err != nil {
		return err
	}
	s.unit.role.Logger().Info("a reminder that a wrong clock had put off is due again", slog.String("key", s.key), slog.String("what", h.Message.Name))
	return nil
}

func (s *slot) mustWait(l *delivery.Letter[storage.Message]) bool {
	id, waits := s.unit.attempts.HoldsBack(l.Message)
	if id != "" {
		s.inbox.noteStillSet(id)
	}
	return waits || s.unit.freezes.Has(l.Message, id != "")
}

func (in *inbox) noteStillSet(id delivery.ID) {
	if in.stillSet == nil {
		in.stillSet = map[delivery.ID]bool{}
	}
	in.stillSet[id] = true
}

func (s *slot) enqueue(l *delivery.Letter[storage.Message]) {
	u := s.unit
	s.inbox.current = l
	j := &job{slot: s}
	if err := j.open(l.Message); err != nil {
		s.undelivered(j, failed(err))
		return
	}
	if !u.local.limiter.TakeShare(u, j.letter) {
		s.inbox.PutOff(l)
		s.inbox.current = nil
		return
	}
	s.share.Store(j.letter)
	u.mu.Lock()
	defer u.mu.Unlock()
	j.came = u.clock()
	u.busiest.Add(s.key, &s.messages, j.came)
	s.at, s.queue = j.came, append(s.queue, j)
	u.use(s)
}

// returnShare is called when the handler of a durable message has ended, or is given up. It is for any goroutine.
func (s *slot) returnShare() {
	if a := s.share.Swap(nil); a != nil {
		s.unit.local.limiter.ReturnShare(a)
	}
}

// open makes a job that of a stored message.
func (j *job) open(m storage.Message) (err error) {
	j.letter, err = delivery.Open(m)
	j.letter.PlanRepetition(j.slot.unit.uptime.Date())
	j.kind, j.Way = turn.Wake, turn.Wake
	if durable := j.letter.Content; durable != nil {
		j.kind, j.Way = turn.Durable, turn.Durable
		j.name, j.body, j.trace = j.letter.TypeName, durable.GetMessage().GetBody(), durable.GetTrace()
	}
	return err
}

// refresh looks at a named message again that may have changed since its page was read. If it was replaced by one that is due, the job
// takes that one. If it was cancelled or put off, the job is closed.
func (s *slot) refresh(j *job) *refusal {
	in := s.inbox
	if j.letter == nil || j.letter.Name == "" || in.isFresh || s.leaving.Load() {
		return nil
	}
	s.stopClock()
	defer s.startClock()
	now, isDue, err := s.unit.conn.Namesake(s.storeContext(), j.letter.Message)
	switch {
	case err != nil:
		return s.unit.refusalOfRead(err)
	case isDue && delivery.IDOf(now) == j.letter.ID:
		return nil
	}
	s.unit.attempts.Forget(s.key, j.letter.ID)
	if !isDue {
		j.Closed, in.current = true, nil
		return nil
	}
	if _, waits := s.unit.attempts.HoldsBack(now); waits {
		j.Closed, in.current = true, nil
		in.noteStillSet(delivery.IDOf(now))
		return nil
	}
	s.unit.mu.Lock() // the unit reads the open jobs when it abandons the slot
	defer s.unit.mu.Unlock()
	if err := j.open(now); err != nil {
		return failed(err)
	}
	return nil
}

// wasReplaced reports whether the commit of a named message has failed only because a replacement is due. Then the message counts as
// handled before its replacement was sent, or one that is replaced faster than it is handled would never take effect. That needs the
// certainty that no earlier attempt has erased it.
func (s *slot) wasReplaced(l *delivery.Attempt) bool {
	if l.Name == "" || s.unit.attempts.MayHaveDelivered(l) {
		return false
	}
	now, isDue, err := s.unit.conn.Namesake(s.storeContext(), l.Message)
	return err == nil && isDue && delivery.IDOf(now) != l.ID
}

// beginAttempt runs before the actor is started for a message, or gets it.
func (s *slot) beginAttempt(j *job) {
	if written := s.unit.attempts.Begin(j.letter); written != nil {
		j.Alone = true // the record of its attempt would blame the message for a death in a later turn of the batch
		s.stopClock()
		defer s.startClock()
		s.unit.attempts.Await(written)
	}
}

func (s *slot) delivered(j *job) {
	s.inbox.current = nil
	s.endAttempt(j.letter, nil)
}

func (s *slot) undelivered(j *job, r *refusal) {
	in := s.inbox
	in.Keep(in.current)
	in.current = nil
	in.noteStillSet(j.letter.ID)
	if !s.abandoned.Load() {
		s.endAttempt(j.letter, r)
	}
}

// endPass forgets the failures of messages that a whole pass has not found any more, and makes way for the keys that wait at the gate.
func (s *slot) endPass(how delivery.Action) {
	u, in := s.unit, s.inbox
	s.inbox = nil
	u.mu.Lock()
	defer u.mu.Unlock()
	isWhole := how == delivery.Finish && !s.abandoned.Load()
	u.attempts.PassEnded(s.key, delivery.PassReport{Began: in.began, Messages: in.read, StillStored: in.stillSet, IsWhole: isWhole})
	s.mail = s.mail || how == delivery.Yield
	if s.mail && !u.local.limiter.IsAwaited() {
		return
	}
	hasMore := s.mail
	u.returnPermit(s)
	if hasMore {
		go u.offer(s.key)
	}
}

// endAttempt notes the outcome of an attempt, which has succeeded if there is no refusal. It is for any goroutine.
func (s *slot) endAttempt(a *delivery.Attempt, r *refusal) {
	if r == nil {
		s.unit.attempts.Forget(s.key, a.ID)
		return
	}
	s.unit.attempts.Fail(a, delivery.Setback{Why: r.why, Blame: blameOf(r), MayBeStored: mayBeStored(r), KeyIsLeaving: s.isMoving()})
}

func blameOf(r *refusal) delivery.Blame {
	isOf := func(sentinel error) bool { return errors.Is(r.why, sentinel) }
	if isOf(ErrTryAgain) {
		return delivery.Provider
	}
	if r.outcome == wire.Outcome_OUTCOME_AWAY || slices.ContainsFunc([]error{ErrUnavailable, ErrFull, errMayNotBeStored}, isOf) {
		return delivery.Store
	}
	return delivery.Receiver
}
