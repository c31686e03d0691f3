package leases

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// A large group is strained while most members answer much later than their links allow, as they do when they share full processors or a full
// network. More rounds would add to that load, so the leader of a strained group makes few.
//
// Once the leases of such a group have ended, an election saves none. It also adds to the load, and so causes the next election. So the
// followers of a group that recovers wait longer for their leader. Safety depends on none of this.

// strainLeases is for how many leases a sign of strain counts.
const strainLeases = 5

// slowShare is the part of a lease beyond which a round is slow for members without a lease. A new leader has no better measure: it knows
// their links only under the load of their start.
const slowShare = 8

// strain has the latest signs.
type strain struct {
	late     time.Time     // most members had answered late
	unleased time.Time     // most members had no lease
	trip     time.Duration // how long the late answers took on average
}

// WatchStrain follows BeginRound in a large group. It reports whether the followers should wait longer for this leader, given whether the
// leader holds a lease itself.
func (g *Grantor) WatchStrain(m room.Moment, isLeased bool) (needsPatience bool) {
	if !g.enabled {
		return false
	}
	var heard, late, unleased, waiting int
	var trips time.Duration
	for _, h := range g.members {
		if h.thin || m.Now.Sub(h.At) >= m.Lease {
			continue
		}
		heard++
		if h.lastTrip > h.roundTrip+m.Heartbeat/2 {
			late++
			trips += h.lastTrip
		}
		if !h.Leased {
			unleased++
		}
		if !h.Leased && h.lastTrip > m.Lease/slowShare {
			waiting++
		}
	}
	if 2*late > heard {
		g.strain.late, g.strain.trip = m.Now, trips/time.Duration(late)
	}
	if 2*unleased > heard {
		g.strain.unleased = m.Now
	}
	recovers := m.Now.Sub(g.strain.late) < m.Lease && m.Now.Sub(g.strain.unleased) < strainLeases*m.Lease
	return !isLeased || recovers || 2*waiting > heard
}

// StrainedAt returns when most members had answered late; zero: never in this term.
func (g *Grantor) StrainedAt() time.Time { return g.strain.late }

func (g *Grantor) isStrained(m room.Moment) bool {
	return m.Now.Sub(g.strain.late) < strainLeases*m.Lease
}

// StrainedTrip returns how long a round takes in a strained group, and zero in any other. Candidates must wait so long for their votes, or
// each would begin anew before its votes arrive.
func (g *Grantor) StrainedTrip(m room.Moment) time.Duration {
	if !g.isStrained(m) {
		return 0
	}
	return min(g.strain.trip, m.Election/2)
}

// awaitsFresherGrant reports whether a grant is too old to begin a lease with in a group that recovers. That lease would end before its
// renewal, and stop what has just started under it. On a link that allows no fresher grant, the wait ends after strainLeases.
func (h *Holder) awaitsFresherGrant(now time.Time, g grant) bool {
	if h.Holds(now) || now.Sub(g.stamp) <= g.length*3/10 {
		return false
	}
	h.takesAnyAt = cmp.Or(h.takesAnyAt, now.Add(strainLeases*g.length))
	return now.Before(h.takesAnyAt)
}
