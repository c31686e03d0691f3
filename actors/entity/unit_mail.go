package entity

import (
	"time"
)

const (
	maxFetching = 256       // keys of a unit that the scanner has woken in one pass, and that are not done
	maxBacklog  = 256 << 10 // keys that wait for that; a later pass finds the others again
)

// mailroom is the part of a unit that paces the keys which the scanner finds. It is guarded by unit.mu.
type mailroom struct {
	pass     uint64 // of the scanner. Keys that are still busy from an earlier one do not count, so slow keys hold up no others
	fetching int
	backlog  []string
	failures map[string]map[messageID]*failure // by key
}

// nudged wakes a key when a message is due. The message is in the dictionary at rev, if that is not zero.
func (u *unit) nudged(key string, due time.Time, rev uint64) {
	if wait := time.Until(due); wait > 0 {
		time.AfterFunc(wait, func() { u.nudged(key, due, rev) })
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.wakeForMail(key, rev)
}

// wakeForMail returns nil if the unit cannot have the key now. It is called with mu held.
func (u *unit) wakeForMail(key string, rev uint64) *slot {
	s, r := u.slotOf(key)
	if r != nil {
		return nil
	}
	s.mail, s.mailRev = true, max(s.mailRev, rev)
	s.wake()
	return s
}

// beginScan starts a pass of the scanner. A full one finds the whole backlog again.
func (u *unit) beginScan(isFull bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.pass++
	u.fetching = 0
	if isFull {
		u.backlog = nil
	}
	u.workBacklog()
}

// found takes a key with a due message from the scanner.
func (u *unit) found(w Wake) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for id, f := range u.failures[w.Key] {
		if id.due == w.Due.UnixMicro() && u.clock() < min(f.retryAt, f.lookAt) {
			return
		}
	}
	if len(u.backlog) < maxBacklog {
		u.backlog = append(u.backlog, w.Key)
	}
	u.workBacklog()
}

// workBacklog and returnPermit are called with mu held.
func (u *unit) workBacklog() {
	for len(u.backlog) > 0 && u.fetching < maxFetching {
		key := u.backlog[0]
		if u.backlog = u.backlog[1:]; len(u.backlog) == 0 {
			u.backlog = nil
		}
		if s := u.wakeForMail(key, 0); s != nil && s.permit == 0 {
			s.permit = u.pass
			u.fetching++
		}
	}
}

func (u *unit) returnPermit(s *slot) {
	counts := s.permit != 0 && s.permit == u.pass
	s.permit = 0
	if counts {
		u.fetching--
		u.workBacklog()
	}
}
