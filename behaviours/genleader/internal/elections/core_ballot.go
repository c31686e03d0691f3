package elections

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// ballot is the account of the election that is under way.
type ballot struct {
	early     []*raftpb.Message // pre-votes that came while this member still had a leader, one for each sender
	yielded   []uint64          // the candidates that this member has yielded to; once each, because a sender may be unable to receive
	withdrawn bool              // answers to this member's own pre-vote are dropped
	votesBy   time.Time         // on a candidate: until when votes may be on their way
}

// denials are the votes that this member asked for in one term and did not get.
type denials struct {
	term uint64
	by   []uint64
	lost bool // too few are left for a majority
}

// Admits reports whether Raft is to see a message.
func (v *Voter) Admits(m room.Moment, message *raftpb.Message) bool {
	switch message.GetType() {
	case raftpb.MsgApp, raftpb.MsgHeartbeat:
		// A leader of an earlier term must learn of this one, or this member would never have a leader again.
		return message.GetTerm() < m.Term || !v.Watch.GaveUp(message.GetTerm(), m.Now)
	case raftpb.MsgPreVoteResp:
		return message.GetReject() || !v.ballot.withdrawn
	default:
		return true
	}
}

// A Rival is another member that asks for a pre-vote.
type Rival struct {
	PreVote *raftpb.Message
	// Behind is positive if the rival's log is shorter than this member's, and negative if it is longer.
	Behind int
	// LosesTie orders two voters with equal logs, alike on both.
	LosesTie bool
}

// Contest decides whether this member or a rival goes on. Voters lose their leader at about the same time, and on slow links no random
// delay that fits into a lease keeps their campaigns apart. So of two that ask, the one with the shorter log withdraws.
func (v *Voter) Contest(m room.Moment, status raft.BasicStatus, r Rival) {
	b, rival := &v.ballot, r.PreVote.GetFrom()
	if r.PreVote.GetTerm() <= status.GetTerm() || status.RaftState == raft.StateLeader || status.RaftState == raft.StateCandidate {
		return
	}
	if status.Lead != 0 {
		b.early = append(slices.DeleteFunc(b.early, func(e *raftpb.Message) bool { return e.GetFrom() == rival }), r.PreVote)
		return
	}
	asking := status.RaftState == raft.StatePreCandidate
	switch {
	case r.Behind > 0:
		if !asking && !b.withdrawn && !v.Trusts() {
			v.campaignAt = room.Earlier(v.campaignAt, m.Now)
		}
	case r.Behind == 0 && asking && r.LosesTie:
	case rival != v.Watch.leader && !slices.Contains(b.yielded, rival):
		v.YieldNoMoreTo(rival)
		b.withdrawn = true
		v.campaignAt = room.Later(v.campaignAt, m.Now.Add(v.campaignPause(m)))
	}
}

// YieldNoMoreTo keeps this member from withdrawing for rivals until it has a leader again.
func (v *Voter) YieldNoMoreTo(rivals ...uint64) {
	v.ballot.yielded = append(v.ballot.yielded, rivals...)
}

// HasEarly reports whether pre-votes came while this member still had a leader. Raft has ignored them.
func (v *Voter) HasEarly() bool { return len(v.ballot.early) > 0 }

// TakeEarly returns those pre-votes, once.
func (v *Voter) TakeEarly() (early []*raftpb.Message) {
	early, v.ballot.early = v.ballot.early, nil
	return early
}

// BecameCandidate records that the member has asked for votes.
func (v *Voter) BecameCandidate(m room.Moment) {
	v.ballot.votesBy = m.Now.Add(v.Watch.roundTrip + m.Election/5)
}

// A Field is the voters as one member sees them.
type Field struct {
	Voters    int
	Reachable []uint64 // the voters that can answer, with the member itself
	Rank      int      // how many of those come before the member
}

// Denied records a vote that this candidate did not get. Once those who can be reached cannot elect it any more, several have stood at
// one moment. It does not wait for the answer of the dead then: all stand again, in the order of their rank.
func (v *Voter) Denied(now time.Time, term, by uint64, f Field) {
	if v.eager == 0 {
		return
	}
	d := &v.denied
	if d.term != term {
		*d = denials{term: term}
	}
	if d.lost || slices.Contains(d.by, by) {
		return
	}
	d.by = append(d.by, by)
	left := slices.DeleteFunc(slices.Clone(f.Reachable), func(id uint64) bool { return slices.Contains(d.by, id) })
	d.lost = len(left) <= f.Voters/2
	if d.lost {
		pause := time.Duration(f.Rank)*rankPause + v.Dice.draw(now, eagerRetry) // two may believe that they are first
		v.campaignAt = room.Earlier(v.campaignAt, now.Add(pause))
	}
}
