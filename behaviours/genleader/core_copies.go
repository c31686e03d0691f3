package genleader

import (
	"fmt"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// snapshots is the account of snapshots on their way, in both directions.
type snapshots struct {
	generation uint64 // of streams, in both directions
	streams    map[uint64]*stream
	waiting    []waitingStream // for room among the streams, the first one first
	incoming   *incoming
	installing *incoming // raft has been told of it
	installed  streamName
	reports    []report // for raft
	imageErr   string   // why a member gets no snapshot, if so
}

// A stream is a snapshot on its way to one member. It ends when the member has it, or by being abandoned: because the
// link is lost, the member is another process now, this member leads no more, or nobody answers. Then raft tries again.
type stream struct {
	id      uint64
	to      uint64 // raft id
	peer    Member
	index   uint64 // of the snapshot; the log from there on is kept for this member
	window  int
	reading int    // chunks that the image is asked for
	next    uint64 // number of the next chunk
	flight  []flying
	ended   bool // the last chunk has been read
	heardAt time.Time
	askAt   time.Time
}

// A waitingStream is a snapshot that raft wants sent. The state is captured when its stream starts.
type waitingStream struct {
	peer    Member
	message *raftpb.Message
}

// flying is a chunk that its receiver has not used yet.
type flying struct {
	chunk  *wire.Chunk
	sentAt time.Time
}

// report is what raft is told of a stream once that is allowed.
type report struct {
	id     uint64
	status raft.SnapshotStatus
}

// incoming is a snapshot that this member is being sent. Its chunks go to the behaviour's Restore, which runs in a
// goroutine of its own. Only once that has read all of it raft hears of the snapshot, and only if raft takes it up it is
// installed: until then this member has the state that it had.
type incoming struct {
	from     Member
	id       uint64          // the leader's
	own      uint64          // this member's
	message  *raftpb.Message // for raft, once everything is here
	received uint64
	used     uint64
	last     bool
	missed   bool // the leader knows that chunks are missing
	heardAt  time.Time
}

// streamName tells a stream from all others.
type streamName struct {
	leader Member
	id     uint64
}

// store is the account of what is stored here, and of the writes that are not confirmed.
type store struct {
	logEnd     uint64            // last entry of the log, stored or not
	saving     []saving          // storage messages whose writes are not confirmed, oldest first
	saves      uint64            // writes asked for
	latest     *raftpb.HardState // what raft wants kept: the vote, and how far the log is committed
	asked      *raftpb.HardState // the latest one that was asked to be written
	promised   uint64            // the latest term that is stored
	keeping    bool              // a snapshot is being stored
	logged     uint64            // bytes of entries since the last one that was
	imageSize  uint64            // of that one
	storageErr string            // why the storage cannot be used any more, or no snapshot gets there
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
