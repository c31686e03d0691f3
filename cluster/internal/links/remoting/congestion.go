package remoting

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// unbatchedBytes is from how many bytes on gRPC writes at once. With fewer it first lets all other goroutines run, in the hope of
	// more. In a busy process that doubles the delay of a heartbeat, so control messages are padded to this size there.
	unbatchedBytes = 1000

	congestedAfter = 5 * time.Millisecond // a goroutine that waits so long for its turn shows congestion
	congestedFor   = 5 * time.Second      // after the latest such wait

	// starvedAfter is the wait from which no larger batch is worth it, so that main connections write at once too.
	starvedAfter = 100 * time.Millisecond
)

// congestion remembers whether goroutines of this process have waited long for a processor.
type congestion struct {
	delay func() time.Duration // sched.Gate.Delay
	// isStarved is what the latest call of present has found.
	isStarved atomic.Bool

	mu    sync.Mutex
	until time.Time // there is congestion
}

// present says whether there is congestion.
func (c *congestion) present() bool {
	delay, now := c.delay(), time.Now()
	c.isStarved.Store(delay >= starvedAfter)
	c.mu.Lock()
	defer c.mu.Unlock()
	if delay >= congestedAfter {
		c.until = now.Add(congestedFor)
	}
	return now.Before(c.until)
}
