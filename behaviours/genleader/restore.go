package genleader

import (
	"fmt"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Replay calls apply for each broadcast in the log behind the snapshot, with the index that FromLeader would see. It includes those that
// are not known here to be committed: the leader may have acknowledged them.
func (s *Stored) Replay(apply func(index uint64, msg []byte)) error {
	return s.replay(func(r replayed) {
		if r.note == nil {
			apply(r.index, r.message)
		}
	})
}

// replay is Replay with the snapshot's ledger and the ledger entries.
func (s *Stored) replay(apply func(replayed)) error {
	image := &wire.Image{}
	if err := proto.Unmarshal(s.Snapshot.GetData(), image); err != nil {
		return fmt.Errorf("genleader: the snapshot is not readable: %w", err)
	}
	if sum := image.GetLedger(); sum != nil {
		apply(replayed{note: sum})
	}
	extra := image.GetExtra()
	for _, entry := range s.Entries {
		if entry.GetType() != raftpb.EntryNormal {
			continue
		}
		batch, err := readBatch(entry.GetData(), nil)
		if err != nil || len(batch) == 0 {
			if record := (&wire.Record{}); proto.Unmarshal(entry.GetData(), record) == nil && record.GetNote() != nil {
				apply(replayed{note: record.GetNote()})
			}
			continue // as in applyRecord
		}
		for i, b := range batch {
			apply(replayed{index: entry.GetIndex() + extra + uint64(i), message: b.message})
		}
		extra += uint64(len(batch) - 1)
	}
	return nil
}

// Seed writes a new group into the empty cfg.Storage, with image as its state and this member as its only voter. Of cfg it also reads Self.Name,
// Witness and Expect. The group's terms are above began.UnixMilli, and its indexes above a thousand times that. Other members join without
// state, and become voters as usual.
//
// The group elects its first leader only when Expect candidates are present, this one included and all others without state. So the group
// that the image came from cannot go on with them.
func Seed(cfg Config, began time.Time, image Image) error {
	to, expect, at := cfg.Storage, cfg.Expect, uint64(began.UnixMilli())
	if at == 0 || at >= maxBootstrap || expect < 1 {
		return fmt.Errorf("genleader: Seed: began %d, expect %d: want 1 to %d ms, and at least 1 member", at, expect, uint64(maxBootstrap-1))
	}
	voters := []*wire.Identity{{Name: cfg.Self.Name, Incarnation: 1, Id: to.ID(), Witness: cfg.Witness}}
	data, err := proto.Marshal(&wire.Image{
		Electorate: voters, GroupId: groupIDOf(&wire.Bootstrap{Voters: voters, Began: at}),
		Whole: uint64(expect), Began: at, Extra: at * indexesPerMilli,
	})
	if err != nil {
		return fmt.Errorf("genleader: Seed: %w", err)
	}
	meta := &raftpb.SnapshotMetadata{ConfState: &raftpb.ConfState{Voters: []uint64{to.ID()}}, Index: new(uint64(seedIndex)), Term: &at}
	return to.Save([]Write{{
		Snapshot: &raftpb.Snapshot{Metadata: meta, Data: data}, Image: image, State: &raftpb.HardState{Term: &at, Commit: meta.Index},
	}})
}
