package genleader

import (
	"math"
	"testing"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

func TestAHintCommitsOnlyAnEntryOfTheLog(t *testing.T) {
	for name, c := range map[string]struct{ leader, index, term, want uint64 }{
		"the log has it":    {index: 3, term: 2, want: 3},
		"an earlier one":    {index: 2, term: 2, want: 2},
		"of another term":   {index: 3, term: 1, want: 1},
		"beyond the log":    {index: math.MaxUint64, term: 2, want: 1},
		"an older version":  {want: 1},
		"there is a leader": {leader: 3, index: 3, term: 2, want: 1},
	} {
		must := func(err error) {
			if err != nil {
				t.Fatal(name, err)
			}
		}
		one, two, three := new(uint64(1)), new(uint64(2)), new(uint64(3))
		log := raft.NewMemoryStorage()
		must(log.ApplySnapshot(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{Index: one, Term: one, ConfState: &raftpb.ConfState{Voters: []uint64{1, 2, 3}}}}))
		must(log.Append([]*raftpb.Entry{{Index: two, Term: two}, {Index: three, Term: two}}))
		must(log.SetHardState(&raftpb.HardState{Term: two, Vote: three, Commit: one}))
		node, err := raft.NewRawNode(&raft.Config{ID: 1, ElectionTick: 10, HeartbeatTick: 1, Storage: log, MaxInflightMsgs: 1})
		must(err)
		if c.leader != 0 {
			must(node.Step(&raftpb.Message{Type: raftpb.MsgHeartbeat.Enum(), From: &c.leader, To: one, Term: two}))
		}

		takeCommitHint(&raftpb.Message{From: two, Commit: &c.index, RejectHint: &c.term}, log, node)

		if got := node.BasicStatus(); got.GetCommit() != c.want || got.Lead != c.leader || got.GetVote() != 3 {
			t.Errorf("%s: %+v, want the commit %d, and the same leader and vote", name, got, c.want)
		}
	}
}
