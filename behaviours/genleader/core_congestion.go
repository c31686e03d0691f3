package genleader

import "time"

// In a large group a commit shows only that a few voters have an entry. If the leader went on at their pace, bulk could fill the network or
// the processors that the members share, until heartbeats came too late for the leases. So bulk waits while most members answer late. One
// slow member, or a minority, holds nothing back.

// congestedHeartbeats is for how many heartbeats one batch waits at most.
const congestedHeartbeats = 5

// yieldsToHeartbeats says whether the batch that waits is bulk, and most members answer heartbeats late.
func (c *core) yieldsToHeartbeats(w proposals) bool {
	members := len(c.members.names)
	bulk := members > largeGroup && w.bytes*members >= bulkBytes
	if !bulk || !c.leases || c.rounds == nil || c.now.Sub(w.since) >= congestedHeartbeats*c.timing.Heartbeat {
		return false
	}
	late := 0
	for _, h := range c.rounds.members {
		if !h.thin && c.now.Sub(h.at) < c.timing.Lease && c.answerAge(h) > h.roundTrip+c.timing.Heartbeat*3/2 {
			late++
		}
	}
	return 2*late > members
}

// answerAge is the time since the latest round began that a member has answered. Of rounds that are forgotten it takes the oldest one known.
func (c *core) answerAge(h *heard) time.Duration {
	sent := &c.rounds.pace.sent
	known := min(c.rounds.round-h.acked, uint64(len(sent))-1)
	return c.now.Sub(c.began) - sent[(c.rounds.round-known)%uint64(len(sent))]
}
