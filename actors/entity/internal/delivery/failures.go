package delivery

import (
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/entity/storage"
)

// A failure is what a unit knows of a message that has failed, or whose attempt it records beforehand in case that kills the process.
type failure struct {
	History
	id        ID
	key       string
	due       time.Time
	what      string        // the message's type and sender
	retryAt   time.Duration // the time of the next attempt, on the unit's clock
	lookAt    time.Duration // until then the scanner does not have the inbox read for the Due of this message
	heldAt    time.Duration // when an operator has parked it; a pass that began earlier may not have recorded it
	hasNote   bool          // a record of the failure is in the dictionary, or about to be
	isNoted   bool          // the dictionary is known to have the failure's record
	isRefused bool          // a write of the failure's record has failed
	uncertain bool          // the commit of an earlier attempt may have taken effect
}

// isParked is false while the failure cannot be recorded: a full dictionary needs its messages delivered.
func (f *failure) isParked(limit int) bool { return (f.isNoted || !f.hasNote) && f.IsExhausted(limit) }

// isUnnoted reports whether other units cannot learn of the failure from the dictionary.
func (f *failure) isUnnoted() bool { return !f.hasNote || (f.isRefused && !f.isNoted) }

func (f *failure) attributes() []any {
	return []any{slog.String("key", f.key), slog.String("what", f.what), slog.String("err", f.Why)}
}

// anew returns a failure as it is after an operator has had its message retried.
func (f *failure) anew() *failure {
	return &failure{History: History{Since: time.Now()}, id: f.id, key: f.key, due: f.due, what: f.what, uncertain: f.uncertain}
}

// failures are guarded by AttemptLog.mu.
type failures struct {
	byKey          map[string]map[ID]*failure
	noted          int
	overflowLogAt  time.Duration // when a failure without room for its record is logged again
	recordAllUntil time.Duration // until then every attempt is recorded before it begins; 0: there was no attempt yet

	culpritDiedAt time.Time     // the result of latestCulprit
	culpritLookAt time.Duration // when latestCulprit reads the failure records again
}

func (fs *failures) add(f *failure) {
	if fs.byKey == nil {
		fs.byKey = map[string]map[ID]*failure{}
	}
	if fs.byKey[f.key] == nil {
		fs.byKey[f.key] = map[ID]*failure{}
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
func (fs *failures) of(a *Attempt) *failure {
	f := fs.byKey[a.To.Key][a.ID]
	if f == nil {
		f = &failure{id: a.ID, key: a.To.Key, due: a.Due, what: Describe(a.Message, a.TypeName)}
		f.Since = time.Now()
		fs.add(f)
	}
	return f
}

// retain forgets the failures of other keys. Their failure records stay for those keys' next unit.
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
func (fs *failures) isBackingOff(w storage.Wake, now time.Duration) bool {
	for _, f := range fs.byKey[w.Key] {
		if f.due.Equal(w.Due) && now < min(f.retryAt, f.lookAt) {
			return true
		}
	}
	return false
}
