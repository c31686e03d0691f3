package entity

import (
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/storage"
)

// wakeWhenDue wakes a key when a message is due. The message is in the dictionary at rev, if that is not zero.
func (u *unit) wakeWhenDue(key string, due time.Time, rev uint64) {
	if wait := u.uptime.Cluster.Until(due); wait > 0 {
		time.AfterFunc(wait, func() { u.wakeWhenDue(key, due, rev) })
		return
	}
	u.mu.Lock()
	u.mailRev = max(u.mailRev, rev)
	u.mu.Unlock()
	u.offer(key)
}

// isNear reports whether a scanner may have passed a time already, on a member whose clock is a little ahead.
func (u *unit) isNear(due time.Time) bool { return u.uptime.Cluster.Until(due) < 2*delivery.ScanEvery }

// found takes a key with a due message from the scanner.
func (u *unit) found(w storage.Wake) {
	if !u.attempts.IsBackingOff(w) && !u.local.limiter.IsPutOff(u, w) {
		u.offer(w.Key)
	}
}

// offer is the one way to a pass over the inbox of a key.
func (u *unit) offer(key string) {
	u.mu.Lock()
	s := u.slots[key]
	isInPass := s != nil && s.permit
	if isInPass {
		s.mail = true
	}
	u.mu.Unlock()
	if !isInPass {
		u.local.limiter.Request(u, key)
	}
}

// TakePermit implements delivery.PermitTaker. It returns false if the key has a permit already, or the unit cannot have the key now.
func (u *unit) TakePermit(key string) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	s, r := u.slotOf(key)
	if r != nil {
		return false
	}
	hadPermit := s.permit
	s.permit, s.mail = true, true
	s.wake()
	return !hadPermit
}
