package entity

import (
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
)

// A gate bounds the keys of a station that are in a pass over their inbox. Its lock is taken after unit.mu.
type gate struct {
	mu sync.Mutex
	delivery.Gate[unitKey]
}

type unitKey struct {
	unit *unit
	key  string
}

func (g *gate) enter(k unitKey) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.Enter(k)
}

func (g *gate) leave() (next unitKey, has bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.Leave()
}

func (g *gate) isAwaited() bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.IsAwaited()
}

// grant gives a permit to a key, or to the next one that can use it.
func (g *gate) grant(k unitKey) {
	for has := true; has && !k.unit.takePermit(k.key); {
		k, has = g.leave()
	}
}

// nudged wakes a key when a message is due. The message is in the dictionary at rev, if that is not zero.
func (u *unit) nudged(key string, due time.Time, rev uint64) {
	if wait := time.Until(due); wait > 0 {
		time.AfterFunc(wait, func() { u.nudged(key, due, rev) })
		return
	}
	u.mu.Lock()
	u.mailRev = max(u.mailRev, rev)
	u.mu.Unlock()
	u.offer(key)
}

// found takes a key with a due message from the scanner.
func (u *unit) found(w Wake) {
	u.mu.Lock()
	isBackingOff := u.failures.isBackingOff(w, u.clock())
	u.mu.Unlock()
	if !isBackingOff {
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
	if k := (unitKey{u, key}); !isInPass && u.station.gate.enter(k) {
		u.station.gate.grant(k)
	}
}

// takePermit returns false if the key has a permit already, or the unit cannot have the key now.
func (u *unit) takePermit(key string) bool {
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

// returnPermit is called with mu held.
func (u *unit) returnPermit(s *slot) {
	if !s.permit {
		return
	}
	s.permit, s.mail = false, false
	if next, has := u.station.gate.leave(); has {
		go u.station.gate.grant(next)
	}
}
