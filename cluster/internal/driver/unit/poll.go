package unit

import "time"

// These bound the pause between two questions to systemd.
const (
	shortestPause = 25 * time.Millisecond
	longestPause  = time.Second
)

// poll calls isOver, which asks systemd, until it returns true. The guard bounds every such wait.
//
// Systemd runs jobs only while it has no question to answer. On a busy machine, ten units that ask at a fixed rate would keep their own
// starts from running. So the pause grows with the time that an answer takes.
func poll(isOver func() bool) {
	for {
		asked := time.Now()
		if isOver() {
			return
		}
		time.Sleep(min(max(10*time.Since(asked), shortestPause), longestPause))
	}
}
