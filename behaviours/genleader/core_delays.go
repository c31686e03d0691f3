package genleader

import "time"

// Delays are the measured latencies that a member's Timing must allow for.
type Delays struct {
	RoundTrip time.Duration // between the leader and its slowest voter, without peaks
	Write     time.Duration // to this member's storage: a moving average
	// Stall is the most that a leader's heartbeat was late here in the last 10 to 20 minutes, because of either process or
	// the network. More than five leases is an outage, and does not count.
	Stall time.Duration
}

const (
	stallPeriod  = 10 * time.Minute
	outageLeases = 5
)

// delays is the account of these measurements.
type delays struct {
	write  time.Duration
	stalls [2]time.Duration // of this period and the one before
	since  time.Time        // when this period began
	term   uint64           // of the latest heartbeat; zero after a change of the timing
	last   time.Time
}

func (d *delays) wrote(took time.Duration, t Timing) { d.write += (min(took, t.Lease) - d.write) / 16 }

// heartbeatAfter takes the time between two heartbeats of one leader.
func (d *delays) heartbeatAfter(gap time.Duration, t Timing, now time.Time) {
	if now.Sub(d.since) >= stallPeriod {
		d.stalls, d.since = [2]time.Duration{0, d.stalls[0]}, now
	}
	if gap <= outageLeases*t.Lease {
		d.stalls[0] = max(d.stalls[0], gap-t.Heartbeat)
	}
}

// noteHeartbeat runs before a heartbeat of that term is sent or taken.
func (c *core) noteHeartbeat(term uint64) {
	if d := &c.delays; c.leases {
		if d.term == term {
			d.heartbeatAfter(c.now.Sub(d.last), c.timing, c.now)
		}
		d.term, d.last = term, c.now
	}
}

func (c *core) measured() Delays {
	return Delays{RoundTrip: c.watch.roundTrip, Write: c.delays.write, Stall: max(c.delays.stalls[0], c.delays.stalls[1])}
}
