// Package busiest finds the keys of a unit that get the most messages. A message costs a few comparisons, and the memory does not grow
// with the keys. Times are on the unit's clock.
package busiest

import "time"

const (
	// Period is how often counting begins anew. A rate covers the present period and the one before it.
	Period = 5 * time.Second
	// Size is how many keys a List holds.
	Size = 20
)

// A count has the messages of one period and of the one before it.
type count struct{ period, present, former uint32 }

// in returns the count as of a period that is not before its own.
func (c count) in(period uint32) count {
	switch period - c.period {
	case 0:
		return c
	case 1:
		return count{period: period, former: c.present}
	}
	return count{period: period}
}

func (c *count) add(period uint32) {
	if c.period != period {
		*c = c.in(period)
	}
	c.present++
}

func (c count) sum() uint32 { return c.present + c.former }

// rate returns the messages per second.
func (c count) rate(now time.Duration) float64 {
	covered := min(now, Period+now%Period)
	return float64(c.in(uint32(now/Period)).sum()) / max(covered, time.Second).Seconds()
}

// A Counter counts the messages of one key while its unit holds that key. Get it from List.CounterOf.
type Counter struct {
	count
	listed *entry // nil, or dropped, if the key is not in the list
}

type entry struct {
	count
	key     string
	dropped bool
}

// A List has the busiest keys. The zero value is empty. It is not safe for concurrent use.
type List struct {
	entries []*entry
	total   count
	ends    time.Duration // of the present period
	period  uint32
	floor   uint32 // no key of a full list has fewer messages
}

// CounterOf returns the counter for a key that the unit begins to hold. A listed key keeps its count from one actor to the next.
func (l *List) CounterOf(key string) Counter {
	for _, e := range l.entries {
		if e.key == key {
			return Counter{count: e.count, listed: e}
		}
	}
	return Counter{}
}

// Add counts a message to a key.
func (l *List) Add(key string, c *Counter, now time.Duration) {
	if now >= l.ends {
		l.period, l.ends, l.floor = uint32(now/Period), now-now%Period+Period, 0
	}
	l.total.add(l.period)
	c.add(l.period)
	switch {
	case c.listed != nil && !c.listed.dropped:
		c.listed.count = c.count
	case c.sum() > l.floor:
		l.offer(key, c)
	}
}

// offer lists a key if there is room, or if it has more messages than the least busy key.
func (l *List) offer(key string, c *Counter) {
	if len(l.entries) < Size {
		c.listed = &entry{count: c.count, key: key}
		l.entries = append(l.entries, c.listed)
		return
	}
	least, fewest := 0, ^uint32(0)
	for i, e := range l.entries {
		if sum := e.in(l.period).sum(); sum < fewest {
			least, fewest = i, sum
		}
	}
	l.floor = fewest
	if c.sum() > fewest {
		l.entries[least].dropped = true
		c.listed = &entry{count: c.count, key: key}
		l.entries[least] = c.listed
	}
}

// Rate returns the messages per second to all keys.
func (l *List) Rate(now time.Duration) float64 { return l.total.rate(now) }

// Rate returns the messages per second to the counter's key.
func (c *Counter) Rate(now time.Duration) float64 { return c.rate(now) }

// Rates returns the messages per second of each listed key that has had any lately.
func (l *List) Rates(now time.Duration) map[string]float64 {
	rates := map[string]float64{}
	for _, e := range l.entries {
		if rate := e.rate(now); rate > 0 {
			rates[e.key] = rate
		}
	}
	return rates
}
