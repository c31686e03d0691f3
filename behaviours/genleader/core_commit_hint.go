package genleader

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// A leader can crash while only some members know that a change of the voters is committed. Then the candidates may need the vote of a member
// that takes itself for a learner. If its log is longer it refuses them, and it does not campaign, so nobody is ever elected. Hence both
// sides give a hint of how far the log is committed.
//
//   - A learner's refusal tells a candidate that has missed the demotion.
//   - A pre-vote tells a learner that has missed its promotion.

func refusesPreVote(m *raftpb.Message) bool {
	return m.GetType() == raftpb.MsgPreVoteResp && m.GetReject()
}

// givesCommitHint reports whether a member adds a hint to a message that it sends.
func givesCommitHint(m *raftpb.Message, votes func() bool) bool {
	return m.GetType() == raftpb.MsgPreVote || refusesPreVote(m) && !votes()
}

// needsCommitHint reports whether a member takes the hint of a message that it receives.
func needsCommitHint(m *raftpb.Message, votes func() bool) bool {
	return refusesPreVote(m) || m.GetType() == raftpb.MsgPreVote && !votes()
}

// addCommitHint puts the index and the term of a committed entry into two fields that an election does not use.
func addCommitHint(m *raftpb.Message, log raft.Storage, committed uint64) {
	if term, err := log.Term(committed); err == nil {
		m.Commit, m.RejectHint = new(committed), new(term)
	}
}

// takeCommitHint commits the log of a member without a leader up to the entry that a hint names, if the log has that entry.
// Raft takes a commit only from a leader, so the hint becomes an empty append, whose sender is forgotten at once.
func takeCommitHint(m *raftpb.Message, log raft.Storage, node *raft.RawNode) {
	status, committed := node.BasicStatus(), m.GetCommit()
	if status.Lead != 0 || committed <= status.GetCommit() {
		return
	}
	if last, err := log.LastIndex(); err != nil || committed > last {
		return
	}
	if term, err := log.Term(committed); err != nil || term != m.GetRejectHint() {
		return
	}
	_ = node.Step(&raftpb.Message{ // after an error, the next campaign brings the hint again
		Type: raftpb.MsgApp.Enum(), From: new(m.GetFrom()), To: new(status.ID), Term: new(status.GetTerm()),
		Index: new(committed), LogTerm: new(m.GetRejectHint()), Commit: new(committed),
	})
	_ = node.ForgetLeader()
}
