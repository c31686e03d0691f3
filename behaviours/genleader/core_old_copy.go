package genleader

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// A voter that starts from an old copy of its directory has its Raft id, and lacks entries that it has acknowledged. With a voter that is
// behind, it could elect a leader without them.
//
//  1. The leader tells the voters how much of the committed log each of them has stored.
//  2. A voter refuses a later process of such an id whose log is shorter, also while there is no leader.
//  3. Voters store the holdings with their vote, which goes along with entries. Once writes pause, the latest holdings get a write of their own.
//     So an old copy passes only if the voters that it meets have heard of nothing newer, or have ended before they stored that.
//  4. A member that has the lost entries then sees that the leader contradicts them. It keeps its state, hears nobody, and says why.

// holdings are what each voter is known to have stored. They are never changed in place.
type holdings []*wire.Holding

func (all holdings) of(id uint64) *wire.Holding {
	if i := slices.IndexFunc(all, func(h *wire.Holding) bool { return h.GetId() == id }); i >= 0 {
		return all[i]
	}
	return nil
}

// with returns the holdings of the voters that a leader names. A new leader may know less of one than its predecessor did.
func (all holdings) with(told holdings) holdings {
	next := slices.Clone(told)
	for i, h := range told {
		if known := all.of(h.GetId()); known.GetIndex() > h.GetIndex() {
			next[i] = known
		}
	}
	return next
}

// lackedBy returns the index that a process should have and has not; 0 if there is none. The hello of the holding's own process may be older
// than the holding, and proves nothing.
func (all holdings) lackedBy(who Member, hello *wire.Hello) uint64 {
	if h := all.of(hello.GetId()); who.Incarnation > h.GetIncarnation() && hello.GetLastIndex() < h.GetIndex() {
		return h.GetIndex()
	}
	return 0
}

// storedWith returns a vote with the holdings as fields that Raft's type does not know. A release that lacks them ignores those, whereas it refuses a
// directory with a further file or kind of record.
func (all holdings) storedWith(vote *raftpb.HardState) *raftpb.HardState {
	stored := &raftpb.HardState{Term: vote.Term, Vote: vote.Vote, Commit: vote.Commit}
	fields, _ := proto.Marshal(&wire.BesideVote{Holdings: all}) // a holding has only numbers
	stored.ProtoReflect().SetUnknown(fields)
	return stored
}

// holdingsStoredWith returns what storedWith has added to a vote, if anything.
func holdingsStoredWith(vote *raftpb.HardState) holdings {
	beside := &wire.BesideVote{}
	if proto.Unmarshal(vote.ProtoReflect().GetUnknown(), beside) != nil {
		return nil
	}
	return beside.GetHoldings()
}

// holdingsNeedWrite reports whether the known holdings say more than the stored ones, and the disk has been idle for a pause.
func holdingsNeedWrite(s *store, known holdings, now time.Time, pause time.Duration) bool {
	isIdle := len(s.saving) == 0 && now.Sub(s.savedAt) >= pause
	isNews := func(h *wire.Holding) bool { return h.GetIndex() > s.holdings.of(h.GetId()).GetIndex() }
	return s.latest != nil && isIdle && slices.ContainsFunc(known, isNews)
}

// holdingsOf returns what the voters have acknowledged to a leader. Raft credits a new leader with its whole log, stored or not, so the
// leader's own progress counts only once it has stored an entry of its term.
func holdingsOf(leader *raft.RawNode, stored raft.Storage, carriers map[uint64]uint64) (all holdings) {
	status := leader.BasicStatus()
	leader.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if id == status.ID {
			if term, err := stored.Term(p.Match); err != nil || term != status.GetTerm() {
				p.Match = 0
			}
		}
		if !p.IsLearner {
			all = append(all, &wire.Holding{Id: id, Incarnation: carriers[id], Index: min(p.Match, status.GetCommit())})
		}
	})
	return all
}

func errOldCopy(witness string, had, has uint64) error {
	return fmt.Errorf("%s counts on entry %d, and the directory ends with entry %d: it is an older copy; give this member an empty one. "+
		"If a majority has older copies, run gendac restore on the newest directory", witness, had, has)
}

// contradicts reports whether an append has another entry than the log at an index up to applied, which Raft rules out.
func contradicts(m *raftpb.Message, log raft.Storage, applied uint64) bool {
	differs := func(index, term uint64) bool {
		if index == 0 || index > applied {
			return false
		}
		if own, err := log.Term(index); err == nil {
			return own != term
		}
		latest, err := log.Term(applied) // the entry is compacted, and terms never fall
		return err == nil && term > latest
	}
	return differs(m.GetIndex(), m.GetLogTerm()) || slices.ContainsFunc(m.GetEntries(), func(e *raftpb.Entry) bool { return differs(e.GetIndex(), e.GetTerm()) })
}

// isSecondLeader reports whether the log says that another member has led a term. An old copy has also forgotten its vote, and the entries of
// two leaders of one term look alike to Raft.
func isSecondLeader(leader Member, term uint64, opening *wire.Sync) bool {
	return opening != nil && opening.GetTerm() == term && opening.GetLeader().GetName() != leader.Name
}

func sayForked(leader string) string {
	return "the leader " + leader + " lacks acknowledged writes that this member has, because a voter was started from an old copy of its directory. " +
		"Copy this member's directory now. Then restore the cluster from that copy, or give the writes up and start this member with an empty directory"
}
