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

// strain has the times until which the latest signs count.
type strain struct {
	late     time.Time // most members have answered late
	unleased time.Time // most members had no lease
}

// isLate reports whether a member's latest answer is a sign of strain. A member without a lease may have answered this leader only under
// strain, so its round trip is no excuse.
func (h *grantee) isLate(t room.Timing) bool {
	allowed := t.Heartbeat / 2
	if h.Leased {
		allowed += h.roundTrip
	}
	return h.lastTrip > allowed
}

// WatchStrain follows BeginRound in a large group. It reports whether the followers should wait longer for this leader, given whether the
// leader holds a lease itself.
func (g *Grantor) WatchStrain(m room.Moment, isLeased bool) (needsPatience bool) {
	if !g.enabled {
		return false
	}
	var heard, late, unleased int
	for _, h := range g.members {
		if h.thin || m.Now.Sub(h.At) >= m.Lease {
			continue
		}
		heard++
		if h.isLate(m.Timing) {
			late++
		}
		if !h.Leased {
			unleased++
		}
	}
	until := m.Now.Add(strainLeases * m.Lease)
	if 2*late > heard {
		g.strain.late = until
	}
	if 2*unleased > heard {
		g.strain.unleased = until
	}
	return !isLeased || (g.isStrained(m.Now) && m.Now.Before(g.strain.unleased))
}

func (g *Grantor) isStrained(now time.Time) bool { return now.Before(g.strain.late) }

// awaitsFresherGrant reports whether a grant is too old to begin a lease with in a large group. Under strain that lease would end before its
// renewal, and stop what has just started under it. On a link that allows no fresher grant, the wait ends after strainLeases.
func (h *Holder) awaitsFresherGrant(now time.Time, g grant) bool {
	if h.Holds(now) || now.Sub(g.stamp) <= g.length*3/10 {
		return false
	}
	h.choosyUntil = cmp.Or(h.choosyUntil, now.Add(strainLeases*g.length))
	return now.Before(h.choosyUntil)
}
