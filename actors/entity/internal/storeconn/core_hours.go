package storeconn

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	// Day is the time for which replies are kept by default, where there is room.
	Day = 24 * time.Hour
	// LeastRemember is the time for which they are kept in any case.
	LeastRemember = 5 * time.Minute

	tickLasts = LeastRemember / 4
)

// Hours are the ticks of a group with the default time, one for each hour of ticks. Replies age by them as by Ticks: an outage of any length
// costs them one tick. The zero value has no hours, and releases no reply for a day.
type Hours struct {
	ticks int64                    // the ticks since the latest hour
	at    [Day/time.Hour + 2]int64 // in microseconds of Unix time, the oldest first; the second has a day of ticks after it
}

// Add counts a tick.
func (h Hours) Add(tick time.Time) Hours {
	h.ticks++
	if h.at[len(h.at)-1] == 0 || h.ticks >= int64(time.Hour/tickLasts) {
		copy(h.at[:], h.at[1:])
		h.at[len(h.at)-1] = tick.UnixMicro()
		h.ticks = 0
	}
	return h
}

// Horizon returns the time before which replies have had their day. It moves with each tick, so that they are erased in small parts.
func (h Hours) Horizon(now time.Time) time.Time {
	if h.at[0] == 0 {
		return time.UnixMicro(0)
	}
	return time.UnixMicro(min(h.at[0]+h.ticks*tickLasts.Microseconds(), h.at[1], now.Add(-Day).UnixMicro()))
}

// Append appends the stored format to that of Ticks. Its size is fixed too. Release 0.8 ignores it, and drops it with its next tick.
func (h Hours) Append(ticks []byte) []byte {
	ticks = fmt.Appendf(ticks, "%20d", h.ticks)
	for _, at := range h.at {
		ticks = fmt.Appendf(ticks, "%20d", at)
	}
	return ticks
}

// ParseHours undoes Append. A record without hours, or with damaged ones, has none.
func ParseHours(value []byte) (h Hours) {
	numbers := []*int64{&h.ticks}
	for i := range h.at {
		numbers = append(numbers, &h.at[i])
	}
	fields := strings.Fields(string(value))
	if len(fields) < len(Ticks{})+len(numbers) {
		return Hours{}
	}
	for i, number := range numbers {
		var err error
		if *number, err = strconv.ParseInt(fields[len(Ticks{})+i], 10, 64); err != nil {
			return Hours{}
		}
	}
	return h
}
