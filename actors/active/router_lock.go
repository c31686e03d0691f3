package active

import "sync"

// A routerLock is a mutex that can put work off until it is released. Subscribers of dead letters, log handlers and those who get a refusal
// run in the caller's goroutine, and may send to the router.
type routerLock struct {
	sync.Mutex
	due []func()
}

// afterUnlock is called with the lock held.
func (l *routerLock) afterUnlock(work func()) { l.due = append(l.due, work) }

// Unlock releases the lock, and then does what was put off, in order.
func (l *routerLock) Unlock() {
	due := l.due
	l.due = nil
	l.Mutex.Unlock()
	for _, work := range due {
		work()
	}
}
