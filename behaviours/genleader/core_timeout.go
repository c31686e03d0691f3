package genleader

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Leases outlast a leader only if its successor is elected in time. So each heartbeat tells the followers when to give up
// on the leader: earlier on slow links, where an election takes longer, and counted from the last answer of a majority, so
// that a leader which sends but does not receive is replaced as soon as a silent one. Safety depends on none of this.

// pace is a leader's account of how its rounds are answered.
type pace struct {
	sent       [64]time.Duration // when the latest rounds began, as stamps
	confirmed  uint64            // as of the latest round
	unanswered time.Duration     // since confirmed last rose
}

// leaderWatch is what the latest heartbeat said about when to give up on its sender.
type leaderWatch struct {
	leader, term uint64
	at           time.Time
	timeout      time.Duration // zero from a leader of an older version
	roundTrip    time.Duration
	unanswered   time.Duration
	giveUpAt     time.Time // while no majority answers the leader
}

// measure takes the answer to a round as a sample of the round trip. The estimate falls at once and rises slowly, so that
// it follows the link and not the load.
func (c *core) measure(h *heard, round uint64) {
	r := c.rounds
	if round <= h.acked || round > r.round || r.round-round >= uint64(len(r.pace.sent)) {
		return
	}
	sample := c.now.Sub(c.began) - r.pace.sent[round%uint64(len(r.pace.sent))]
	if h.acked == 0 || sample < h.roundTrip {
		h.roundTrip = sample
	} else {
		h.roundTrip += min(sample-h.roundTrip, c.timing.Heartbeat) / 8
	}
}

// paceRound notes that a round begins, and sets what its heartbeats say about the leader. A round adds at most one heartbeat
// to the time without an answer, so a pause of the leader does not count.
func (c *core) paceRound() {
	r, p := c.rounds, &c.rounds.pace
	gap := c.now.Sub(c.began) - p.sent[(r.round-1)%uint64(len(p.sent))]
	p.sent[r.round%uint64(len(p.sent))] = c.now.Sub(c.began)
	unstored := c.durable && c.store.promised < c.term // such a leader cannot open its term
	if confirmed := c.confirmed(); confirmed > p.confirmed && !unstored {
		p.confirmed, p.unanswered = confirmed, 0
	} else if r.round > 1 {
		p.unanswered += min(gap, c.timing.Heartbeat)
	}
	var slowest time.Duration
	for _, id := range c.members.conf.GetVoters() {
		if h := r.members[c.members.names[id]]; h != nil && c.now.Sub(h.at) < c.timing.Election {
			slowest = max(slowest, h.roundTrip)
		}
	}
	if slowest > 0 {
		c.watch.roundTrip = slowest
	}
	c.watch.unanswered, c.watch.timeout = p.unanswered, c.timing.Election
	if c.leases {
		c.watch.timeout = c.timing.leaderTimeout(c.watch.roundTrip)
	}
}

// leaderTimeout is the election time, shortened as far as needed to renew the leases after it. A lease is two heartbeats
// old when it arrives; pre-vote, vote, first commit and grant take under four round trips; a fifth is left for disks and
// for applications that stop early.
func (t Timing) leaderTimeout(roundTrip time.Duration) time.Duration {
	room := t.Lease - t.Lease/5 - 2*t.Heartbeat - 4*roundTrip
	least := max(t.Election-3*roundTrip, t.Election*3/5, 3*t.Heartbeat, 2*roundTrip)
	return min(t.Election, max(room, least))
}

func (w *leaderWatch) tell(b *wire.Heartbeat) {
	b.Timeout, b.Unanswered, b.RoundTrip = int64(w.timeout), int64(w.unanswered), int64(w.roundTrip)
}

func (w *leaderWatch) heard(leader uint64, b *wire.Heartbeat, now time.Time) {
	*w = leaderWatch{
		leader: leader, term: b.GetTerm(), at: now,
		timeout: time.Duration(b.GetTimeout()), roundTrip: time.Duration(max(0, b.GetRoundTrip())), unanswered: time.Duration(b.GetUnanswered()),
	}
	if w.unanswered > 0 {
		w.giveUpAt = now.Add(w.timeout - w.unanswered)
	}
}

// gaveUp says whether the leader of a term has been unanswered for too long. Raft then hears no more of it, but its
// heartbeats are still acknowledged, so it is followed again if it recovers before another is elected.
func (w *leaderWatch) gaveUp(term uint64, now time.Time) bool {
	return w.term == term && !w.giveUpAt.IsZero() && !now.Before(w.giveUpAt)
}

// A stampOffer is a stamp that a member without a leader has sent to this one.
type stampOffer struct {
	incarnation uint64
	mark
}

// offerStamp sends a stamp to everybody who may lead next. It arrives before the winner's first round, so that round
// confirms it, and the lease is renewed one round trip earlier.
func (c *core) offerStamp() {
	if !c.now.Before(c.held.granted) {
		return
	}
	for _, id := range c.members.voterIDs() {
		c.post(c.members.names[id], &wire.Packet{What: &wire.Packet_Stamp{Stamp: int64(c.now.Sub(c.began))}})
	}
}

func (c *core) stampOffered(from Member, stamp int64) {
	if c.rounds != nil || (!c.members.isMember(from) && !c.isThinMember(from)) {
		return // a round that has begun before cannot confirm it
	}
	if c.ballot.stamps == nil {
		c.ballot.stamps = map[string]stampOffer{}
	}
	c.ballot.stamps[from.Name] = stampOffer{from.Incarnation, mark{stamp: stamp, at: c.now}}
}
