package sched

import "time"

const (
	// slice is how long Go's scheduler lets a goroutine compute while others wait. It may notice the end a whole slice late.
	slice = 10 * time.Millisecond
	// calmBelow is the delay of a process in which no processor has more than one busy goroutine.
	calmBelow = 2 * slice

	// A renewal waits in the run queue about six times, so a delay of a sixth of the lease ends it. These divide the lease.
	holdDivisor = 16
	riskDivisor = 8

	// maxHold is the longest time for which long handlers keep all others from beginning.
	maxHold = 30 * time.Second
)

// A round is one pass of the probe through the run queue.
type round struct {
	delay time.Duration
	// handlers counts those that have begun since the process was last calm, and have not ended. They may compute or wait.
	handlers   int
	processors int
	lease      time.Duration
	// held is for how long no handler could begin before this round ended.
	held time.Duration
}

// allowance returns for how long handlers may begin before the next probe starts. Zero holds them back for another round.
func allowance(r round) time.Duration {
	limit := max(r.lease/holdDivisor, 2*calmBelow)
	ours := 2 * slice * time.Duration(r.handlers) / time.Duration(r.processors)
	if r.delay >= limit && ours >= r.delay/2 && r.held < maxHold {
		return 0
	}
	foreign := max(0, r.delay-ours-slice)
	return min(slice+foreign/2, limit)
}

// A Strain is a delay that has lasted for several rounds. A single long round may be a pause of the whole process.
type Strain struct {
	Delay time.Duration
	// Since and Until are the first and the latest time at which the delay put the lease at risk.
	Since, Until time.Time
}

// strainLasts is how long a Strain is remembered, so that it is still seen after the load has gone.
const strainLasts = time.Hour

// SafeLease returns the shortest lease that the delay does not put at risk.
func (s Strain) SafeLease() time.Duration { return s.Delay * riskDivisor }

// counts reports whether a strain is recent, and too much for a lease.
func (s Strain) counts(lease time.Duration, now time.Time) bool {
	return lease > 0 && s.SafeLease() > lease && now.Sub(s.Until) < strainLasts
}

// with adds a lasting delay to a strain.
func (s Strain) with(delay, lease time.Duration, now time.Time) Strain {
	next := Strain{Delay: delay, Since: now, Until: now}
	switch {
	case !next.counts(lease, now):
		return s
	case s.counts(lease, now):
		return Strain{Delay: max(delay, s.Delay), Since: s.Since, Until: now}
	}
	return next
}
