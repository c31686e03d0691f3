package entity

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/wire"
)

// A unit notes each failed attempt in the dictionary, for its successors and for operators. An attempt that kills the process cannot be
// noted afterwards. So a unit that may follow such a death notes every attempt beforehand, for its first seconds of deliveries, and from
// then on those of the messages that it has found in the middle of one.

const (
	waryFor = 5 * time.Second

	// maxNotes bounds the failed messages of a unit that have a note. Further ones are tried again for ever, and count as failing.
	maxNotes = 1000

	// The scanner cannot tell a message that backs off from a new one with the same Due, so it has the inbox read again. These pauses
	// bound the reads of a unit with many failing keys, and of a key with many waiting messages.
	lookPausePerKey     = 50 * time.Millisecond
	lookPausePerMessage = 200 * time.Microsecond

	soloPause = 250 * time.Millisecond // until a message that must run alone asks again

	// parkedPause is the time between two looks at a parked message. Once its sender has taken it back, the scanner does not wake its key.
	parkedPause = 30 * time.Second
)

// A failure is what a unit knows of a message that has failed, or that it is wary of.
type failure struct {
	delivery.History
	id        messageID
	key       string
	due       time.Time
	what      string        // its type and sender
	retryAt   time.Duration // on the unit's clock
	lookAt    time.Duration // until then the scanner does not wake the key for the Due of this message
	heldAt    time.Duration // when an operator has parked it; a pass that began earlier may not have noted it
	hasNote   bool          // a note of it is stored, or about to be
	isNoted   bool          // the dictionary is known to have that note
	uncertain bool          // the commit of an earlier attempt may have taken effect
}

// isParked is false without a note, which is the operator's only way to have the message tried again.
func (f *failure) isParked(limit int) bool { return f.isNoted && f.IsExhausted(limit) }

// failures are guarded by unit.mu.
type failures struct {
	byKey          map[string]map[messageID]*failure
	noted          int
	mayFollowDeath bool          // the unit's predecessor has not handed over
	waryUntil      time.Duration // 0: there was no attempt yet
}

func (fs *failures) add(f *failure) {
	if fs.byKey == nil {
		fs.byKey = map[string]map[messageID]*failure{}
	}
	if fs.byKey[f.key] == nil {
		fs.byKey[f.key] = map[messageID]*failure{}
	}
	fs.byKey[f.key][f.id] = f
	if f.hasNote {
		fs.noted++
	}
}

func (fs *failures) remove(f *failure) {
	delete(fs.byKey[f.key], f.id)
	if len(fs.byKey[f.key]) == 0 {
		delete(fs.byKey, f.key)
	}
	if f.hasNote {
		fs.noted--
	}
}

// of finds or makes the failure of a message.
func (fs *failures) of(l *letter) *failure {
	f := fs.byKey[l.To.Key][l.id]
	if f == nil {
		f = &failure{id: l.id, key: l.To.Key, due: l.Due, what: describeMessage(l.Message, l.typeName)}
		f.Since = time.Now()
		fs.add(f)
	}
	return f
}

func describeMessage(m Message, typeName string) string {
	return fmt.Sprintf("from %.64q of %s, a %s", m.From.Key, m.From.Group, typeName)
}

// retain forgets the failures of other keys. Their notes stay for those keys' next unit.
func (fs *failures) retain(keeps func(key string) bool) {
	for key, all := range fs.byKey {
		for _, f := range all {
			if !keeps(key) {
				fs.remove(f)
			}
		}
	}
}

// isBackingOff reports whether the scanner has found a message that waits, and whose inbox has just been read.
func (fs *failures) isBackingOff(w Wake, now time.Duration) bool {
	for _, f := range fs.byKey[w.Key] {
		if f.due.Equal(w.Due) && now < min(f.retryAt, f.lookAt) {
			return true
		}
	}
	return false
}

func (fs *failures) addStats(g *GroupStats, keys dictstore.Prefix, limit int) {
	for _, all := range fs.byKey {
		for _, f := range all {
			t := Trouble{Key: f.key, Since: f.Since, Why: f.what + ": " + f.Why}
			switch {
			case f.isParked(limit):
				t.Record = keys.Notes() + string(f.id)
				g.Parked++
				g.OldestParked.keepOldest(t)
			case f.Attempts >= delivery.AlarmAttempts:
				g.Failing++
				g.OldestFailing.keepOldest(t)
			}
		}
	}
}

// holdsBack reports whether a message is not to be tried now. The id is empty if the message has not failed.
func (u *unit) holdsBack(m Message) (id messageID, waits bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	all := u.failures.byKey[m.To.Key]
	if len(all) == 0 {
		return "", false
	}
	f := all[idOf(m)]
	switch {
	case f == nil:
		return "", false
	case f.isNoted && !u.dict.View().IsKey(u.keys.Notes()+string(f.id)): // an operator has erased the note
		u.failures.remove(f)
		u.failures.add(f.anew())
		return f.id, false
	case f.isParked(u.Attempts):
		return f.id, true
	case u.clock() < f.retryAt:
		return f.id, true
	case f.MustRunAlone() && !u.member.suspect.begin(f.id, u.Timeout):
		u.retryAfter(f, soloPause)
		return f.id, true
	}
	return f.id, false
}

// retryAfter, drop and passEnded are called with mu held.
func (u *unit) retryAfter(f *failure, pause time.Duration) {
	f.retryAt = u.clock() + pause
	time.AfterFunc(pause, func() { u.offer(f.key) })
}

func (u *unit) drop(f *failure) {
	u.failures.remove(f)
	if f.hasNote {
		u.eraseNote(f)
	}
}

func (u *unit) passEnded(key string, in *inbox, isWhole bool) {
	pause := time.Duration(len(u.failures.byKey))*lookPausePerKey + time.Duration(in.read)*lookPausePerMessage
	for _, f := range slices.Collect(maps.Values(u.failures.byKey[key])) {
		f.lookAt = u.clock() + pause
		if isWhole && !in.stillSet[f.id] && f.heldAt < in.began {
			u.drop(f)
		} else if f.isParked(u.Attempts) && u.clock() >= f.retryAt {
			u.retryAfter(f, parkedPause)
		}
	}
}

func (u *unit) forgetFailure(key string, id messageID) {
	u.member.suspect.end(id)
	u.mu.Lock()
	defer u.mu.Unlock()
	if f := u.failures.byKey[key][id]; f != nil {
		u.drop(f)
	}
}

func (u *unit) mayHaveDelivered(l *letter) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	f := u.failures.byKey[l.To.Key][l.id]
	return f != nil && f.uncertain
}

// beginAttempt numbers an attempt. If it has to be noted first, the result is closed when that has been tried.
func (u *unit) beginAttempt(l *letter) (written <-chan struct{}) {
	u.mu.Lock()
	defer u.mu.Unlock()
	fs := &u.failures
	if fs.waryUntil == 0 {
		fs.waryUntil = u.clock() + waryFor
	}
	f := fs.byKey[l.To.Key][l.id]
	l.attempt = 1
	if f != nil {
		l.attempt += f.Attempts
	}
	isWary := fs.mayFollowDeath && u.clock() < fs.waryUntil
	if !isWary && (f == nil || f.Deaths == 0) {
		return nil
	}
	f = fs.of(l)
	f.Begun = true
	return u.note(f)
}

// endAttempt notes the outcome of an attempt, which has succeeded if there is no refusal.
func (u *unit) endAttempt(s *slot, l *letter, r *refusal) {
	if r == nil {
		u.forgetFailure(s.key, l.id)
		return
	}
	u.member.suspect.end(l.id)
	u.mu.Lock()
	defer u.mu.Unlock()
	f := u.failures.of(l)
	f.uncertain = f.uncertain || mayBeStored(r)
	if s.isMoving() { // the next unit tries it
		f.Begun = false
		if f.hasNote {
			u.note(f)
		}
		return
	}
	blame, wasExhausted := blameOf(r), f.IsExhausted(u.Attempts)
	var pause time.Duration
	f.History, pause = f.Failed(blame, fmt.Sprintf("%.300v", r.why))
	u.retryAfter(f, pause)
	if f.hasNote || (blame == delivery.Receiver && u.failures.noted < maxNotes) {
		u.note(f)
	}
	switch {
	case f.hasNote && f.IsExhausted(u.Attempts) && !wasExhausted:
		u.role.Logger().Error("a durable message has failed too often, and is parked", f.attributes()...)
	case f.Attempts == 1 || f.Attempts == delivery.AlarmAttempts:
		u.role.Logger().Warn("a durable message has failed, and is tried again", f.attributes()...)
	}
}

func (f *failure) attributes() []any {
	return []any{slog.String("key", f.key), slog.String("what", f.what), slog.String("err", f.Why)}
}

func blameOf(r *refusal) delivery.Blame {
	isOf := func(sentinel error) bool { return errors.Is(r.why, sentinel) }
	if r.outcome == wire.Outcome_OUTCOME_AWAY || slices.ContainsFunc([]error{ErrUnavailable, ErrFull, errMayNotBeStored}, isOf) {
		return delivery.Store
	}
	return delivery.Receiver
}

// A soloist is the one message that a member handles among those that must run alone.
type soloist struct {
	mu    sync.Mutex
	id    messageID
	until time.Time
}

// begin reports whether it is the turn of a message. The turn ends by itself, in case the attempt never begins.
func (s *soloist) begin(id messageID, within time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id != id && time.Now().Before(s.until) {
		return false
	}
	s.id, s.until = id, time.Now().Add(within)
	return true
}

func (s *soloist) end(id messageID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id == id {
		s.until = time.Time{}
	}
}
