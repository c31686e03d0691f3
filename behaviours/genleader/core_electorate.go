package genleader

import (
	"maps"
	"slices"
	"strings"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// electorate is who belongs to the group, as last applied here, and which bootstrap it goes back to.
type electorate struct {
	conf        *raftpb.ConfState
	names       map[uint64]string // names by raft id
	carriers    map[uint64]uint64 // the latest incarnation that had an id of the electorate
	witnesses   map[uint64]bool   // ids of the electorate that lead only while nobody else can
	former      map[string]uint64 // the highest incarnation of each name that has left the electorate
	groupID     uint64            // the beginning of the group that the state goes back to; zero without state
	whole       int               // voters there were when one was added last
	first       *wire.Bootstrap
	bootstrapAt uint64    // when the group began, in milliseconds since 1970; zero: it is not known
	foundedAt   time.Time // when this process began the group; zero: it did not
	changed     uint64    // so much of the log was committed when the electorate changed last
	takeback    takeback
}

// enrolled says whether raft counts an id as a member of any kind.
func (e *electorate) enrolled(id uint64) bool {
	for _, ids := range [][]uint64{e.conf.GetVoters(), e.conf.GetVotersOutgoing(), e.conf.GetLearners(), e.conf.GetLearnersNext()} {
		if slices.Contains(ids, id) {
			return true
		}
	}
	return false
}

func (e *electorate) isLearner(id uint64) bool { return slices.Contains(e.conf.GetLearners(), id) }

func (e *electorate) voterIDs() []uint64 { return sortedCopy(e.conf.GetVoters()) }

func (e *electorate) learnerIDs() []uint64 { return sortedCopy(e.conf.GetLearners()) }

// sortedCopy allocates less than slices.Sorted. It runs at each heartbeat.
func sortedCopy(ids []uint64) []uint64 {
	ids = slices.Clone(ids)
	slices.Sort(ids)
	return ids
}

func (e *electorate) memberIDs() []uint64 {
	ids := make([]uint64, 0, len(e.names))
	for id := range e.names {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// memberOf is the process that has an id, as far as is known here: the latest that presented it.
func (e *electorate) memberOf(id uint64) Member {
	return Member{Name: e.names[id], Incarnation: e.carriers[id]}
}

// isMember says whether a process is the latest of an id of the electorate.
func (e *electorate) isMember(who Member) bool {
	for id, name := range e.names {
		if name == who.Name && e.carriers[id] == who.Incarnation {
			return true
		}
	}
	return false
}

func (e *electorate) identity(id uint64) *wire.Identity {
	who := e.memberOf(id)
	return &wire.Identity{Name: who.Name, Incarnation: who.Incarnation, Id: id, Witness: e.witnesses[id]}
}

// formerly remembers the number of a process that leaves the electorate: the next one of its name is to have a higher one,
// however long that takes.
func (e *electorate) formerly(who Member) {
	e.former[who.Name] = max(e.former[who.Name], who.Incarnation)
	for len(e.former) > maxFormer { // names that rise with time are not expected; the lowest is the oldest
		oldest := ""
		for name, incarnation := range e.former {
			if oldest == "" || incarnation < e.former[oldest] || incarnation == e.former[oldest] && name < oldest {
				oldest = name
			}
		}
		delete(e.former, oldest)
	}
}

func (e *electorate) voterNames() string {
	names := map[string]bool{}
	for _, id := range e.voterIDs() {
		names[e.names[id]] = true
	}
	return strings.Join(slices.Sorted(maps.Keys(names)), ", ")
}

// idNamed is the member of that name that enters, if two change places.
func (e *electorate) idNamed(name string) uint64 {
	var found uint64
	for _, id := range e.memberIDs() {
		if e.names[id] == name && (found == 0 || slices.Contains(e.conf.GetVoters(), id)) {
			found = id
		}
	}
	return found
}

// takeback is what is known of the latest vote that was given up.
type takeback struct {
	id     uint64 // of the voter that the latest change made a learner; zero: the latest change was another
	counts bool   // its vote is counted, other than the log says
	tries  int    // to be elected, since there was a leader
}

// gaveUp is the voter that a change makes a learner, if it does nothing else; zero for any other. The change is not applied yet.
func (e *electorate) gaveUp(cc *raftpb.ConfChangeV2) uint64 {
	changes := cc.GetChanges()
	if len(changes) != 1 || changes[0].GetType() != raftpb.ConfChangeAddLearnerNode || !slices.Contains(e.conf.GetVoters(), changes[0].GetNodeId()) {
		return 0
	}
	return changes[0].GetNodeId()
}

// isChangeBack says whether a change makes the learner a voter again and does nothing else.
func (e *electorate) isChangeBack(cc *raftpb.ConfChangeV2) bool {
	changes := cc.GetChanges()
	return len(changes) == 1 && changes[0].GetType() == raftpb.ConfChangeAddNode && changes[0].GetNodeId() == e.takeback.id
}

// loggedConf is the electorate as the log has it.
func (e *electorate) loggedConf() *raftpb.ConfState {
	if !e.takeback.counts {
		return e.conf
	}
	conf := proto.Clone(e.conf).(*raftpb.ConfState)
	conf.Voters = slices.DeleteFunc(conf.Voters, func(id uint64) bool { return id == e.takeback.id })
	conf.Learners = append(conf.Learners, e.takeback.id)
	return conf
}

func newChange(singles ...*raftpb.ConfChangeSingle) *raftpb.ConfChangeV2 {
	return &raftpb.ConfChangeV2{Changes: singles}
}

func enters(id uint64) *raftpb.ConfChangeSingle {
	return &raftpb.ConfChangeSingle{Type: raftpb.ConfChangeAddNode.Enum(), NodeId: new(id)}
}

func learns(id uint64) *raftpb.ConfChangeSingle {
	return &raftpb.ConfChangeSingle{Type: raftpb.ConfChangeAddLearnerNode.Enum(), NodeId: new(id)}
}

func leaves(id uint64) *raftpb.ConfChangeSingle {
	return &raftpb.ConfChangeSingle{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: new(id)}
}

func addsVoter(cc *raftpb.ConfChangeV2) bool {
	return slices.ContainsFunc(cc.GetChanges(), func(s *raftpb.ConfChangeSingle) bool { return s.GetType() == raftpb.ConfChangeAddNode })
}

// maxFormer is for how many names that have left the electorate the highest number is remembered.
const maxFormer = 1024

func (e *electorate) voters() room.Voters { return room.Voters{Conf: e.conf, Names: e.names} }

// winsTie orders voters alike on all members, which their lists of candidates need not do.
func (e *electorate) winsTie(a, b uint64) bool {
	if e.witnesses[a] != e.witnesses[b] {
		return e.witnesses[b]
	}
	return e.names[a] < e.names[b]
}

func (e *electorate) membersOf(ids []uint64) []Member {
	all := slices.Grow([]Member(nil), len(ids))
	for _, id := range ids {
		all = append(all, e.memberOf(id))
	}
	slices.SortFunc(all, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// isLarge reports whether the group has so many replicas that they can overload what they share.
func (e *electorate) isLarge() bool { return len(e.names) > largeGroup }
