package delivery

import (
	"sync"
	"time"
)

// PauseFor is how long a key's deliveries wait for the next step of an operator's command, which may have been interrupted.
const PauseFor = 10 * time.Second

// Pauses are the keys of a unit that get no durable message, because an operator is changing their messages. The zero value is ready, and
// the methods are for any goroutine.
type Pauses struct {
	mu       sync.Mutex
	until    map[string]time.Time
	reserved map[string]chan struct{} // closed when the reservation ends
}

// Extend pauses a key until End, or for ten seconds. The scanner finds the messages of a key whose pause has run out.
func (p *Pauses) Extend(key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.until == nil {
		p.until = map[string]time.Time{}
	}
	p.until[key] = time.Now().Add(PauseFor)
	time.AfterFunc(PauseFor, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if !time.Now().Before(p.until[key]) {
			delete(p.until, key)
		}
	})
}

// End undoes Extend.
func (p *Pauses) End(key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.until, key)
}

// Has reports whether a key is paused or reserved.
func (p *Pauses) Has(key string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return !p.until[key].IsZero() || p.reserved[key] != nil
}

// Reserve makes the caller the only writer of a key until it calls release. It returns nil if the key is reserved already.
func (p *Pauses) Reserve(key string) (release func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.reserved[key] != nil {
		return nil
	}
	if p.reserved == nil {
		p.reserved = map[string]chan struct{}{}
	}
	p.reserved[key] = make(chan struct{})
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		close(p.reserved[key])
		delete(p.reserved, key)
	}
}

// AwaitRelease waits for the end of a key's reservation, if it has one.
func (p *Pauses) AwaitRelease(key string) {
	p.mu.Lock()
	released := p.reserved[key]
	p.mu.Unlock()
	if released != nil {
		<-released
	}
}
