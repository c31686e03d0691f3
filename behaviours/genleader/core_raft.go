package genleader

import (
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/memlog"
	"github.com/gendac/gendac/behaviours/genleader/internal/snapshots"
)

// stepRaft takes a raft message of a peer. Messages for an earlier incarnation of this name are not ours.
func (c *core) stepRaft(from Member, data []byte) {
	m := &raftpb.Message{}
	if proto.Unmarshal(data, m) != nil {
		return
	}
	if c.hasLost(from, m) {
		c.failStorage(errOldCopy("the leader", m.GetCommit(), c.store.logEnd))
		return
	}
	if !c.plausible(from, m) {
		return
	}
	c.present(from, m.GetFrom())
	if m.GetType() == raftpb.MsgSnap {
		return // a snapshot comes as a stream
	}
	leads := m.GetType() == raftpb.MsgApp || m.GetType() == raftpb.MsgHeartbeat
	if c.node == nil {
		if !leads {
			return
		}
		c.begin(memlog.New(c.imageNow), 0)
	}
	differs := m.GetType() == raftpb.MsgApp && m.GetTerm() >= c.node.BasicStatus().GetTerm() && contradicts(m, c.log, c.state.applied)
	if differs || (leads && isSecondLeader(from, m.GetTerm(), c.state.sync)) {
		c.store.forked, c.shown.stale = sayForked(from.Name), true
		return
	}
	if !c.voter.Admits(c.moment(), m) || (leads && c.peers.knownEnd(from) != nil) {
		return
	}
	if m.GetType() == raftpb.MsgPreVote {
		c.contest(m)
	}
	// A former leader that asks for votes is not heard as a leader, or nobody would ever give up on it.
	_ = c.node.Step(m) // an error says that the message means nothing here, which is a lost message
	if needsCommitHint(m, c.votes) {
		takeCommitHint(m, c.log, c.node)
	}
	status := c.node.BasicStatus()
	c.doubtTransfer(m, status)
	isDenial := m.GetType() == raftpb.MsgVoteResp && m.GetReject() && m.GetTerm() == status.GetTerm()
	if status.RaftState == raft.StateCandidate && isDenial {
		c.voter.Denied(c.now, m.GetTerm(), m.GetFrom(), c.field())
	}
	if status.RaftState == raft.StateCandidate && status.GetTerm() > c.term {
		c.voter.BecameCandidate(c.moment())
	}
	if leads && status.Lead == m.GetFrom() {
		c.leaderSpoke(status.GetTerm())
		c.lease.Supports(status.GetTerm(), c.now) // the answer to an append supports this leader, as that to a heartbeat does
	} else if status.GetTerm() > c.term && status.RaftState == raft.StateFollower {
		c.voter.Restart(c.moment())
	}
	c.turn.touch()
}

// drive lets raft do what it has ready: store, send, apply.
func (c *core) drive() {
	c.turn.dirty, c.turn.applied = false, 0
	if c.node == nil {
		return
	}
	for _, r := range c.turn.reports {
		c.node.ReportSnapshot(r.To, r.Status)
	}
	c.turn.reports = nil
	c.beginReads()
	if c.calls.Len() == 0 { // nobody here is about to come again
		c.submit()
	}
	c.takeReady()
	c.admitNext()
	c.startStreams()
	if c.turn.served && !c.turn.holding {
		c.turn.served, c.turn.holding = false, true
		return
	}
	c.turn.served, c.turn.holding = false, false
	for c.submit() {
		c.takeReady()
	}
	c.carryOut(c.receiver.Overtaken()...)
	c.trimLog()
	c.maybeKeep()
	if holdingsNeedWrite(&c.store, c.peers.holdings, c.now, c.timing.Election/2) { // before the group hibernates
		c.saveVote()
	}
}

// applySlice is how many bytes of entries end a turn, so that heartbeats and grants get theirs during a long backlog.
const applySlice = 128 << 10

// takeReady does what raft has ready until it has no more, or the turn has applied its share.
func (c *core) takeReady() {
	for c.node.HasReady() {
		if c.turn.applied >= applySlice {
			c.turn.touch()
			return
		}
		rd := c.node.Ready()
		for _, m := range rd.Messages {
			switch m.GetTo() {
			case raft.LocalAppendThread:
				c.save(m)
			case raft.LocalApplyThread:
				c.applyAll(m)
			default:
				c.sendRaft(m)
			}
		}
		for _, state := range rd.ReadStates {
			c.confirmReads(state)
		}
		c.observeRole()
	}
}

// applyAll applies committed entries, all of which are stored here.
func (c *core) applyAll(m *raftpb.Message) {
	if c.outbox.renews || c.outbox.acknowledges || c.calls.Len() == 0 { // else they hear of it with what comes next: see drive
		c.sendOutbox() // the others need not wait until it is applied here
	}
	for _, entry := range m.GetEntries() {
		c.applyEntry(entry)
		c.turn.applied += len(entry.GetData())
	}
	c.carryOut(c.lease.UseGrants(c.now, c.progress())...)
	for _, response := range m.GetResponses() {
		_ = c.node.Step(response)
	}
}

// observeRole follows raft's role. What raft says is taken after each batch, so no role is skipped.
func (c *core) observeRole() {
	status := c.node.BasicStatus()
	leads := status.RaftState == raft.StateLeader
	changed := status.GetTerm() != c.term
	c.shown.stale = c.shown.stale || changed || status.Lead != c.leader
	c.leaderIs(status.Lead, status.GetTerm())
	c.term, c.leader = status.GetTerm(), status.Lead
	if c.leader != 0 {
		c.members.takeback.tries = 0
	}
	if c.leader != 0 && c.leader != c.id {
		c.goByLog()
	}
	switch {
	case c.phase == Departed:
	case leads && (c.rounds == nil || changed):
		c.enter(Electing)
		c.lead()
	case leads:
	default:
		if c.rounds != nil {
			c.rounds, c.at[heartbeatAt] = nil, time.Time{}
			c.voter.Restart(c.moment())
		}
		if c.leader != 0 {
			c.enter(Following)
			break
		}
		c.enter(Leaderless)
		if c.at[joinAt].IsZero() {
			c.at[joinAt] = c.now.Add(2 * c.timing.Election)
		}
	}
	c.carryOut(c.sender.Abandon(func(st snapshots.Stream) bool { return c.rounds == nil || c.members.memberOf(st.To) != Member(st.Peer) })...)
	c.carryOut(c.receiver.Abandon(func(in snapshots.Incoming) bool { return in.Term != c.term })...)
}

// lead begins a term of this member.
func (c *core) lead() {
	c.rounds = &rounds{grantor: leases.NewGrantor(c.now, c.leases, c.offers), tickAt: c.now, governs: candidacy{seats: map[uint64]*seat{}}}
	c.offers = leases.Offers{}
	if c.moves.appointed == c.term {
		c.rounds.governs.appointed, c.rounds.governs.passed = len(c.moves.before) == 0, c.moves.before
	}
	c.voter.Rest()
	c.turn.waiting, c.turn.uncommitted = proposals{}, false
	c.at[heartbeatAt] = c.now
}
