package delivery

import (
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
)

// A PermitTaker is a unit, whose keys make passes over their inboxes.
type PermitTaker interface {
	// TakePermit begins a pass of a key. It returns false if the key does not need the permit, or cannot use it now.
	TakePermit(key string) bool
}

type applicant struct {
	unit PermitTaker
	key  string
}

// A dueMessage names a message as precisely as the scanner can.
type dueMessage struct {
	applicant
	due uint64
}

// A Limiter bounds the keys of one group on one member that are in a pass. It is a Gate with its Shares, for any goroutine.
type Limiter struct {
	mu     sync.Mutex
	gate   Gate[applicant]
	shares Shares[dueMessage]
}

// NewLimiter returns a limiter that has so many permits.
func NewLimiter(permits int) *Limiter {
	return &Limiter{gate: Gate[applicant]{Limit: permits}, shares: Shares[dueMessage]{Limit: permits}}
}

// Request has a unit take a permit for a key, now or when one is free. The caller must not hold a lock that TakePermit needs.
func (l *Limiter) Request(unit PermitTaker, key string) {
	l.mu.Lock()
	isFree := l.gate.Enter(applicant{unit, key})
	l.mu.Unlock()
	if isFree {
		l.grant(applicant{unit, key})
	}
}

// Return takes a permit back. The caller may hold any lock.
func (l *Limiter) Return() {
	if next, has := l.leave(); has {
		go l.grant(next)
	}
}

// IsAwaited reports whether a key waits for a permit or a share.
func (l *Limiter) IsAwaited() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.gate.IsAwaited() || l.shares.IsAwaited()
}

// TakeShare reports whether a key that has a permit may begin an attempt. If not, the key gets another permit later. The caller may hold
// any lock.
func (l *Limiter) TakeShare(unit PermitTaker, a *Attempt) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shares.Enter(a.TypeName, dueMessage{applicant{unit, a.To.Key}, timing.Micros(a.Due)})
}

// ReturnShare undoes TakeShare. The caller may hold any lock.
func (l *Limiter) ReturnShare(a *Attempt) {
	l.mu.Lock()
	next := l.shares.Leave(a.TypeName)
	l.mu.Unlock()
	if len(next) == 0 {
		return
	}
	go func() {
		for _, m := range next {
			l.Request(m.unit, m.key)
		}
	}()
}

// IsPutOff reports whether the scanner has found a message that waits for its share.
func (l *Limiter) IsPutOff(unit PermitTaker, w storage.Wake) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.shares.IsPutOff(dueMessage{applicant{unit, w.Key}, timing.Micros(w.Due)})
}

// grant gives a permit to a key, or to the next one that can use it.
func (l *Limiter) grant(to applicant) {
	for has := true; has && !to.unit.TakePermit(to.key); {
		to, has = l.leave()
	}
}

func (l *Limiter) leave() (next applicant, has bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.gate.Leave()
}
