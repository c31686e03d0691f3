package pacing

import "time"

const (
	// RetryPause is how long a unit of Go code rests after a failure, if all of its candidates are in a back-off.
	RetryPause = 3 * time.Second

	retryEvery    = time.Second / 20
	retriesAtOnce = 64
)

// Retries bounds how often the whole cluster starts units on members whose back-off still runs.
type Retries struct {
	last time.Time // the latest turn given out, on the monotonic clock
}

// Reserve returns when the next unit may be tried. Units get their turns in the order in which they ask.
func (r *Retries) Reserve(now time.Time) time.Time {
	if earliest := now.Add(-retriesAtOnce * retryEvery); r.last.Before(earliest) {
		r.last = earliest
	}
	r.last = r.last.Add(retryEvery)
	if r.last.Before(now) {
		return now
	}
	return r.last
}
