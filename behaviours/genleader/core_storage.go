package genleader

import (
	"fmt"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/snapshots"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Raft says what has to be stored and which messages may leave only then: votes, acknowledgements, and its own word that
// the log has grown. In memory that is at once. With a storage it is when the writer has said so, in the order in which
// it was asked; meanwhile everything else goes on. A member's own disk is one of the majority like any other.

// save has a storage message written, and acts on it once that is done. How far the log is committed is written along,
// but by itself it is worth no write: a majority knows it. It must be there with the next entries, whenever this member heard
// of it: an entry that changes the electorate is only proposed once the change before it is committed, so a member that starts
// again knows all changes of its log but the last. With an older electorate, some that were away could elect a second leader.
// A leader's snapshot is installed first, because what is
// written is this member's own image of it; nothing else is applied before raft hears that it is stored.
func (c *core) save(m *raftpb.Message) {
	c.store.noteEnd(m)
	write := Write{Entries: m.GetEntries()}
	if !raft.IsEmptySnap(m.GetSnapshot()) {
		write.Snapshot = m.GetSnapshot()
		c.adopt(write.Snapshot)
	}
	if !c.durable {
		c.stored(m)
		return
	}
	if state := hardState(m); state != nil {
		c.store.latest = state
	}
	if state, asked := c.store.latest, c.store.asked; state != asked &&
		(len(write.Entries) > 0 || write.Snapshot != nil || state.GetTerm() != asked.GetTerm() || state.GetVote() != asked.GetVote()) {
		write.State, c.store.asked = state, state
	}
	if write.empty() && len(c.store.saving) == 0 {
		c.stored(m)
		return
	}
	c.write(write, m)
}

// saveVote stores the vote without entries, with the holdings and how far the log is committed.
func (c *core) saveVote() {
	c.store.asked = c.store.latest
	c.write(Write{State: c.store.latest}, &raftpb.Message{})
}

// write asks for a write, and holds back a storage message until it is done, or, if there is nothing to write, until all
// that was asked for before is.
func (c *core) write(write Write, m *raftpb.Message) {
	if write.State != nil {
		write.State = c.peers.holdings.storedWith(write.State)
		c.store.holdings = c.peers.holdings
	}
	if !write.empty() {
		c.store.saves++
		c.emit(save{seq: c.store.saves, write: write})
	}
	c.store.wrote(write.Entries)
	if write.Snapshot != nil {
		c.store.logged = 0
	}
	c.store.saving = append(c.store.saving, saving{seq: c.store.saves, askedAt: c.now, message: m})
	c.watchDisk()
}

// isSavingElectorate reports whether a crash would undo the latest change of the electorate here. Reads wait meanwhile, so that a former
// voter can take one as proof that it may leave.
func (s *store) isSavingElectorate() bool {
	return len(s.saving) > 0 && s.saving[0].seq <= s.electorateSave
}

// wrote counts entries that lie behind the last snapshot in the storage.
func (s *store) wrote(entries []*raftpb.Entry) {
	for _, e := range entries {
		s.logged += uint64(proto.Size(e))
	}
}

// saveFirst stores how the group begins.
func (c *core) saveFirst(first *raftpb.Snapshot) {
	c.store.logEnd = first.GetMetadata().GetIndex()
	if c.durable {
		c.write(Write{Snapshot: c.withImage(first)}, &raftpb.Message{})
	}
}

// withImage adds the core's own part to a snapshot.
func (c *core) withImage(snapshot *raftpb.Snapshot) *raftpb.Snapshot {
	data, err := proto.Marshal(c.image())
	if err != nil {
		c.emit(fail{reason: fmt.Errorf("genleader: the electorate cannot be written: %w", err)})
	}
	return &raftpb.Snapshot{Metadata: snapshot.GetMetadata(), Data: data}
}

// saved takes the writer's word that every write up to one is on disk.
func (c *core) saved(ev saved) {
	if ev.err != nil {
		c.failStorage(ev.err)
		return
	}
	done := 0
	for done < len(c.store.saving) && c.store.saving[done].seq <= ev.seq {
		c.stored(c.store.saving[done].message)
		c.store.saving[done].message = nil
		done++
	}
	if done > 0 {
		c.delays.Wrote(c.now.Sub(c.store.saving[0].askedAt), c.timing.Lease)
	}
	c.store.saving = c.store.saving[done:]
	c.store.savedAt = c.now
	c.diskAnswered()
	c.turn.touch()
}

// stored acts on what is safe now: raft may read it, and its answers may leave.
func (c *core) stored(m *raftpb.Message) {
	if snapshot := m.GetSnapshot(); !raft.IsEmptySnap(snapshot) {
		_ = c.log.ApplySnapshot(snapshot) // an error says that the log has got there
	}
	if state := hardState(m); state != nil {
		_ = c.log.SetHardState(state)
		c.store.promised = state.GetTerm()
	}
	if err := c.log.Append(m.GetEntries()); err != nil {
		c.emit(fail{reason: fmt.Errorf("genleader: the log refused entries: %w", err)})
	}
	for _, response := range m.GetResponses() {
		if response.GetTo() == c.id {
			_ = c.node.Step(response) // an error says that it has been overtaken
			continue
		}
		c.outbox.acknowledges = c.outbox.acknowledges || len(m.GetEntries()) > 0
		c.sendRaft(response)
	}
}

// failStorage ends this member: what its disk holds is not known any more, so it must not vote or acknowledge. Nothing
// that it has acknowledged is in doubt.
func (c *core) failStorage(err error) {
	reason := fmt.Errorf("%w: %w", ErrStorage, err)
	c.rounds, c.leader = nil, 0
	c.enter(Leaderless)
	c.store.storageErr = reason.Error()
	c.shown.view = c.look()
	c.emit(announce{view: c.shown.view})
	c.emit(fail{reason: reason})
}

// maybeKeep has a snapshot of what is applied here stored when the log behind the last one has grown long, so that the
// log before it need not be kept nor read again.
func (c *core) maybeKeep() {
	if !c.durable || c.store.keeping || c.members.conf == nil || c.store.logged < max(c.keepEvery, c.store.imageSize) {
		return
	}
	term, err := c.log.Term(c.state.applied)
	if err != nil {
		return // a snapshot of the leader's is being stored
	}
	c.store.keeping, c.store.logged = true, 0
	c.emit(keepImage{snapshot: c.withImage(&raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{
		ConfState: c.members.loggedConf(), Index: new(c.state.applied), Term: new(term),
	}})})
}

// hasLost says whether a leader has heard from this member that it had stored what it does not have now. A heartbeat tells
// no member that more is committed than it has acknowledged.
func (c *core) hasLost(from Member, m *raftpb.Message) bool {
	return c.durable && c.node != nil && m.GetType() == raftpb.MsgHeartbeat && m.GetTo() == c.id && c.plausibleSender(from, m.GetFrom()) &&
		m.GetTerm() == c.node.BasicStatus().GetTerm() && m.GetCommit() > c.store.logEnd
}

func (c *core) sendRaft(m *raftpb.Message) {
	if givesCommitHint(m, c.votes) {
		addCommitHint(m, c.log, c.state.applied)
	}
	name, linked := c.linkedTo(m.GetTo())
	snapshot := m.GetType() == raftpb.MsgSnap
	switch {
	case snapshot && linked:
		c.carryOut(c.sender.Queue(snapshots.Wanted{Peer: room.Member{Name: name, Incarnation: c.peers.links[name]}, Message: m})...)
		c.turn.touch()
	case snapshot:
		c.carryOut(snapshots.Failure(m.GetTo()))
	case linked && c.rounds != nil && c.rounds.governs.repeatsProbe(m, c.now, c.timing.Election):
	case linked && c.rounds != nil && c.rounds.governs.repeatsHeartbeat(m, &c.members):
	case linked: // else that id is gone; who has its name now must not hear its messages
		if data, err := proto.Marshal(m); err == nil {
			c.outbox.bytes += len(data)
			c.postRaft(name, m, &wire.Packet{What: &wire.Packet_Raft{Raft: data}})
		}
	}
}

// postRaft posts a raft message. An append that only says how far the log is committed says nothing that the next one to
// the same member does not say as well, so that takes its place.
func (c *core) postRaft(name string, m *raftpb.Message, p *wire.Packet) {
	if m.GetType() != raftpb.MsgApp {
		c.post(name, p)
		return
	}
	at, waits := c.outbox.bare[name]
	if waits {
		c.outbox.packets[name][at] = p
	} else {
		at = len(c.outbox.packets[name])
		c.post(name, p)
	}
	delete(c.outbox.bare, name)
	if len(m.GetEntries()) == 0 {
		c.outbox.bare[name] = at
	}
}
