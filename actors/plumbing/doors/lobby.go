package doors

import (
	"container/list"
	"sync"
)

// A lobby has the messages that came during a start, and are still in the instance's mailbox. A start that is given up may return late or
// never, so the door sends them back itself when it is shut. Each message is either taken by the instance or sent back, never both.
type lobby struct {
	mu       sync.Mutex
	messages list.List // each value is a *Message, the oldest first
	isClosed bool
}

func (l *lobby) add(m *Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isClosed {
		m.inLobby = l.messages.PushBack(m)
	}
}

// take gives a message to the instance, unless the lobby is closed.
func (l *lobby) take(m *Message) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.isClosed {
		return false
	}
	l.messages.Remove(m.inLobby)
	return true
}

// close returns the messages that the instance has not taken.
func (l *lobby) close() (left []*Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.isClosed = true
	for l.messages.Len() > 0 {
		m, _ := l.messages.Remove(l.messages.Front()).(*Message)
		left = append(left, m)
	}
	return left
}
