package delivery

import "sync"

// A PermitTaker is a unit, whose keys make passes over their inboxes.
type PermitTaker interface {
	// TakePermit begins a pass of a key. It returns false if the key does not need the permit, or cannot use it now.
	TakePermit(key string) bool
}

type applicant struct {
	unit PermitTaker
	key  string
}

// A Limiter bounds the keys of one group on one member that are in a pass. It is a Gate for any goroutine.
type Limiter struct {
	mu   sync.Mutex
	gate Gate[applicant]
}

// NewLimiter returns a limiter that has so many permits.
func NewLimiter(permits int) *Limiter { return &Limiter{gate: Gate[applicant]{Limit: permits}} }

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

// IsAwaited reports whether a key waits for a permit.
func (l *Limiter) IsAwaited() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.gate.IsAwaited()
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
