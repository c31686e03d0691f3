package leases

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

const (
	keptRounds      = 64
	slowLinkRounds  = 4  // rounds for each heartbeat on a slow link
	leaseRounds     = 40 // rounds for each lease that are enough on any link
	hurriedRounds   = 10 // the least number of rounds for each heartbeat
	maxHurriedPause = 5 * time.Millisecond
)

// pace is a leader's account of how its rounds are answered. Safety depends on none of it.
type pace struct {
	sent       [keptRounds]time.Time // when the latest rounds began
	confirmed  uint64                // Confirmed, as of the latest round
	unanswered time.Duration         // the time since confirmed last rose
}

// RegularPause returns the time between two rounds that reach every member.
func (g *Grantor) RegularPause(m room.Moment, roundTrip time.Duration) time.Duration {
	if g.enabled && roundTrip > m.Heartbeat/2 && !g.isStrained(m) {
		// Otherwise an answer that just misses a round would age the leases by a whole heartbeat, twice.
		return slowLinkPause(m.Timing)
	}
	return m.Heartbeat
}

// slowLinkPause is shorter than a heartbeat only as far as that matters to the lease. Members that answer late may lack processor time.
func slowLinkPause(t room.Timing) time.Duration {
	return min(t.Heartbeat, max(t.Heartbeat/slowLinkRounds, t.Lease/leaseRounds))
}

// HurriedPause returns the time between two rounds while a member waits for a lease, which takes several rounds.
func (g *Grantor) HurriedPause(m room.Moment) time.Duration {
	if g.isStrained(m) {
		return m.Heartbeat / 2
	}
	if g.round-g.pace.confirmed >= keptRounds/2 { // further rounds would only wait behind those
		return slowLinkPause(m.Timing)
	}
	return min(m.Heartbeat/hurriedRounds, maxHurriedPause)
}

// Pace follows BeginRound. It returns for how long no majority has answered, and the round trip to the slowest voter, or zero. A round adds
// at most one heartbeat to the first, so a pause of the leader does not count. A leader that cannot open its term counts as unanswered.
func (g *Grantor) Pace(m room.Moment, v room.Voters, canOpen bool) (unanswered, roundTrip time.Duration) {
	p := &g.pace
	p.sent[g.round%keptRounds] = m.Now
	if confirmed := g.Confirmed(v); confirmed > p.confirmed && canOpen {
		p.confirmed, p.unanswered = confirmed, 0
	} else if g.round > 1 {
		p.unanswered += min(m.Now.Sub(p.sent[(g.round-1)%keptRounds]), m.Heartbeat)
	}
	for _, id := range v.Conf.GetVoters() {
		if h := g.members[v.Names[id]]; h != nil && m.Now.Sub(h.At) < m.Election {
			roundTrip = max(roundTrip, h.roundTrip)
		}
	}
	return p.unanswered, roundTrip
}

// measure takes the answer to a round as a sample of the round trip. The estimate falls at once and rises slowly, so that
// it follows the link and not the load. In a larger group it rises more slowly, because load is more likely there.
func (g *Grantor) measure(m room.Moment, h *grantee, round uint64, replicas int) {
	if round <= h.acked || round > g.round || g.round-round >= keptRounds {
		return
	}
	sample := m.Now.Sub(g.pace.sent[round%keptRounds])
	h.lastTrip = sample
	if h.acked == 0 || sample < h.roundTrip {
		h.roundTrip = sample
	} else {
		h.roundTrip += min(sample-h.roundTrip, m.Heartbeat) / time.Duration(max(8, 2*replicas))
	}
}

// Spoke records any packet of a member. It reports whether the member has been silent, and its lease is about to end.
func (g *Grantor) Spoke(m room.Moment, who room.Member) (hurry bool) {
	h := g.find(who)
	if h == nil || !g.enabled {
		return false
	}
	if silence := m.Now.Sub(h.At); silence <= m.Lease/3 || silence >= m.Lease {
		return false
	}
	h.returned = m.Now
	return true
}

// AwaitsLease reports whether the member of a name has no lease and may get one, or has just returned and got no grant for a new stamp yet.
func (g *Grantor) AwaitsLease(m room.Moment, name string) bool {
	h := g.members[name]
	if h == nil || !h.Leased {
		return !g.IsGathering()
	}
	return h.granted.Before(h.returned) && m.Now.Sub(h.returned) < m.Lease/3
}

// HasStamps reports whether stamps of the member of a name wait to be granted.
func (g *Grantor) HasStamps(name string) bool {
	h := g.members[name]
	return h != nil && len(h.stamps) > 0
}

// Excuse counts members as heard now, whose silence the leader has caused. It extends no lease.
func (g *Grantor) Excuse(now time.Time, isExcused func(Contact) bool) {
	for _, h := range g.members {
		if isExcused(h.Contact) {
			h.At = now
		}
	}
}

// CongestedHeartbeats is for how many heartbeats one batch waits at most.
const CongestedHeartbeats = 5

// DelaysBulk reports whether a batch that has waited since a time should wait on, because most of so many members answer late.
//
// In a large group a commit shows only that a few voters have an entry. If the leader went on at their pace, bulk could fill the network or
// the processors that the members share, until heartbeats came too late for the leases. A slow minority holds nothing back.
func (g *Grantor) DelaysBulk(m room.Moment, since time.Time, members int) bool {
	if !g.enabled || m.Now.Sub(since) >= CongestedHeartbeats*m.Heartbeat {
		return false
	}
	late := 0
	for _, h := range g.members {
		answered := g.round - min(g.round-h.acked, keptRounds-1) // or else the oldest round that is known
		isLate := m.Now.Sub(g.pace.sent[answered%keptRounds]) > h.roundTrip+m.Heartbeat*3/2
		if !h.thin && m.Now.Sub(h.At) < m.Lease && isLate {
			late++
		}
	}
	return 2*late > members
}
