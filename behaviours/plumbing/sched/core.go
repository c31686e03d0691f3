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

	// longestDelay is what handlers may cause under any lease. A call to another application waits in the run queue about eight times.
	longestDelay = 300 * time.Millisecond

	// heavyDivisor gives the part of the delay from which a single lane counts as its cause.
	heavyDivisor = 8

	// maxHold is the longest time for which long handlers keep others from beginning.
	maxHold = 30 * time.Second
)

// A round is one pass of the probe through the run queue.
type round struct {
	delay time.Duration
	// handlers counts, for each lane, those that may compute.
	handlers   []int
	processors int
	lease      time.Duration
	// held is for how long handlers have been held back before this round ended.
	held time.Duration
}

// A verdict says which handlers may begin after a round.
type verdict struct {
	// open is for how long handlers may begin before the next probe starts. Zero holds all of them back for another round.
	open time.Duration
	// heavy are the indexes of the lanes that are held back for another round in any case.
	heavy []int
}

func (v verdict) holdsAny() bool { return v.open == 0 || len(v.heavy) > 0 }

// judge holds back the lanes that cause a delay which is near to what the lease or the other lanes bear. If many lanes share in it, all are held back.
func judge(r round) verdict {
	all := 0
	for _, n := range r.handlers {
		all += n
	}
	if open := r.allowance(all); open > 0 {
		return verdict{open: open}
	}
	var v verdict
	for lane, n := range r.handlers {
		if n > r.processors && r.delayBy(n) >= r.delay/heavyDivisor {
			v.heavy, all = append(v.heavy, lane), all-n
		}
	}
	v.open = r.allowance(all)
	return v
}

// delayBy returns the delay that a number of handlers cause if all of them compute.
func (r round) delayBy(handlers int) time.Duration {
	return 2 * slice * time.Duration(handlers) / time.Duration(r.processors)
}

// allowance returns for how long further handlers may begin beside a number of running ones.
func (r round) allowance(handlers int) time.Duration {
	limit := max(r.lease/holdDivisor, 2*calmBelow)
	ours := r.delayBy(handlers)
	if r.delay >= min(limit, longestDelay) && ours >= r.delay/2 && r.held < maxHold {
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
