package storeconn

import (
	"fmt"
	"slices"
	"time"
)

// Ticks are the latest moments at which a group was seen serving all its keys, in microseconds of Unix time, the oldest first. They are at
// least a quarter of Config.Remember apart. Replies age by ticks, so an outage of any length costs them one quarter. They are kept for five.
type Ticks [6]int64

// Latest returns the latest tick.
func (t Ticks) Latest() time.Time { return time.UnixMicro(t[len(t)-1]) }

// Add returns the ticks with a new one in place of the oldest. The new one is the latest, also if the time has been set back.
func (t Ticks) Add(now time.Time) Ticks {
	return Ticks(append(t[1:], max(now.UnixMicro(), t[len(t)-1]+1)))
}

// Horizon returns the time before which replies have expired. While the ticks are ahead of the time, they alone stamp replies, and judge them.
func (t Ticks) Horizon(now time.Time, every time.Duration) time.Time {
	oldest := slices.Min(t[:]) // stored ticks may be out of order
	if t.Latest().After(now) {
		return time.UnixMicro(oldest)
	}
	return time.UnixMicro(min(oldest, now.UnixMicro()-int64(len(t)-1)*every.Microseconds()))
}

// Encode returns the stored format. Its size is fixed, so that it can be replaced in a full dictionary.
func (t Ticks) Encode() []byte {
	return fmt.Appendf(nil, "%20d%20d%20d%20d%20d%20d", t[0], t[1], t[2], t[3], t[4], t[5])
}

// ParseTicks undoes Encode. A missing or damaged record has no ticks.
func ParseTicks(value []byte) (t Ticks) {
	if _, err := fmt.Sscan(string(value), &t[0], &t[1], &t[2], &t[3], &t[4], &t[5]); err != nil {
		return Ticks{}
	}
	return t
}
