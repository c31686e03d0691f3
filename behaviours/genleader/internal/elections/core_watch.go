package elections

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Leases outlast a leader only if its successor is elected in time. So each heartbeat tells the followers when to give up
// on the leader: earlier on slow links, where an election takes longer, and counted from the last answer of a majority, so
// that a leader which sends but does not receive is replaced as soon as a silent one.

// A Watch is what the latest heartbeat said about when to give up on its sender.
type Watch struct {
	leader, term uint64
	at           time.Time
	timeout      time.Duration
	roundTrip    time.Duration
	unanswered   time.Duration
	giveUpAt     time.Time // while no majority answers the leader
}

// slowestLink is the longest round trip that is put down to a network. A longer one shows voters that wait for a processor. Their heartbeats
// come in bursts, so a shorter timeout would only make them give up on a leader that works.
const slowestLink = 500 * time.Millisecond

// leaderTimeout is the election time, shortened as far as needed to renew the leases after it. A lease is two heartbeats
// old when it arrives; pre-vote, vote, first commit and grant take under four round trips; a fifth is left for disks and
// for applications that stop early.
func leaderTimeout(t room.Timing, roundTrip time.Duration) time.Duration {
	spare := t.Lease - t.Lease/5 - 2*t.Heartbeat - 4*min(roundTrip, slowestLink)
	least := max(t.Election-3*roundTrip, t.Election*3/5, 3*t.Heartbeat, 2*roundTrip)
	return min(t.Election, max(spare, least))
}

// Tell fills in a heartbeat of this member.
func (w *Watch) Tell(b *wire.Heartbeat) {
	b.Timeout, b.Unanswered, b.RoundTrip = int64(w.timeout), int64(w.unanswered), int64(w.roundTrip)
}

// Heard takes a leader's heartbeat.
func (w *Watch) Heard(leader uint64, b *wire.Heartbeat, now time.Time) {
	*w = Watch{
		leader: leader, term: b.GetTerm(), at: now,
		timeout: time.Duration(b.GetTimeout()), roundTrip: time.Duration(max(0, b.GetRoundTrip())), unanswered: time.Duration(b.GetUnanswered()),
	}
	if w.unanswered > 0 {
		w.giveUpAt = now.Add(w.timeout - w.unanswered)
	}
}

// GaveUp says whether the leader of a term has been unanswered for too long. Raft then hears no more of it, but its
// heartbeats are still acknowledged, so it is followed again if it recovers before another is elected.
func (w *Watch) GaveUp(term uint64, now time.Time) bool {
	return w.term == term && !w.giveUpAt.IsZero() && !now.Before(w.giveUpAt)
}

// Paced sets what this member's own heartbeats say. A round trip of zero is unknown.
func (w *Watch) Paced(t room.Timing, leased bool, unanswered, roundTrip time.Duration) {
	w.roundTrip = cmp.Or(roundTrip, w.roundTrip)
	w.unanswered, w.timeout = unanswered, t.Election
	if leased {
		w.timeout = leaderTimeout(t, w.roundTrip)
	}
}

// patientElections is how many election times the followers of a group that recovers wait for their leader.
const patientElections = 4

// AskForPatience follows Paced on the leader of a group that an election would harm.
func (w *Watch) AskForPatience(t room.Timing) { w.timeout = patientElections * t.Election }

// IsPatient reports whether the latest heartbeat has asked for patience.
func (w *Watch) IsPatient(t room.Timing) bool { return w.timeout >= patientElections*t.Election }

// Leader returns the sender of the latest heartbeat.
func (w *Watch) Leader() uint64 { return w.leader }

// Term returns the term of the latest heartbeat.
func (w *Watch) Term() uint64 { return w.term }

// RoundTrip returns the round trip between the leader and its slowest voter.
func (w *Watch) RoundTrip() time.Duration { return w.roundTrip }
