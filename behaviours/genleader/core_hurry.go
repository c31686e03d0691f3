package genleader

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// A lease takes several quorum rounds, so while a member waits for one, the leader makes hurried rounds between the regular ones. Voters get
// every round, because their answers confirm it. A learner gets a hurried round only for a grant that it waits for, or while it has not
// answered this leader yet. So the cost of a hurry does not grow with the group, and a learner that is slow is sent less.

const (
	hurry        = 10                   // hurried rounds for each heartbeat, at least
	hurriedPause = 5 * time.Millisecond // at most
	greetings    = 5                    // heartbeats at doubling pauses to a learner that has not answered yet
)

func (t Timing) hurriedPause() time.Duration { return min(t.Heartbeat/hurry, hurriedPause) }

func (c *core) hurried() time.Time { return c.now.Add(c.timing.hurriedPause()) }

// A greeting is the account of the heartbeats that a learner is sent before its first answer.
type greeting struct {
	sent int
	next time.Time
}

func (g greeting) over() bool { return g.sent >= greetings }

func (g greeting) due(now time.Time) bool { return !g.over() && !now.Before(g.next) }

func (g *greeting) send(now time.Time, pause time.Duration) {
	if !g.over() {
		g.next = now.Add(pause << g.sent)
		g.sent++
	}
}

// hurryFor speeds the rounds up if a member speaks again whose lease is about to end.
func (c *core) hurryFor(who Member) {
	if c.rounds == nil || !c.leases {
		return
	}
	if h := c.rounds.members[who.Name]; h != nil && h.incarnation == who.Incarnation {
		if silence := c.now.Sub(h.at); silence > c.timing.Lease/3 && silence < c.timing.Lease {
			h.returned = c.now
			c.sooner(heartbeatAt, c.hurried())
		}
	}
}

// awaitsRenewal says whether a member has just returned, and has got no grant for a new stamp yet.
func (c *core) awaitsRenewal(h *heard) bool {
	return h.granted.Before(h.returned) && c.now.Sub(h.returned) < c.timing.Lease/3
}

// awaitsLease says whether a member that can be granted a lease has none, or is about to lose it.
func (c *core) awaitsLease(id uint64) bool {
	name := c.members.names[id]
	reached := id == c.id || c.peers.reaches(name, id)
	if !reached || c.withholds(c.members.memberOf(id)) || slices.Contains(c.stalls.told, name) {
		return false
	}
	h := c.rounds.members[name]
	return h == nil || !h.leased || c.awaitsRenewal(h)
}

// gainsByHurry says whether a hurried round can bring a member's lease nearer. A learner that has been granted all its stamps has to answer first.
func (c *core) gainsByHurry(id uint64) bool {
	if !c.awaitsLease(id) {
		return false
	}
	if !c.members.isLearner(id) {
		return true
	}
	if h := c.rounds.members[c.members.names[id]]; h != nil {
		return len(h.marks) > 0
	}
	return !c.seatOf(id).greeting.over()
}

// repeatsHeartbeat says whether a message is a second heartbeat of Raft to a learner between two ticks. Raft sends one to every member for
// each round of linearizable reads, and counts only the answers of voters.
func (c *core) repeatsHeartbeat(m *raftpb.Message) bool {
	if m.GetType() != raftpb.MsgHeartbeat || c.rounds == nil || !c.members.isLearner(m.GetTo()) {
		return false
	}
	s := c.seatOf(m.GetTo())
	repeats := s.raftHeartbeat
	s.raftHeartbeat = true
	return repeats
}
