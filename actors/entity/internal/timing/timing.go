// Package timing has the clocks of entities, times as stores keep them, and the two ways in which their goroutines wait.
package timing

import (
	"context"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
)

// MaxYear is the last year in which a durable message may be due.
const MaxYear = 9999

// Micros returns 0 for the zero time only. Times before 1970 are as overdue as that year.
func Micros(t time.Time) uint64 {
	if t.IsZero() {
		return 0
	}
	return uint64(max(1, t.UnixMicro()))
}

// FromMicros undoes Micros.
func FromMicros(micros uint64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(int64(micros))
}

// Now returns the member's own wall clock as precisely as a Store keeps it. For a time that decides anything, use Uptime.Date.
func Now() time.Time { return time.UnixMicro(time.Now().UnixMicro()) }

// RoundUp returns the first time that a Store can keep and that is not before t.
func RoundUp(t time.Time) time.Time { return time.UnixMicro(t.Add(time.Microsecond - 1).UnixMicro()) }

// EndOfTime is after every durable message.
var EndOfTime = time.Date(MaxYear+1, 1, 1, 0, 0, 0, 0, time.UTC)

// Sleep waits for a time, and returns false if ctx has ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// Signal wakes the goroutine that reads a channel with room for one.
func Signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// An Uptime is the monotonic clock of one activation of a unit, and the unit's way to the cluster's time.
type Uptime struct {
	Start   time.Time
	Cluster *clustertime.Clock
}

// Date returns the cluster's time as precisely as a Store keeps it.
func (c Uptime) Date() time.Time { return time.UnixMicro(c.Cluster.Now().UnixMicro()) }

// Now returns the time since the start. It is never zero.
func (c Uptime) Now() time.Duration { return time.Since(c.Start) + 1 }
