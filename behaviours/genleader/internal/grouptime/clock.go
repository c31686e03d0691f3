// Package grouptime keeps the time of a group, with which its leader stamps entries and judges timers.
//
//  1. The time advances with the leader's monotonic clock. Each frame carries it to the other replicas, so the next leader goes on from there.
//     A frame may be late, so within a term it sets a replica's time back no further than rule 4 can explain.
//  2. Wall clocks count only as far as a majority of the voters has reached a time, or has not passed it.
//  3. If no replica has the time, as after a restart of all, it starts at what that majority has reached, and never before the latest stamp.
//  4. The leader steers the time towards the majority's, by at most a hundredth of the elapsed time.
//  5. The time jumps only forward, while no timer is set, and after it has been behind for stepAfter.
package grouptime

import (
	"slices"
	"sync"
	"time"
)

const (
	// slewShare divides an elapsed time to give the most by which a group's time is corrected meanwhile.
	slewShare = 100

	steerEvery  = 100 * time.Millisecond
	longestSlew = time.Second // one look at the clocks does not stand for a longer time
	stepAfter   = 30 * time.Second
	tolerance   = time.Second     // wall clocks that differ by less agree, since frames take time
	sampleLife  = 5 * time.Second // an older sample may be of a clock that was corrected since
)

// AtLeast returns the least time that elapses while a group with a timer advances its time by d.
func AtLeast(d time.Duration) time.Duration { return d - d/slewShare - longestSlew/slewShare }

// A Clock is one replica's copy of the group's time. It is safe for any goroutine. Each argument named now is read only for its monotonic part.
type Clock struct {
	mu    sync.Mutex
	value time.Time // the group's time at setAt; zero: this replica does not know it
	setAt time.Time
	term  uint64 // the term of the latest leader that was heard

	samples     map[string]sample // the wall clocks of other replicas, by name
	steeredAt   time.Time
	behindSince time.Time // zero: the time is not known to be behind the majority's
}

type sample struct{ wall, heardAt time.Time }

// A Reading is what a frame says of its sender's clocks, in Unix nanoseconds. Both fields are zero if the frame says nothing.
type Reading struct {
	Wall  int64
	Group int64 // zero: the sender does not know the group's time
}

// A Poll names the wall clocks that count.
type Poll struct {
	Wall   time.Time // this replica's wall clock
	Others []string  // the other voters
}

// Time returns the group's time, or zero if this replica does not know it.
func (c *Clock) Time(now time.Time) time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at(now)
}

func (c *Clock) at(now time.Time) time.Time {
	if c.value.IsZero() {
		return c.value
	}
	return c.value.Add(now.Sub(c.setAt))
}

func (c *Clock) set(value, now time.Time) { c.value, c.setAt = value.Round(0), now }

// Hear takes the reading of another replica. If that replica leads, leadsIn is its term, and otherwise zero.
func (c *Clock) Hear(now time.Time, from string, leadsIn uint64, r Reading) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.samples == nil {
		c.samples = map[string]sample{}
	}
	heard := sample{heardAt: now}
	if r.Wall != 0 {
		heard.wall = time.Unix(0, r.Wall)
	}
	c.samples[from] = heard
	value, isLeader := time.Unix(0, r.Group), leadsIn != 0
	switch {
	case r.Wall == 0 && isLeader: // that leader stamps with its wall clock
		c.set(time.Time{}, now)
	case r.Group != 0 && isLeader:
		// Twice the leader's slew leaves room for clocks of different rates.
		if earliest := c.at(now).Add(-2 * now.Sub(c.setAt) / slewShare); leadsIn == c.term && value.Before(earliest) {
			value = earliest
		}
		c.term = leadsIn
		c.set(value, now)
	case r.Group != 0 && c.value.IsZero():
		c.set(value, now)
	}
}

// Lead makes sure that a new leader has a time, which is not before the latest stamp in the log.
func (c *Clock) Lead(now time.Time, p Poll, latest time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	value := c.at(now)
	if value.IsZero() {
		value, _, _ = c.majority(now, p)
	}
	if value.Before(latest) {
		value = latest
	}
	c.set(value, now)
	c.steeredAt, c.behindSince = now, time.Time{}
}

// WantsSteering reports whether it is time for a leader to call Steer.
func (c *Clock) WantsSteering(now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return now.Sub(c.steeredAt) >= steerEvery
}

// Steer corrects a leader's time. With mayJump, no timer is set or about to be.
func (c *Clock) Steer(now time.Time, p Poll, mayJump bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	reached, notPassed, isKnown := c.majority(now, p)
	if !isKnown {
		return
	}
	value := c.at(now)
	most := min(now.Sub(c.steeredAt), longestSlew) / slewShare
	c.steeredAt = now
	lag := reached.Sub(value)
	switch {
	case lag < tolerance:
		c.behindSince = time.Time{}
	case c.behindSince.IsZero():
		c.behindSince = now
	case mayJump && now.Sub(c.behindSince) >= stepAfter:
		most = lag
	}
	if lag > 0 {
		c.set(value.Add(min(lag, most)), now)
	} else if lead := value.Sub(notPassed); lead > 0 {
		c.set(value.Add(-min(lead, most)), now)
	}
}

// majority returns the latest time that most voters have reached, and the earliest that most have not passed. If too few were heard, it
// returns this replica's wall clock.
func (c *Clock) majority(now time.Time, p Poll) (reached, notPassed time.Time, isKnown bool) {
	own := p.Wall.Round(0)
	walls := []time.Time{own}
	for _, name := range p.Others {
		s, has := c.samples[name]
		age := now.Sub(s.heardAt)
		switch wall := s.wall.Add(age); {
		case !has || age > sampleLife:
		case s.wall.IsZero() || wall.Sub(own).Abs() < tolerance:
			walls = append(walls, own)
		default:
			walls = append(walls, wall)
		}
	}
	quorum := (len(p.Others)+1)/2 + 1
	if len(walls) < quorum {
		return own, own, false
	}
	slices.SortFunc(walls, time.Time.Compare)
	return walls[len(walls)-quorum], walls[quorum-1], true
}
