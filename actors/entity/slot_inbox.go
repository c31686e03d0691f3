package entity

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/gdict"
)

// A durable message lies in the store under its receiver's key. The commit that stores its effect also erases it, on the condition that
// it is still there. So it takes effect once, whichever actors have seen it. Nudges and the scanner only say when to look.

const (
	inboxPage    = 64
	maxInboxPage = 4096

	minRetry = 100 * time.Millisecond // after a message has failed; it doubles
	maxRetry = time.Minute

	// The scanner cannot tell a message that backs off from a new one with the same Due, so it has the inbox read again. These pauses
	// bound the reads of a unit with many failing keys, and of a key with many waiting messages.
	lookPausePerKey     = 50 * time.Millisecond
	lookPausePerMessage = 200 * time.Microsecond

	alarmAttempts = 5 // failures of one message until it counts as failing
)

// An inbox is one pass over the due messages of a key.
type inbox struct {
	until time.Time
	page  []Message // the rest of it
	last  *Message  // of the page, if that was full
	after *Message  // nil while pages begin with the first message
	more  bool      // another page is to be read

	isFresh           bool     // the actor has not run since the page was read
	current, previous *Message // the latest two that were taken from the page
	read              int      // messages of all pages

	skipped  int                // messages of the page that stay in the store
	blocked  map[Address]bool   // senders whose ordered messages wait behind one that has failed
	failing  map[messageID]bool // the failed messages that are still stored
	inFlight bool               // a job has been queued
}

type messageID struct {
	ref string
	due int64
}

func idOf(m Message) messageID { return messageID{m.Ref, m.Due.UnixMicro()} }

// A failure is the history of a message that could not be delivered. A unit that starts anew tries it at once.
type failure struct {
	attempts int
	since    time.Time
	retryAt  time.Duration // on the unit's clock
	lookAt   time.Duration // until then the scanner does not wake the key for the Due of this message
	why      string
}

// dropIfWithdrawn closes the job of a named message that was cancelled or replaced after its page was read.
func (s *slot) dropIfWithdrawn(j *job) *refusal {
	in := s.inbox
	if j.stored == nil || j.stored.Message.Name == "" || in.isFresh {
		return nil
	}
	isStored, err := s.isStored(j.stored.Message, in.previous)
	if err != nil {
		return s.unit.refusalOfRead(err)
	}
	if !isStored {
		j.closed, in.inFlight = true, false
		delete(in.failing, idOf(j.stored.Message))
	}
	return nil
}

// isStored looks for a message in the inbox. After is a message that has come before it, or nil.
func (s *slot) isStored(m Message, after *Message) (bool, error) {
	if store := s.unit.dictStore; store != nil {
		return store.has(m), nil
	}
	isSame := func(other Message) bool { return idOf(other) == idOf(m) }
	for limit := 1; ; limit = inboxPage {
		page, err := s.loadInbox(InboxQuery{To: m.To, Until: m.Due, After: after, Limit: limit})
		found := slices.ContainsFunc(page, isSame)
		if err != nil || found || len(page) < limit {
			return found, err
		}
		after = &page[len(page)-1]
	}
}

// has reports whether a message that Inbox has returned is still stored, and has not been replaced.
func (s *dictStore) has(m Message) bool {
	id := idOfRef(m.Ref)
	e, has := s.dict.Find(prefixOf(m.To.Group).inbox(m.To.Key) + id)
	return has && decodeStored(m.To, id, e).Ref == m.Ref
}

// mayFetch is called with unit.mu held.
func (s *slot) mayFetch() bool {
	if s.inbox != nil {
		return !s.inbox.inFlight && !s.leaving.Load()
	}
	return s.mail && !s.leaving.Load()
}

// fetch queues the next due message, or ends the pass.
func (s *slot) fetch() {
	if s.inbox == nil {
		s.beginPass()
	}
	for in := s.inbox; len(in.page) > 0 || in.more; {
		if len(in.page) == 0 {
			if err := s.readPage(); err != nil {
				s.endPass(false) // the scanner reports the store, and wakes the key again
				return
			}
			continue
		}
		m := in.page[0]
		in.previous, in.current, in.page = in.current, &in.page[0], in.page[1:]
		if s.mustWait(m) {
			in.skip(m)
		} else if s.enqueue(m) {
			return
		}
	}
	s.endPass(true)
}

func (s *slot) beginPass() {
	u := s.unit
	u.mu.Lock()
	rev := s.mailRev
	s.mail = false
	u.mu.Unlock()
	if u.dict.View().Rev() < rev {
		s.stopClock()
		ctx, cancel := context.WithTimeout(u.life, scanEvery)
		_, _ = u.dict.Read(ctx, gdict.AtLeast(rev)) // if this member is that far behind, its scanner finds the message
		cancel()
		s.startClock()
	}
	s.inbox = &inbox{until: wallClock(), more: true}
}

// readPage begins with the first message each time, because only one read shows the ordered messages of a sender without a gap. Behind a
// largest page of messages that all wait, only those with a time are delivered.
func (s *slot) readPage() (err error) {
	in := s.inbox
	if in.last != nil && (in.after != nil || in.skipped >= maxInboxPage) {
		in.after = in.last
	}
	if in.after == nil {
		in.blocked, in.failing = nil, nil
	}
	limit := min(inboxPage+2*in.skipped, maxInboxPage)
	in.page, err = s.loadInbox(InboxQuery{To: s.address(), Until: in.until, After: in.after, Limit: limit})
	in.isFresh, in.current = true, in.after
	in.read += len(in.page)
	in.skipped, in.last, in.more = 0, nil, len(in.page) >= limit
	if in.more {
		in.last = &in.page[len(in.page)-1]
	}
	return err
}

func (s *slot) mustWait(m Message) bool {
	u, in := s.unit, s.inbox
	u.mu.Lock()
	defer u.mu.Unlock()
	f := u.failures[s.key][idOf(m)]
	if f != nil {
		in.noteFailing(m)
	}
	outOfOrder := m.Due.IsZero() && (in.blocked[m.From] || in.after != nil)
	return outOfOrder || (f != nil && u.clock() < f.retryAt)
}

func (in *inbox) noteFailing(m Message) {
	if in.failing == nil {
		in.failing = map[messageID]bool{}
	}
	in.failing[idOf(m)] = true
}

func (in *inbox) skip(m Message) {
	in.skipped++
	if !m.Due.IsZero() {
		return
	}
	if in.blocked == nil {
		in.blocked = map[Address]bool{}
	}
	in.blocked[m.From] = true
}

// enqueue returns false if the message is damaged.
func (s *slot) enqueue(m Message) bool {
	u := s.unit
	j := &job{slot: s, request: request{kind: wakeJob, stored: &Handled{Message: m}}}
	if m.Name != wakeName {
		var durable wire.Durable
		if err := proto.Unmarshal(m.Body, &durable); err != nil || durable.GetMessage() == nil {
			s.undelivered(j, fmt.Errorf("entity: the stored message is damaged: %.40q", m.Body))
			return false
		}
		j.kind, j.name, j.body, j.trace = durableJob, durable.GetMessage().GetType(), durable.GetMessage().GetBody(), durable.GetTrace()
		j.stored.Again = nextDue(m.Due, time.Duration(durable.GetEvery()), time.Now())
	}
	s.inbox.inFlight = true
	u.mu.Lock()
	defer u.mu.Unlock()
	j.came = u.clock()
	s.at, s.queue = j.came, append(s.queue, j)
	u.use(s)
	return true
}

// nextDue returns the first repetition after now; zero for a message that is not repeated.
func nextDue(due time.Time, every time.Duration, now time.Time) time.Time {
	if every <= 0 {
		return time.Time{}
	}
	missed := max(0, now.Sub(due)) / every
	return roundUp(due.Add(missed * every).Add(every))
}

func (s *slot) delivered(j *job) {
	s.inbox.inFlight = false
	if j.kind == wakeJob {
		s.inbox.skip(j.stored.Message) // it stays if its timeout is only about to fire
	}
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	s.unit.dropFailure(s.key, idOf(j.stored.Message))
}

func (s *slot) undelivered(j *job, why error) {
	m := j.stored.Message
	s.inbox.inFlight = false
	s.inbox.skip(m)
	s.inbox.noteFailing(m)
	if !s.abandoned.Load() && !s.isMoving() {
		s.unit.backOff(s.key, j, why)
	}
}

// backOff notes that a message has failed, and plans its next attempt.
func (u *unit) backOff(key string, j *job, why error) {
	m := j.stored.Message
	u.mu.Lock()
	f := u.failures[key][idOf(m)]
	if f == nil {
		f = &failure{since: time.Now()}
		if u.failures[key] == nil {
			u.failures[key] = map[messageID]*failure{}
		}
		u.failures[key][idOf(m)] = f
	}
	pause := min(minRetry<<min(f.attempts, 16), maxRetry)
	f.attempts++
	f.retryAt, f.why = u.clock()+pause, fmt.Sprintf("from %.64q of %s: %.300v", m.From.Key, m.From.Group, why)
	attempts := f.attempts
	u.mu.Unlock()
	if attempts == 1 || attempts == alarmAttempts {
		u.role.Logger().Warn("a durable message has failed, and is tried again",
			slog.String("key", key), slog.String("type", j.name), slog.Any("err", why))
	}
	time.AfterFunc(pause, func() { u.nudged(key, time.Time{}, 0) })
}

// dropFailure is called with mu held.
func (u *unit) dropFailure(key string, id messageID) {
	delete(u.failures[key], id)
	if len(u.failures[key]) == 0 {
		delete(u.failures, key)
	}
}

// endPass forgets the failures of messages that a complete pass has not found any more.
func (s *slot) endPass(isComplete bool) {
	u, in := s.unit, s.inbox
	s.inbox = nil
	u.mu.Lock()
	defer u.mu.Unlock()
	pause := time.Duration(len(u.failures))*lookPausePerKey + time.Duration(in.read)*lookPausePerMessage
	for id, f := range u.failures[s.key] {
		f.lookAt = u.clock() + pause
		if isComplete && !in.failing[id] && !s.abandoned.Load() {
			u.dropFailure(s.key, id)
		}
	}
	u.returnPermit(s)
}
