package genleader

import (
	"strings"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// voteChangeEntry makes an entry of words such as v1 (1 votes), l1 (it learns) and r1 (it is removed). Without words, it ends a joint change.
func voteChangeEntry(t *testing.T, index uint64, words string) *raftpb.Entry {
	t.Helper()
	kinds := map[byte]raftpb.ConfChangeType{'v': raftpb.ConfChangeAddNode, 'l': raftpb.ConfChangeAddLearnerNode, 'r': raftpb.ConfChangeRemoveNode}
	var change raftpb.ConfChangeV2
	for word := range strings.FieldsSeq(words) {
		change.Changes = append(change.Changes, &raftpb.ConfChangeSingle{Type: kinds[word[0]].Enum(), NodeId: new(uint64(word[1] - '0'))})
	}
	data, err := proto.Marshal(&change)
	if err != nil {
		t.Fatal(err)
	}
	return &raftpb.Entry{Index: &index, Type: raftpb.EntryConfChangeV2.Enum(), Data: data}
}

func TestWhichDirectoryHasAVote(t *testing.T) {
	voter, learner := &raftpb.ConfState{Voters: []uint64{1, 2}}, &raftpb.ConfState{Voters: []uint64{2}, Learners: []uint64{1}}
	leaving := &raftpb.ConfState{Voters: []uint64{2}, VotersOutgoing: []uint64{1}}
	for name, c := range map[string]struct {
		conf      *raftpb.ConfState
		changes   []string
		committed uint64
		want      bool
	}{
		"empty":                        {},
		"a voter":                      {conf: voter, want: true},
		"a learner":                    {conf: learner},
		"an outgoing voter":            {conf: leaving, want: true},
		"an outgoing voter, done":      {leaving, []string{""}, 1, false},
		"promoted, not committed":      {learner, []string{"v1"}, 0, true},
		"demoted, not committed":       {voter, []string{"l1"}, 0, true},
		"demoted":                      {voter, []string{"l1"}, 1, false},
		"removed":                      {voter, []string{"r1"}, 1, false},
		"another is demoted":           {voter, []string{"l2"}, 1, true},
		"half passed on":               {voter, []string{"v3 l1"}, 1, true},
		"passed on, end not committed": {voter, []string{"v3 l1", ""}, 1, true},
		"passed on":                    {voter, []string{"v3 l1", ""}, 2, false},
		"taken back":                   {voter, []string{"l1", "v1"}, 1, true},
	} {
		stored := &Stored{State: &raftpb.HardState{Commit: &c.committed}}
		if c.conf != nil {
			stored.Snapshot = &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: c.conf}}
		}
		for i, words := range c.changes {
			stored.Entries = append(stored.Entries, voteChangeEntry(t, uint64(i+1), words))
		}
		if got := stored.MayVote(1); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
