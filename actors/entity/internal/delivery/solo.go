package delivery

import (
	"sync"
	"time"
)

// A SoloTurn lets a member handle one at a time of the messages that must run alone. The zero value is ready.
type SoloTurn struct {
	mu      sync.Mutex
	id      ID
	until   time.Time
	waiting map[ID]func() // wakes each message that has asked in vain
}

// begin reports whether it is the turn of a message. The turn ends by itself, in case the attempt never begins. Otherwise wake
// may be called when a turn has ended.
func (s *SoloTurn) begin(id ID, within time.Duration, wake func()) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id != id && time.Now().Before(s.until) {
		if s.waiting == nil {
			s.waiting = map[ID]func(){}
		}
		s.waiting[id] = wake
		return false
	}
	delete(s.waiting, id)
	s.id, s.until = id, time.Now().Add(within)
	return true
}

func (s *SoloTurn) end(id ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.waiting, id)
	if s.id != id {
		return
	}
	s.until = time.Time{}
	for next, wake := range s.waiting {
		delete(s.waiting, next)
		go wake()
		break
	}
}
