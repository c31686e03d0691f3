package genleader

import (
	"fmt"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// store is the account of what is stored here, and of the writes that are not confirmed.
type store struct {
	logEnd     uint64            // last entry of the log, stored or not
	saving     []saving          // storage messages whose writes are not confirmed, oldest first
	saves      uint64            // writes asked for
	latest     *raftpb.HardState // what raft wants kept: the vote, and how far the log is committed
	asked      *raftpb.HardState // the latest one that was asked to be written
	holdings   holdings          // the holdings that were last asked to be written
	savedAt    time.Time         // when the latest write was confirmed
	heldByAll  uint64            // a leader has said that every member has the committed log up to this index
	promised   uint64            // the latest term that is stored
	keeping    bool              // a snapshot is being stored
	logged     uint64            // bytes of entries since the last one that was
	imageSize  uint64            // of that one
	forked     string            // why this member's log and the leader's can never be equal; empty: they can
	storageErr string            // why the storage cannot be used any more, or no snapshot gets there

	electorateSave uint64 // the write that stores the commit of the latest change of the electorate
}

// saving is a storage message of raft whose write has not been confirmed.
type saving struct {
	seq     uint64 // of the write that it waits for
	askedAt time.Time
	message *raftpb.Message
}

// noteEnd remembers how far the log reaches, with what is not stored yet.
func (s *store) noteEnd(m *raftpb.Message) {
	if index := m.GetSnapshot().GetMetadata().GetIndex(); index > 0 {
		s.logEnd = index
	}
	if n := len(m.GetEntries()); n > 0 {
		s.logEnd = m.GetEntries()[n-1].GetIndex()
	}
}

// imageKept: without a new snapshot the log only grows, which the view tells before the disk is full.
func (s *store) imageKept(ev imageKept) {
	s.keeping, s.storageErr = false, ""
	if ev.err != nil {
		s.storageErr = fmt.Sprintf("the snapshot at %d is not stored: %v", ev.index, ev.err)
		return
	}
	s.imageSize = ev.size
}

func hardState(m *raftpb.Message) *raftpb.HardState {
	if m.GetTerm() == 0 && m.GetVote() == 0 && m.GetCommit() == 0 {
		return nil
	}
	return &raftpb.HardState{Term: new(m.GetTerm()), Vote: new(m.GetVote()), Commit: new(m.GetCommit())}
}
