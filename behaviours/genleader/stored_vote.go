package genleader

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// MayVote reports whether the group may count on the vote of a Raft id. A vote is there as soon as the log gives it, and gone only when the
// end of the change that takes it is known to be committed.
func (s *Stored) MayVote(id uint64) bool {
	conf := s.Snapshot.GetMetadata().GetConfState()
	incoming, outgoing := slices.Contains(conf.GetVoters(), id), slices.Contains(conf.GetVotersOutgoing(), id)
	votes := incoming || outgoing
	for _, e := range s.Entries {
		if e.GetType() != raftpb.EntryConfChangeV2 {
			continue
		}
		var change raftpb.ConfChangeV2
		if proto.Unmarshal(e.GetData(), &change) != nil {
			return true
		}
		isJoint := len(change.GetChanges()) > 1
		outgoing = isJoint && incoming
		for _, single := range change.GetChanges() {
			if single.GetNodeId() == id {
				incoming = single.GetType() == raftpb.ConfChangeAddNode
			}
		}
		isCommitted := e.GetIndex() <= s.State.GetCommit()
		votes = incoming || outgoing || (votes && !isCommitted)
	}
	return votes
}
