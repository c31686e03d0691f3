package genleader

import (
	"maps"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/snapshots"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// imageNow gives raft the metadata of a snapshot of the present state. startStreams captures the state.
func (c *core) imageNow() (*raftpb.Snapshot, error) {
	term, err := c.log.Term(c.state.applied)
	if err != nil || c.members.conf == nil {
		return nil, raft.ErrSnapshotTemporarilyUnavailable // raft asks again with the member's next answer
	}
	return &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		ConfState: c.members.loggedConf(), Index: new(c.state.applied), Term: new(term),
	}}, nil
}

// image is the core's own part of a snapshot.
func (c *core) image() *wire.Image {
	image := &wire.Image{Sync: c.state.sync, GroupId: c.members.groupID, Whole: uint64(c.members.whole), Extra: c.state.extra, Began: c.members.bootstrapAt}
	image.Timing = c.timings.Logged()
	if c.keepsLedger {
		image.Ledger = c.state.ledger.Sum()
	}
	for _, name := range slices.Sorted(maps.Keys(c.state.welcomes)) {
		image.Welcomes = append(image.Welcomes, c.state.welcomes[name])
	}
	for _, id := range c.members.memberIDs() {
		image.Electorate = append(image.Electorate, c.members.identity(id))
	}
	for _, name := range slices.Sorted(maps.Keys(c.members.former)) {
		image.Former = append(image.Former, &wire.Identity{Name: name, Incarnation: c.members.former[name]})
	}
	return image
}

// startStreams starts waiting streams while there is room. Those to learners also wait while a queue of joiners is being admitted: a learner
// that has its snapshot is sent every further admission.
func (c *core) startStreams() {
	mayHave := func(to uint64) bool { return !c.admitsJoiners() || !c.members.isLearner(to) }
	for next, found := c.sender.Next(mayHave); found; next, found = c.sender.Next(mayHave) {
		to := next.Message.GetTo()
		if c.rounds == nil || next.Message.GetTerm() != c.term || !c.members.enrolled(to) {
			continue // raft has forgotten it
		}
		snapshot, err := c.imageNow()
		if err == nil {
			snapshot.Data, err = proto.Marshal(c.image())
		}
		if err != nil || c.peers.links[next.Peer.Name] != next.Peer.Incarnation {
			c.carryOut(snapshots.Failure(to))
			continue
		}
		c.tell(SnapshotSent{To: Member(next.Peer), Index: c.state.applied})
		c.carryOut(c.sender.Start(c.moment(), next, snapshot)...)
	}
}

// streamed takes a word on a snapshot.
func (c *core) streamed(from Member, s *wire.Stream) {
	if c.phase == Departed {
		return
	}
	name := snapshots.Name{From: room.Member(from), ID: s.GetId()}
	switch what := s.GetWhat().(type) {
	case *wire.Stream_Offer:
		offer := &raftpb.Message{}
		if proto.Unmarshal(what.Offer, offer) != nil || offer.GetType() != raftpb.MsgSnap || !c.plausible(from, offer) {
			return
		}
		m := c.moment()
		if c.node != nil { // Raft may have heard of a new leader in this very turn
			status := c.node.BasicStatus()
			m.Term, m.Leader = status.GetTerm(), status.Lead
		}
		c.carryOut(c.receiver.Offered(m, name, offer)...)
	case *wire.Stream_Chunk:
		c.carryOut(c.receiver.ChunkCame(c.now, name, what.Chunk)...)
	case *wire.Stream_Ask:
		c.carryOut(c.receiver.Asked(c.now, name)...)
	case *wire.Stream_GivenUp:
		c.carryOut(c.receiver.Abandon(func(in snapshots.Incoming) bool { return in.Name == name })...)
	case *wire.Stream_Progress:
		c.carryOut(c.sender.Progressed(c.moment(), name.From, name.ID, what.Progress)...)
	}
}

// imageRead: Restore has read everything, or has refused it. A snapshot that the behaviour refuses ends this member: it
// cannot get the group's state.
func (c *core) imageRead(ev imageRead) {
	if !c.receiver.Reads(ev.id) {
		return
	}
	if ev.err != nil {
		c.carryOut(c.receiver.Abandon(func(snapshots.Incoming) bool { return true })...)
		c.emit(fail{reason: ev.err})
		return
	}
	offer, effects := c.receiver.Complete()
	c.carryOut(effects...)
	_ = c.node.Step(offer) // if it means nothing any more, it is dropped after the next drive
	if status := c.node.BasicStatus(); status.Lead == offer.GetFrom() {
		c.voter.Restart(c.moment())
		c.lease.Supports(status.GetTerm(), c.now) // this member's answer supports the leader as the answer to a heartbeat does
	}
	c.turn.touch()
}

// holdFactor is how many times its bounds the log may grow for the sake of members that catch up.
const holdFactor = 4

// spareLogBytes is how much of the log a member keeps although every member has it, so that it is not cut with each heartbeat.
const spareLogBytes = 128 << 10

// heldByAll returns the index up to which all members, absent ones too, have acknowledged the committed log to a leader.
func heldByAll(leader *raft.RawNode) uint64 {
	held := leader.BasicStatus().GetCommit()
	leader.WithProgress(func(_ uint64, _ raft.ProgressType, p tracker.Progress) { held = min(held, p.Match) })
	return held
}

// trimLog drops the entries that no member needs, and keeps the rest within the bounds. For members that are here and catch up
// the log may grow beyond them, up to a multiple; after that they need a snapshot, a later one if they are getting one now.
func (c *core) trimLog() {
	if c.log.Bytes() > spareLogBytes {
		c.log.Cut(min(c.state.applied, c.store.heldByAll))
	}
	if c.log.Within(c.logBytes, c.logEntries) {
		return
	}
	to := min(c.state.applied, c.log.CutFor(c.logBytes*3/4, c.logEntries*3/4)) // some at a time
	if needed := c.neededFrom(); needed < to && c.log.Within(holdFactor*c.logBytes, holdFactor*c.logEntries) {
		to = needed
	}
	c.log.Cut(to)
	c.carryOut(c.sender.Abandon(func(st snapshots.Stream) bool { return st.Index < to })...)
}

// neededFrom is the lowest index after which somebody who is here still needs the log.
func (c *core) neededFrom() uint64 {
	needed := c.state.applied
	if c.rounds == nil {
		return needed
	}
	c.node.WithProgress(func(id uint64, _ raft.ProgressType, pr tracker.Progress) {
		h := c.rounds.grantor.Contact(room.Member(c.members.memberOf(id)))
		if id == c.id || !h.Known() || c.now.Sub(h.At) > c.timing.Election {
			return
		}
		if pr.State != tracker.StateSnapshot && pr.Match+1 >= c.log.First() {
			needed = min(needed, pr.Match)
		}
	})
	for _, st := range c.sender.Streams() {
		needed = min(needed, st.Index)
	}
	return needed
}
