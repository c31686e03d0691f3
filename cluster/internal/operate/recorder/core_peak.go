package recorder

import "time"

const (
	peakSlot  = 10 * time.Second
	peakSlots = 7
)

// A peak is the highest value of the last minute: each value counts for 60 to 70 s. So a scrape each minute misses no spike, and one
// scraper takes nothing away from another.
type peak struct {
	slots [peakSlots]struct {
		began time.Time
		most  time.Duration
	}
	at int
}

func (p *peak) add(now time.Time, value time.Duration) {
	if now.Sub(p.slots[p.at].began) >= peakSlot {
		p.at = (p.at + 1) % peakSlots
		p.slots[p.at].began, p.slots[p.at].most = now, 0
	}
	p.slots[p.at].most = max(p.slots[p.at].most, value)
}

func (p *peak) most(now time.Time) (most time.Duration) {
	for _, s := range p.slots {
		if now.Sub(s.began) < peakSlots*peakSlot {
			most = max(most, s.most)
		}
	}
	return most
}
