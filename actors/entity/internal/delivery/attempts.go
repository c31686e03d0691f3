package delivery

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// A unit keeps a failure record for each failing message in the dictionary, for its successors and for operators. An attempt
// that kills the process cannot be recorded afterwards. So a unit that may follow such a death records every attempt beforehand, for its
// first seconds of deliveries. From then on it does so only for messages during whose attempt a process has died.

const (
	recordAllFor = 5 * time.Second

	// With maxNotes records a unit adds none for a failing message, whose record is rewritten at each attempt. With maxParkedNotes it adds none
	// for a parked message either. Further failures are kept in memory, so the unit's successor counts their attempts anew.
	maxNotes       = 1000
	maxParkedNotes = 20_000

	overflowLogEvery = time.Minute // how often a unit logs that it has reached one of the two bounds

	// The scanner cannot tell a message that backs off from a new one with the same Due, so it has the inbox read again. These pauses
	// bound the reads of a unit with many failing keys, and of a key with many waiting messages.
	lookPausePerKey     = 50 * time.Millisecond
	lookPausePerMessage = 200 * time.Microsecond

	soloPause = time.Second // until a message that must run alone asks again, unless it is woken

	// parkedPause is the time between two looks at a parked message. Once its sender has taken it back, the scanner does not wake its key.
	parkedPause = 30 * time.Second
)

// A LogConfig is what an AttemptLog needs of its unit.
type LogConfig struct {
	Role   context.Context // ends when the unit stops being active
	Logger *slog.Logger
	Dict   *gdict.Dict
	Keys   dictstore.Prefix
	Clock  timing.Uptime
	Solo   *SoloTurn // all units of a member share one

	Limit          int           // the number of failures that parks a message
	Timeout        time.Duration // the time that a handler has for one attempt
	WriteWithin    time.Duration // the time for one write of failure records
	MayFollowDeath bool          // the unit's predecessor has not handed over

	// Wake has a key make a pass over its inbox. Timers call it, without a lock.
	Wake func(key string)
}

// An AttemptLog has the failed messages of one unit, and decides when each is tried again or parked. Its methods are for any goroutine.
type AttemptLog struct {
	LogConfig

	mu       sync.Mutex
	failures failures
	notes    noteQueue
}

// NewAttemptLog returns an empty log. Run writes its failure records.
func NewAttemptLog(c LogConfig) *AttemptLog {
	log := &AttemptLog{LogConfig: c}
	log.notes.init()
	return log
}

// IsBackingOff reports whether the scanner has found a failed message whose inbox need not be read again yet.
func (log *AttemptLog) IsBackingOff(w storage.Wake) bool {
	log.mu.Lock()
	defer log.mu.Unlock()
	return log.failures.isBackingOff(w, log.Clock.Now())
}

// HoldsBack reports whether a message is not to be tried now. The id is empty if the message has not failed.
func (log *AttemptLog) HoldsBack(m storage.Message) (id ID, waits bool) {
	log.mu.Lock()
	defer log.mu.Unlock()
	all := log.failures.byKey[m.To.Key]
	if len(all) == 0 {
		return "", false
	}
	f := all[IDOf(m)]
	switch {
	case f == nil:
		return "", false
	case f.isNoted && !log.Dict.View().IsKey(log.Keys.Notes()+string(f.id)): // an operator has erased the failure record
		log.failures.remove(f)
		log.failures.add(f.anew())
		return f.id, false
	case f.isParked(log.Limit):
		if !recurs(f.History, m, log.Clock.Cluster.Now()) {
			return f.id, true
		}
	case log.Clock.Now() < f.retryAt:
		return f.id, true
	}
	return f.id, f.MustRunAlone() && log.holdsSuspect(f)
}

// holdsSuspect reports whether a message that may have killed members has to wait for its turn. It is called with mu held.
func (log *AttemptLog) holdsSuspect(f *failure) bool {
	f.History = f.Cleared(log.latestCulprit())
	wake := func() {
		log.mu.Lock()
		f.retryAt = 0
		log.mu.Unlock()
		log.Wake(f.key)
	}
	if !f.MustRunAlone() || (log.Clock.Now() >= f.Calm && log.Solo.begin(f.id, log.Timeout, wake)) {
		return false
	}
	if log.Clock.Now() >= f.retryAt {
		log.retryAfter(f, soloPause)
	}
	return true
}

// retryAfter and drop are called with mu held.
func (log *AttemptLog) retryAfter(f *failure, pause time.Duration) {
	f.retryAt = log.Clock.Now() + pause
	time.AfterFunc(pause, func() { log.Wake(f.key) })
}

func (log *AttemptLog) drop(f *failure) {
	log.failures.remove(f)
	if f.hasNote {
		log.eraseNote(f)
	}
}

// A PassReport is what a pass over the inbox of a key has seen.
type PassReport struct {
	Began       time.Duration // the start of the pass, on the unit's clock
	Messages    int           // how many messages all pages had
	StillStored map[ID]bool   // the failed messages that the pass has found
	IsWhole     bool          // the pass has looked at every due message
}

// PassEnded forgets the failures of messages that a whole pass has not found, and plans the next look at the parked ones.
func (log *AttemptLog) PassEnded(key string, pass PassReport) {
	log.mu.Lock()
	defer log.mu.Unlock()
	pause := time.Duration(len(log.failures.byKey))*lookPausePerKey + time.Duration(pass.Messages)*lookPausePerMessage
	for _, f := range slices.Collect(maps.Values(log.failures.byKey[key])) {
		f.lookAt = log.Clock.Now() + pause
		if pass.IsWhole && !pass.StillStored[f.id] && f.heldAt < pass.Began {
			log.drop(f)
		} else if f.isParked(log.Limit) && log.Clock.Now() >= f.retryAt {
			log.retryAfter(f, untilNextLook(log.Clock.Cluster.Until(f.Again)))
		}
	}
}

// untilNextLook returns the pause of a parked message, given the time until its History.Again.
func untilNextLook(wait time.Duration) time.Duration {
	if wait > 0 {
		return min(wait, parkedPause)
	}
	return parkedPause
}

// Forget ends the attempts at a message that has taken effect, or is gone.
func (log *AttemptLog) Forget(key string, id ID) {
	log.Solo.end(id)
	log.mu.Lock()
	defer log.mu.Unlock()
	if f := log.failures.byKey[key][id]; f != nil {
		log.drop(f)
	}
}

// MayHaveDelivered reports whether the commit of an earlier attempt at the message may have taken effect.
func (log *AttemptLog) MayHaveDelivered(a *Attempt) bool {
	log.mu.Lock()
	defer log.mu.Unlock()
	f := log.failures.byKey[a.To.Key][a.ID]
	return f != nil && f.uncertain
}

// Begin numbers an attempt. If it has to be recorded first, the result is closed when that has been tried.
func (log *AttemptLog) Begin(a *Attempt) (written <-chan struct{}) {
	log.mu.Lock()
	defer log.mu.Unlock()
	fs := &log.failures
	if fs.recordAllUntil == 0 {
		fs.recordAllUntil = log.Clock.Now() + recordAllFor
	}
	f := fs.byKey[a.To.Key][a.ID]
	a.Number = 1
	if f != nil {
		a.Number += f.Attempts
	}
	recordsAll := log.MayFollowDeath && log.Clock.Now() < fs.recordAllUntil
	if !recordsAll && (f == nil || f.Deaths == 0) {
		return nil
	}
	f = fs.of(a)
	f.Begun = true
	return log.note(f)
}

// A Setback is how an attempt has failed.
type Setback struct {
	Why          error
	Blame        Blame
	MayBeStored  bool // the attempt's commit may have taken effect
	KeyIsLeaving bool // the key goes to another unit, so the failure does not count
}

// Fail counts a failed attempt, and has the message tried again after a pause, or parks it.
func (log *AttemptLog) Fail(a *Attempt, how Setback) {
	log.Solo.end(a.ID)
	log.mu.Lock()
	defer log.mu.Unlock()
	f := log.failures.of(a)
	f.uncertain = f.uncertain || how.MayBeStored
	if how.KeyIsLeaving {
		f.Begun = false
		if f.hasNote {
			log.note(f)
		}
		return
	}
	blame, wasExhausted := how.Blame, f.IsExhausted(log.Limit)
	var pause time.Duration
	f.History, pause = f.Failed(blame, fmt.Sprintf("%.300v", how.Why))
	if loss := a.Loss.Load(); loss != nil {
		var least time.Duration
		f.History, least = f.Lost(a.ID, *loss, log.Clock.Cluster.Now())
		pause = max(pause, least)
	}
	log.retryAfter(f, pause)
	if every := time.Duration(a.Content.GetEvery()); every > 0 {
		f.Again = log.Clock.Cluster.Now().Add(pause)
		if next := nextDue(a.Due, every, log.Clock.Cluster.Now()); blame == Receiver && next.After(f.Again) {
			f.Again = next
		}
	}
	room := maxNotes
	if f.IsExhausted(log.Limit) {
		room = maxParkedNotes
	}
	switch now := log.Clock.Now(); {
	case f.hasNote || (blame != Store && log.failures.noted < room):
		log.note(f)
	case blame != Store && now >= log.failures.overflowLogAt:
		log.failures.overflowLogAt = now + overflowLogEvery
		log.Logger.Error("too many durable messages fail or are parked: the attempts of further ones are counted anew after a restart", f.attributes()...)
	}
	switch {
	case f.IsExhausted(log.Limit) && !wasExhausted:
		log.Logger.Error("a durable message has failed too often, and is parked", f.attributes()...)
	case f.Attempts == 1 || f.Attempts == AlarmAttempts:
		log.Logger.Warn("a durable message has failed, and is tried again", f.attributes()...)
	}
}
