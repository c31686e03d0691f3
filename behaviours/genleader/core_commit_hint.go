package genleader

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// A member can know that it has lost its vote while the voters do not: their leader has crashed before it stored or sent the commit. They
// still ask for that vote. If the member's log is longer it refuses them, and as a learner it does not campaign, so nobody is ever elected.
// Hence its refusal says how far the log is committed. Older versions ignore that.

func refusesPreVote(m *raftpb.Message) bool {
	return m.GetType() == raftpb.MsgPreVoteResp && m.GetReject()
}

// addCommitHint puts the index and the term of a committed entry into a refusal.
func addCommitHint(refusal *raftpb.Message, log raft.Storage, committed uint64) {
	if term, err := log.Term(committed); err == nil {
		refusal.Commit, refusal.LogTerm = new(committed), new(term)
	}
}

// takeCommitHint commits the log of a member without a leader up to the entry that a refusal names, if the log has that entry.
// Raft takes a commit only from a leader, so the hint becomes an empty append, whose sender is forgotten at once.
func takeCommitHint(refusal *raftpb.Message, log raft.Storage, node *raft.RawNode) {
	status, committed := node.BasicStatus(), refusal.GetCommit()
	if status.Lead != 0 || committed <= status.GetCommit() {
		return
	}
	if last, err := log.LastIndex(); err != nil || committed > last {
		return
	}
	if term, err := log.Term(committed); err != nil || term != refusal.GetLogTerm() {
		return
	}
	_ = node.Step(&raftpb.Message{ // after an error, the next refusal brings the hint again
		Type: raftpb.MsgApp.Enum(), From: new(refusal.GetFrom()), To: new(status.ID), Term: new(status.GetTerm()),
		Index: new(committed), LogTerm: new(refusal.GetLogTerm()), Commit: new(committed),
	})
	_ = node.ForgetLeader()
}
