package genleader

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// A lease takes several quorum rounds, so while a member waits for one, the leader makes hurried rounds between the regular ones. Voters get
// every round, because their answers confirm it. A learner gets a hurried round only for a grant that it waits for, or while it has not
// answered this leader yet. So the cost of a hurry does not grow with the group, and a learner that is slow is sent less.

// greetings is how many heartbeats, at doubling pauses, a learner gets that has not answered yet.
const greetings = 5

// hurry begins the next round soon.
func (c *core) hurry() { c.sooner(heartbeatAt, c.now.Add(c.rounds.grantor.HurriedPause(c.moment()))) }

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

// awaitsLease says whether a member that can be granted a lease has none, or is about to lose it.
func (c *core) awaitsLease(id uint64) bool {
	name := c.members.names[id]
	reached := id == c.id || c.peers.reaches(name, id)
	if !reached || c.rounds.grantor.Withholds(room.Member(c.members.memberOf(id))) || slices.Contains(c.stalls.told, name) {
		return false
	}
	return c.rounds.grantor.AwaitsLease(c.moment(), name)
}

// gainsByHurry says whether a hurried round can bring a member's lease nearer. A learner that has been granted all its stamps has to answer first.
func (c *core) gainsByHurry(id uint64) bool {
	if !c.awaitsLease(id) {
		return false
	}
	if !c.members.isLearner(id) {
		return true
	}
	if name := c.members.names[id]; c.rounds.grantor.Named(name).Known() {
		return c.rounds.grantor.HasStamps(name)
	}
	return !c.rounds.governs.seatOf(id).greeting.over()
}
