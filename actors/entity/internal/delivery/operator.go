package delivery

import (
	"errors"
	"fmt"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/behaviours/process"
)

// A Failure is what operators see of a message that has failed.
type Failure struct {
	History
	ID        ID
	Key       string // the receiver
	What      string // the message's type and sender
	IsParked  bool
	IsUnnoted bool // only this unit knows of the failure
}

func (log *AttemptLog) shown(f *failure) Failure {
	return Failure{History: f.History, ID: f.id, Key: f.key, What: f.what, IsParked: f.isParked(log.Limit), IsUnnoted: f.isUnnoted()}
}

// Failures returns the failures that the unit has in memory, of the selected keys.
func (log *AttemptLog) Failures(selects func(key string) bool) (all []Failure) {
	log.mu.Lock()
	defer log.mu.Unlock()
	for key, failures := range log.failures.byKey {
		if !selects(key) {
			continue
		}
		for _, f := range failures {
			all = append(all, log.shown(f))
		}
	}
	return all
}

// Noted returns the failures that any unit of the group has recorded in the dictionary, of the selected keys.
func (log *AttemptLog) Noted(selects func(key string) bool) (all []Failure) {
	for _, f := range log.readNotes(selects) {
		all = append(all, log.shown(f))
	}
	return all
}

// ErrUnwritten says that a retry or a park has taken effect in memory, and may not outlast the unit.
var ErrUnwritten = errors.New("entity: the dictionary has not stored the change yet")

// Retry resets the attempts of failed messages, and returns the indexes of those once the failure records say so. It passes over nil.
func (log *AttemptLog) Retry(messages []*Attempt) ([]uint32, error) {
	return log.change(messages, log.retry)
}

// Park keeps due messages from further attempts, and returns the indexes of those once the failure records say so. It passes over nil.
func (log *AttemptLog) Park(messages []*Attempt) ([]uint32, error) {
	return log.change(messages, log.park)
}

func (log *AttemptLog) change(messages []*Attempt, one func(*Attempt) (bool, error)) (changed []uint32, err error) {
	var ids []ID
	log.mu.Lock()
	for i, a := range messages {
		isChanged := false
		if a != nil && err == nil {
			isChanged, err = one(a)
		}
		if isChanged {
			changed, ids = append(changed, uint32(i)), append(ids, a.ID)
		}
	}
	written := log.notes.written
	log.mu.Unlock()
	if len(changed) == 0 {
		return nil, err
	}
	timing.Signal(log.notes.changed)
	log.Await(written)
	if log.areUnwritten(ids) {
		return nil, ErrUnwritten
	}
	return changed, err
}

// retry and park are called with mu held.
func (log *AttemptLog) retry(a *Attempt) (bool, error) {
	f := log.failures.byKey[a.To.Key][a.ID]
	if f == nil {
		return false, nil
	}
	log.drop(f)
	log.failures.add(f.anew())
	return true, nil
}

func (log *AttemptLog) park(a *Attempt) (bool, error) {
	f := log.failures.byKey[a.To.Key][a.ID]
	mayRecur := f != nil && !f.Held && !f.Again.IsZero()
	isParkedForGood := f != nil && f.isParked(log.Limit) && !mayRecur
	switch hasNote := f != nil && f.hasNote; {
	case a.Due.After(log.Clock.Date()), isParkedForGood:
		return false, nil
	case !hasNote && log.failures.noted >= maxParkedNotes:
		return false, fmt.Errorf("%w: the unit has %d failed or parked messages, and parks no more", process.ErrOverload, maxParkedNotes)
	}
	f = log.failures.of(a)
	f.Held, f.heldAt = true, log.Clock.Now()
	if f.Why == "" {
		f.Why = "an operator has parked it"
	}
	log.note(f)
	return true, nil
}

// areUnwritten reports whether the latest attempt to write the failure record of one of these messages has failed, or the unit has ended first.
func (log *AttemptLog) areUnwritten(ids []ID) bool {
	log.mu.Lock()
	defer log.mu.Unlock()
	for _, id := range ids {
		if log.notes.pending[id].hasFailed {
			return true
		}
	}
	return log.Role.Err() != nil
}
