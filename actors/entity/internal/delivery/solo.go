package delivery

import (
	"sync"
	"time"
)

// A SoloTurn lets a member handle one at a time of the messages that must run alone. The zero value is ready.
type SoloTurn struct {
	mu    sync.Mutex
	id    ID
	until time.Time
}

// begin reports whether it is the turn of a message. The turn ends by itself, in case the attempt never begins.
func (s *SoloTurn) begin(id ID, within time.Duration) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id != id && time.Now().Before(s.until) {
		return false
	}
	s.id, s.until = id, time.Now().Add(within)
	return true
}

func (s *SoloTurn) end(id ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id == id {
		s.until = time.Time{}
	}
}
