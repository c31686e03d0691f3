package genleader

import (
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// The timing is replicated. A leader grants leases only under a committed timing, and each grant carries its length. The
// record also has the wait: the longest StartAfter under which a lease may still run. A new leader has applied every
// committed record when it opens its term, so it waits long enough for all leases of earlier leaders.
//
// A longer timing takes one record. A shorter one takes two: the first keeps the former wait, and the second lowers it
// after one leader has granted under the first for that long.

// timings is the account of where the timing in effect comes from.
type timings struct {
	wanted Timing       // what this member proposes when it leads
	known  bool         // false while wanted is only provisional: see Config.AwaitTiming
	logged *wire.Timing // the latest applied record; nil if no leader has written one
	ticks  int          // Raft's election timeout in ticks, which is fixed at the start
}

// termTiming is a leader's part of that account.
type termTiming struct {
	wait     time.Duration // after the fence, until all leases of earlier leaders have ended; zero: not known yet
	since    time.Time     // when this leader last applied a record
	proposed bool          // a record is on its way
	credit   int           // towards Raft's next tick
}

func timingOf(t *wire.Timing) Timing {
	return Timing{
		Heartbeat: time.Duration(t.GetHeartbeat()), Election: time.Duration(t.GetElection()),
		Lease: time.Duration(t.GetLease()), StartAfter: time.Duration(t.GetStartAfter()),
	}
}

func (t Timing) record(wait time.Duration) *wire.Timing {
	return &wire.Timing{
		Heartbeat: int64(t.Heartbeat), Election: int64(t.Election), Lease: int64(t.Lease), StartAfter: int64(t.StartAfter), Wait: int64(wait),
	}
}

// heartbeats is the election time in heartbeats.
func (t Timing) heartbeats() int { return max(2, int(t.Election/t.Heartbeat)) }

func (t *timings) current() Timing {
	if t.logged == nil {
		return t.wanted
	}
	return timingOf(t.logged)
}

// effective is the current timing, but a longer election time counts before it is logged: the logged one may be too short to
// elect the leader that would replace it. No lease depends on it.
func (t *timings) effective() Timing {
	timing := t.current()
	if t.known {
		timing.Election = max(timing.Election, t.wanted.Election)
	}
	return timing
}

// longestWait covers every lease that may run now; zero: not known. Leaders of older versions log no timing, and are
// assumed to have used the wanted one.
func (t *timings) longestWait() time.Duration {
	wait := time.Duration(t.logged.GetWait())
	if t.known {
		wait = max(wait, t.wanted.StartAfter)
	}
	return wait
}

// leaseOf is the length of a grant. A leader of an older version names none: then it is the shortest known here, or zero.
func (t *timings) leaseOf(b *wire.Heartbeat) time.Duration {
	switch {
	case b.GetLease() > 0:
		return time.Duration(b.GetLease())
	case t.known:
		return min(t.wanted.Lease, t.current().Lease)
	default:
		return time.Duration(t.logged.GetLease())
	}
}

// skewed is how long a duration takes on this member's simulated clock.
func (s *settings) skewed(d time.Duration) time.Duration { return d - time.Duration(float64(d)*s.skew) }

func (s *settings) skewedTiming(t Timing) Timing {
	return Timing{Heartbeat: s.skewed(t.Heartbeat), Election: s.skewed(t.Election), Lease: s.skewed(t.Lease), StartAfter: s.skewed(t.StartAfter)}
}

func (c *core) wantTiming(t Timing) {
	c.timings.wanted, c.timings.known = t, true
	c.retime()
	c.proposeTiming()
}

// nextTiming is the record that this leader wants in the log; nil if it knows no timing.
func (c *core) nextTiming() *wire.Timing {
	t, term := &c.timings, &c.rounds.timing
	wait := t.longestWait()
	if term.wait == 0 {
		term.wait = c.skewed(wait)
	}
	switch {
	case !t.known:
		return t.logged
	case t.wanted == t.current() && !term.since.IsZero() && c.now.Sub(term.since) >= c.skewed(wait):
		return t.wanted.record(t.wanted.StartAfter)
	default:
		return t.wanted.record(wait)
	}
}

// proposeTiming takes the next step towards the wanted timing, one at a time.
func (c *core) proposeTiming() {
	if c.phase != Leading || c.rounds.timing.proposed {
		return
	}
	if next := c.nextTiming(); !proto.Equal(next, c.timings.logged) {
		c.rounds.timing.proposed = c.proposeRecord(&wire.Record{What: &wire.Record_Timing{Timing: next}}) == nil
	}
}

// applyTiming takes a committed record. All members skip one that is missing or invalid.
func (c *core) applyTiming(t *wire.Timing) {
	if timingOf(t).validate() != nil || t.GetWait() < t.GetStartAfter() {
		return
	}
	c.timings.logged = t
	if r := c.rounds; r != nil && r.opened {
		r.timing.since, r.timing.proposed = c.now, false
	}
	c.retime()
}

// retime puts the current timing into effect.
func (c *core) retime() {
	next := c.skewedTiming(c.timings.effective())
	if next == c.timing {
		return
	}
	if r := c.rounds; r != nil {
		for name, h := range r.members {
			if c.stateOf(Member{name, h.incarnation}, h) == Up {
				h.at = c.now // it has kept the former pace
			}
			h.returned = c.now // its lease may be shorter than the new heartbeat
		}
		for _, s := range r.governs.seats {
			s.missed = int(time.Duration(s.missed) * c.timing.Heartbeat / next.Heartbeat)
		}
		r.tickAt, r.timing.credit, c.at[heartbeatAt] = c.now, 0, c.now
	}
	c.timing, c.shown.stale, c.delays.term = next, true, 0
	c.emit(retimed{c.timings.effective()})
}

// ticksDue is how often Raft ticks with this heartbeat, so that its fixed number of ticks takes one election time.
func (c *core) ticksDue() int {
	t, heartbeats := &c.rounds.timing, c.timing.heartbeats()
	t.credit += c.timings.ticks
	due := t.credit / heartbeats
	t.credit %= heartbeats
	return due
}
