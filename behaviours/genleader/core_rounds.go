package genleader

import (
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/requests"
)

// rounds is what a leader keeps for its term.
type rounds struct {
	opened  bool // the behaviour has been told
	grantor *leases.Grantor
	reads   requests.Rounds
	backlog backlog
	governs candidacy

	tickAt         time.Time
	tickCredit     int       // see ticksDue
	regularAt      time.Time // when the next round for every learner is due
	timingProposed bool      // a record of the timing is on its way
	throttled      bool      // large batches wait for a member that is behind

	unapplied int            // broadcasts of this term that were proposed, and neither applied nor refused
	replies   []requests.Ask // plain replies that wait for those broadcasts

	handover *handover // under way

	fed     uint64 // what was applied here when the thin members were last fed
	feedDue bool   // a thin member has pulled, or is owed something, since
}

// ticksDue is how often Raft ticks with this heartbeat, so that its fixed number of ticks takes one election time.
func (r *rounds) ticksDue(electionTicks int, t Timing) int {
	r.tickCredit += electionTicks
	due := r.tickCredit / t.heartbeats()
	r.tickCredit %= t.heartbeats()
	return due
}

// A seat is the leader's account of one member of the electorate, in heartbeats.
type seat struct {
	probe    probe
	greeting greeting
	missed   int       // heartbeats since it answered last
	links    int       // see wire.Ack.Links
	steady   int       // heartbeats for which it has been ready
	applied  uint64    // how far it has applied the log
	advanced time.Time // when that last rose
	leaving  uint64    // the number under which it gives up its vote; zero: it does not

	leavingSince time.Time
	unwell       time.Time // when it was last seen not healthy

	raftHeartbeat bool // it was sent a heartbeat of Raft since the last tick
}

// candidacy is what a leader needs to govern the electorate.
type candidacy struct {
	seats      map[uint64]*seat
	heartbeats int
	before     uint64    // what this member had applied between a half and a whole election time ago
	lately     uint64    // what it had applied at most half an election time ago
	pending    time.Time // a change is on its way; after that it may be tried again
	// underway says that a change may be in the log and not applied.
	underway bool
	joiners  joiners

	appointed bool     // this member leads by command
	passed    []Member // who have handed over by rank, one after the other, until this member led
	failed    int      // hand-overs of this term that failed
	rollCall  rollCall
}

// ticked lets each learner be sent another heartbeat of Raft.
func (g *candidacy) ticked() {
	for _, s := range g.seats {
		s.raftHeartbeat = false
	}
}

// A handover is under way from this leader.
type handover struct {
	to    uint64
	by    time.Time // raft has given up by then
	asker From      // zero: nobody asked
}

func (g *candidacy) seatOf(id uint64) *seat {
	s := g.seats[id]
	if s == nil {
		s = &seat{}
		g.seats[id] = s
	}
	return s
}

// answeredHeartbeat notes an answer for the account of a seat.
func (g *candidacy) answeredHeartbeat(now time.Time, id, applied uint64) {
	s := g.seatOf(id)
	if applied > s.applied {
		s.advanced = now
	}
	s.missed, s.applied = 0, applied
}

// largeProbe is from how many bytes of entries on a message is not repeated at once.
const largeProbe = 64 << 10

// A probe is the latest large append to a member.
type probe struct {
	after uint64 // index
	at    time.Time
}

// repeatsProbe says whether a message repeats large entries that may still be on their way. While Raft probes a member, it
// sends them again for each answer to a heartbeat, and heartbeats overtake them.
func (g *candidacy) repeatsProbe(m *raftpb.Message, now time.Time, within time.Duration) bool {
	size := 0
	for _, e := range m.GetEntries() {
		size += len(e.GetData())
	}
	if size < largeProbe {
		return false
	}
	last := &g.seatOf(m.GetTo()).probe
	if last.after == m.GetIndex() && now.Sub(last.at) < within {
		return true
	}
	*last = probe{m.GetIndex(), now}
	return false
}

// repeatsHeartbeat says whether a message is a second heartbeat of Raft to a learner between two ticks. Raft sends one to every member for
// each round of linearizable reads, and counts only the answers of voters.
func (g *candidacy) repeatsHeartbeat(m *raftpb.Message, members *electorate) bool {
	if m.GetType() != raftpb.MsgHeartbeat || !members.isLearner(m.GetTo()) {
		return false
	}
	s := g.seatOf(m.GetTo())
	repeats := s.raftHeartbeat
	s.raftHeartbeat = true
	return repeats
}
