package genleader

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/elections"
)

// doubtLeader notes what speaks against the leader, for when it is lost.
func (c *core) doubtLeader(why Loss) {
	if c.leader != 0 {
		c.shown.notices.doubt = doubt{c.leader, c.term, why}
	}
}

// leaderSpoke is the opposite of doubtLeader.
func (c *core) leaderSpoke(term uint64) {
	if c.voter.LeaderSpoke(c.moment(), term) {
		c.shown.notices.doubt = doubt{}
		c.shown.leaderHeard = c.now
	}
}

// suspectLeader acts on a closed connection: voters campaign in the order of their rank.
func (c *core) suspectLeader(why Loss) {
	c.doubtLeader(why)
	c.forget()
	c.voter.LeaderGone(c.now, c.field().Rank)
}

// forget stops protecting a silent leader: from now on this member may vote for another.
func (c *core) forget() {
	if c.node != nil && c.rounds == nil {
		_ = c.node.ForgetLeader()
		c.offerStamp()
		c.turn.touch()
	}
}

// campaign asks for votes, if this member could lead.
func (c *core) campaign() {
	if c.node == nil || c.rounds != nil || c.phase == Departed {
		return
	}
	if c.number.newer != (Member{}) || c.restoreWait() != "" || c.stalls.own() { // the others may not take this member up, or are not there yet, or it could not lead
		c.voter.CampaignAt(c.now.Add(c.timing.Election))
		return
	}
	status := c.node.BasicStatus()
	if status.Lead == 0 {
		c.takeBackVote()
	}
	if c.voter.Campaign(c.moment(), status, !c.durable || c.store.promised >= status.GetTerm()) && !c.members.isLearner(c.id) {
		_ = c.node.Campaign()
		c.turn.touch()
	}
}

// contest compares this member with the sender of a pre-vote.
func (c *core) contest(m *raftpb.Message) {
	c.voter.Contest(c.moment(), c.node.BasicStatus(), elections.Rival{
		PreVote:  m,
		Behind:   logTail{c.end().term, c.store.logEnd}.compare(logTail{m.GetLogTerm(), m.GetIndex()}),
		LosesTie: c.members.winsTie(c.id, m.GetFrom()),
	})
}

// tendElection acts on the voter's deadlines. It answers the pre-votes that Raft has ignored, once this member has lost the leader too.
func (c *core) tendElection() {
	if c.voter.LeaderIsSilent(c.now) {
		c.doubtLeader(Silence)
		c.forget()
	}
	if c.voter.CampaignIsDue(c.now) {
		c.campaign()
	}
	if !c.voter.HasEarly() || c.node.BasicStatus().Lead != 0 {
		return
	}
	for _, m := range c.voter.TakeEarly() {
		c.contest(m)
		_ = c.node.Step(m)
	}
	c.turn.touch()
}

// A vote that was given up can be taken back without a leader. A voter that has become a learner still runs and has the log until
// it leaves. If the leader dies in that moment, an even number of voters lacks a majority that they would have with it: of
// three, one gives up its vote, one dies, and one of two is left.
//
// So whoever finds no leader counts that learner as a voter again, while nothing but the log says otherwise: it acts as if it had
// not applied the latest change yet. That is safe. A majority of an even electorate and one of the same electorate with one member
// more always have a member in common, so no two leaders of a term can be elected, nor can one be elected that lacks what
// another has committed. It holds for the latest change only: if the log has a later one, committed or not, the vote stays given up.
//
// Who is elected that way commits the change back before it changes anything else. Who follows a leader goes by the log.

// takebackTries is from which attempt on to be elected the vote counts: first the voters are asked as they are.
const takebackTries = 2

// takeBackVote has the vote count that was given up last, if that can help this member to be elected, or another by its vote.
func (c *core) takeBackVote() {
	t := &c.members.takeback
	t.tries++
	switch {
	case t.id == 0:
	case !c.stillRuns(t.id):
		c.goByLog()
	case t.tries < takebackTries || t.counts || c.turn.dirty || len(c.members.conf.GetVoters())%2 != 0 || c.changesLater():
	default:
		c.members.conf = c.node.ApplyConfChange(newChange(enters(t.id)))
		t.counts, c.shown.stale = true, true
		if t.id == c.id {
			c.giveUp.done = false
		}
	}
}

// stillRuns says whether a member of the electorate can be asked for its vote.
func (c *core) stillRuns(id uint64) bool {
	return id == c.id || c.peers.reaches(c.members.names[id], id) && !c.peers.left[c.members.memberOf(id)]
}

// goByLog leaves a vote given up: there is a leader, or another change.
func (c *core) goByLog() {
	if t := &c.members.takeback; t.counts {
		c.members.conf = c.node.ApplyConfChange(newChange(learns(t.id)))
		t.counts, c.shown.stale = false, true
	}
}

// changesLater says whether the log may have a change that is not applied here, other than the one back.
func (c *core) changesLater() bool {
	return c.mayHoldChange(func(cc *raftpb.ConfChangeV2) bool { return !c.members.isChangeBack(cc) })
}

// mayHoldChange says whether the log may have an unapplied change of the electorate for which match is true.
func (c *core) mayHoldChange(match func(*raftpb.ConfChangeV2) bool) bool {
	last, err := c.log.LastIndex()
	if err != nil || last != c.store.logEnd {
		return true // it is not known yet what is being stored
	}
	if last == c.state.applied {
		return false
	}
	entries, err := c.log.Entries(c.state.applied+1, last+1, 1<<62)
	return err != nil || slices.ContainsFunc(entries, func(e *raftpb.Entry) bool {
		if e.GetType() == raftpb.EntryNormal {
			return false
		}
		cc := &raftpb.ConfChangeV2{}
		return e.GetType() != raftpb.EntryConfChangeV2 || proto.Unmarshal(e.GetData(), cc) != nil || match(cc)
	})
}
