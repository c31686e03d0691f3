package remoting

import (
	"runtime"
	"sync"
	"time"
)

const (
	// unbatchedBytes is from how many bytes on gRPC writes at once. With fewer it first lets all other goroutines run, in the hope of
	// more. In a busy process that doubles the delay of a heartbeat, so control messages are padded to this size there.
	unbatchedBytes = 1000

	congestedAfter = 5 * time.Millisecond  // a goroutine that waits so long for its turn shows congestion
	congestedFor   = 5 * time.Second       // after the latest such wait
	measureEvery   = 40 * time.Millisecond // at most
)

// congestion measures whether goroutines of this process wait long for a processor. The zero value is ready.
type congestion struct {
	yield func() // nil: runtime.Gosched

	mu        sync.Mutex
	began     time.Time // the latest measurement
	measuring bool
	until     time.Time // there is congestion
}

// present says whether there is congestion, and begins a measurement if one is due.
func (c *congestion) present() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	switch age := now.Sub(c.began); {
	case c.measuring && age >= congestedAfter:
		return true
	case !c.measuring && age >= measureEvery:
		c.began, c.measuring = now, true
		go c.measure()
	}
	return now.Before(c.until)
}

func (c *congestion) measure() {
	if c.yield != nil {
		c.yield()
	} else {
		runtime.Gosched()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.measuring = false
	if now := time.Now(); now.Sub(c.began) >= congestedAfter {
		c.until = now.Add(congestedFor)
	}
}
