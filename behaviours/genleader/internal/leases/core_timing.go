package leases

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Timings is the account of where the timing in effect comes from.
//
// The timing is replicated. A leader grants leases only under a committed timing, and each grant carries its length. The
// record also has the wait: the longest StartAfter under which a lease may still run. A new leader has applied every
// committed record when it opens its term, so it waits long enough for all leases of earlier leaders.
//
// A longer timing takes one record. A shorter one takes two: the first keeps the former wait, and the second lowers it
// after one leader has granted under the first for that long.
type Timings struct {
	wanted room.Timing  // the timing that this member proposes when it leads
	known  bool         // false while wanted is only provisional
	logged *wire.Timing // the latest applied record
	skew   float64      // the share by which a simulated clock runs fast
}

// termTiming is a leader's part of that account.
type termTiming struct {
	wait  time.Duration // the time from the fence until all leases of earlier leaders have ended; zero: not known yet
	since time.Time     // when this leader last applied a record

	watched room.Timing // the latest result of WatchTiming
}

// NewTimings returns the account of a member that has applied no record.
func NewTimings(wanted room.Timing, known bool, skew float64) Timings {
	return Timings{wanted: wanted, known: known, skew: skew}
}

// TimingOf decodes a record.
func TimingOf(t *wire.Timing) room.Timing {
	return room.Timing{
		Heartbeat: time.Duration(t.GetHeartbeat()), Election: time.Duration(t.GetElection()),
		Lease: time.Duration(t.GetLease()), StartAfter: time.Duration(t.GetStartAfter()),
	}
}

func record(t room.Timing, wait time.Duration) *wire.Timing {
	return &wire.Timing{
		Heartbeat: int64(t.Heartbeat), Election: int64(t.Election), Lease: int64(t.Lease), StartAfter: int64(t.StartAfter), Wait: int64(wait),
	}
}

// Want sets the timing that this member proposes.
func (t *Timings) Want(wanted room.Timing) { t.wanted, t.known = wanted, true }

// Apply takes a committed and valid record.
func (t *Timings) Apply(logged *wire.Timing) { t.logged = logged }

// Logged returns the latest applied record, or nil if no leader has written one.
func (t *Timings) Logged() *wire.Timing { return t.logged }

func (t *Timings) current() room.Timing {
	if t.logged == nil {
		return t.wanted
	}
	return TimingOf(t.logged)
}

// Effective is the current timing, but a longer election time counts before it is logged: the logged one may be too short to
// elect the leader that would replace it. No lease depends on it.
func (t *Timings) Effective() room.Timing {
	timing := t.current()
	if t.known {
		timing.Election = max(timing.Election, t.wanted.Election)
	}
	return timing
}

// longestWait covers every lease that may run now; zero: not known. If the stored log has no timing, its
// leaders are assumed to have used the wanted one.
func (t *Timings) longestWait() time.Duration {
	wait := time.Duration(t.logged.GetWait())
	if t.known {
		wait = max(wait, t.wanted.StartAfter)
	}
	return wait
}

// LeaseOf returns the length of a grant on this member's simulated clock.
func (t *Timings) LeaseOf(b *wire.Heartbeat) time.Duration {
	return t.skewed(time.Duration(b.GetLease()))
}

// Local returns the effective timing on this member's simulated clock.
func (t *Timings) Local() room.Timing { return t.local(t.Effective()) }

func (t *Timings) local(e room.Timing) room.Timing {
	return room.Timing{Heartbeat: t.skewed(e.Heartbeat), Election: t.skewed(e.Election), Lease: t.skewed(e.Lease), StartAfter: t.skewed(e.StartAfter)}
}

func (t *Timings) skewed(d time.Duration) time.Duration { return d - time.Duration(float64(d)*t.skew) }

// NextTiming returns the record that this leader wants in the log, or nil if it knows no timing. Call it only after all entries of earlier
// leaders are applied: the first timing that it sees says how long their leases may run.
func (g *Grantor) NextTiming(now time.Time, t *Timings) *wire.Timing {
	wait, since := t.longestWait(), g.timing.since
	if g.timing.wait == 0 {
		g.timing.wait = t.skewed(wait)
	}
	switch {
	case !t.known:
		return t.logged
	case t.wanted == t.current() && !since.IsZero() && now.Sub(since) >= t.skewed(wait):
		return record(t.wanted, t.wanted.StartAfter)
	default:
		return record(t.wanted, wait)
	}
}

// TimingApplied records that this leader grants under its own latest record from now on.
func (g *Grantor) TimingApplied(now time.Time) { g.timing.since = now }

// WatchTiming returns the timing by which followers give up on this leader. Leases of the former length would end before a longer election time
// has passed. So the former timing stays until the new one is logged and the leader has renewed its lease, or until that lease has ended.
// Rounds are hurried meanwhile. If strain stretches HurriedPause beyond the former timeout, the change costs an election.
func (g *Grantor) WatchTiming(m room.Moment, t *Timings, own *Holder, awaitsRenewal bool) room.Timing {
	watched := &g.timing.watched
	isLonger := 0 < watched.Election && watched.Election < m.Election
	isRenewed := m.Timing == t.local(t.current()) && !awaitsRenewal
	if !isLonger || isRenewed || !own.Holds(m.Now) {
		*watched = m.Timing
	}
	return *watched
}

// Retimed hurries the renewal of all leases, which may be shorter than a new heartbeat.
func (g *Grantor) Retimed(now time.Time) {
	for _, h := range g.members {
		h.returned = now
	}
}
