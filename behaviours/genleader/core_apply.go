package genleader

import (
	"fmt"
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

func (c *core) applyEntry(entry *raftpb.Entry) {
	c.state.applied = entry.GetIndex()
	switch entry.GetType() {
	case raftpb.EntryConfChangeV2:
		cc := &raftpb.ConfChangeV2{}
		if proto.Unmarshal(entry.GetData(), cc) == nil {
			c.changeElectorate(cc)
		}
	case raftpb.EntryConfChange: // nobody proposes one
	case raftpb.EntryNormal:
		if len(entry.GetData()) == 0 {
			c.won(entry.GetTerm())
			return
		}
		c.applyRecord(entry.GetData())
	}
}

// applyRecord skips what is not readable, as every member does.
func (c *core) applyRecord(data []byte) {
	batch, err := readBatch(data, c.turn.batch[:0])
	defer func() { clear(batch) }() // the log may be cut long before the next batch comes
	if err != nil {
		return
	}
	if len(batch) > 0 {
		c.turn.batch = batch
		c.applyBatch(batch)
		return
	}
	record := &wire.Record{}
	if proto.Unmarshal(data, record) != nil {
		return
	}
	switch what := record.GetWhat().(type) {
	case *wire.Record_Sync:
		c.applySync(what.Sync)
	case *wire.Record_Timing:
		c.applyTiming(what.Timing)
	case *wire.Record_Taken:
		if identityOf(what.Taken.GetOrigin()) == c.self {
			c.calls.Taken(what.Taken.GetSeq(), what.Taken.GetWaits())
		}
	case *wire.Record_Note:
		c.state.ledger = c.state.ledger.With(what.Note)
		c.emit(noted{what.Note, c.state.ledger})
		if c.rounds != nil && c.rounds.opened {
			c.settleBroadcasts(1)
		}
	}
}

// won is this member's own first entry coming back: everything of earlier leaders has been applied.
func (c *core) won(term uint64) {
	if c.rounds != nil && c.term == term && !c.rounds.opened {
		c.rounds.opened, c.number.placed = true, true
		c.emit(elected{term: term})
		c.recallJoiners()
		if c.leases {
			c.at[heartbeatAt] = c.now // grants can go now
		}
	}
}

func (c *core) applySync(sync *wire.Sync) {
	leader := identityOf(sync.GetLeader())
	if to := sync.GetTo(); to != nil {
		c.state.welcomes[to.GetName()] = sync
		if identityOf(to) != c.self {
			return
		}
	} else {
		c.state.sync = sync
		c.applyTiming(sync.GetTiming())
		clear(c.state.welcomes)
		c.carryOut(c.calls.Opened(sync.GetTerm())...)
	}
	if leader != c.self {
		c.emit(surrender{leader: leader, sync: sync.GetSync()})
	}
}

// applyBatch gives each broadcast an index of its own, which counts on from those of all entries before.
func (c *core) applyBatch(batch []broadcast) {
	many := c.applying()
	many.broadcasts = slices.Grow(many.broadcasts, len(batch))
	for i, b := range batch {
		do := apply{index: c.state.index() + uint64(i), message: b.message, reply: b.reply, hasReply: b.hasReply}
		if b.origin == c.self && c.calls.Done(b.seq) {
			do.seq = b.seq
			c.turn.served = true
		} else if c.phase == Leading && c.isThinMember(b.origin) {
			do.seq, do.thinCaller = b.seq, b.origin.Name
		}
		many.broadcasts = append(many.broadcasts, do)
	}
	c.state.extra += uint64(len(batch) - 1)
	c.state.ledger.Latest = c.state.index()
	if c.rounds != nil && c.rounds.opened { // else the batch is an earlier leader's
		c.settleBroadcasts(len(batch))
	}
}

// applying is the effect that broadcasts which follow each other are put into.
func (c *core) applying() *applyMany {
	if last := len(c.out) - 1; last >= 0 {
		if many, ok := c.out[last].(*applyMany); ok {
			return many
		}
	}
	many := &applyMany{broadcasts: c.turn.apply}
	c.turn.apply = nil
	c.emit(many)
	return many
}

// adopt replaces this member's state by a leader's snapshot. Calls that were on their way may lie inside it.
func (c *core) adopt(snapshot *raftpb.Snapshot) {
	c.tell(SnapshotReceived{Index: snapshot.GetMetadata().GetIndex()})
	c.carryOut(c.calls.LoseSent()...)
	effects, err := c.receiver.Install(snapshot.GetMetadata().GetIndex())
	if err != nil {
		c.emit(fail{reason: err})
	}
	c.carryOut(effects...)
	c.takeUp(snapshot)
}

// takeUp takes the core's own part of a snapshot in, behind the behaviour's.
func (c *core) takeUp(snapshot *raftpb.Snapshot) {
	image := &wire.Image{}
	if err := proto.Unmarshal(snapshot.GetData(), image); err != nil {
		c.emit(fail{reason: fmt.Errorf("genleader: the snapshot is not readable: %w", err)})
		return
	}
	c.shown.stale = true
	c.members.conf, c.state.applied = snapshot.GetMetadata().GetConfState(), snapshot.GetMetadata().GetIndex()
	c.members.changed = c.state.applied
	c.members.takeback = takeback{}
	c.state.sync = image.GetSync()
	c.state.ledger = c.state.ledger.AtSnapshot(image.GetLedger())
	if image.GetLedger() != nil {
		c.emit(noted{ledger: c.state.ledger})
	}
	c.applyTiming(image.GetTiming())
	c.members.bootstrapAt = image.GetBegan()
	c.members.groupID, c.members.whole, c.state.extra = image.GetGroupId(), int(image.GetWhole()), image.GetExtra()
	c.members.former = map[string]uint64{}
	for _, who := range image.GetFormer() {
		c.members.formerly(identityOf(who))
	}
	c.members.names, c.members.witnesses = map[uint64]string{}, map[uint64]bool{}
	for _, id := range image.GetElectorate() {
		c.enroll(id)
	}
	sync := c.state.sync
	clear(c.state.welcomes)
	for _, welcome := range image.GetWelcomes() {
		c.state.welcomes[welcome.GetTo().GetName()] = welcome
		if identityOf(welcome.GetTo()) == c.self {
			sync = welcome // lies before this snapshot, so it will not come with the log
		}
	}
	if sync != nil && identityOf(sync.GetLeader()) != c.self {
		c.emit(surrender{leader: identityOf(sync.GetLeader()), sync: sync.GetSync()})
	}
}

// changeElectorate applies a committed change. Names of the outgoing electorate are kept until it is left.
func (c *core) changeElectorate(cc *raftpb.ConfChangeV2) {
	c.shown.stale = true
	if !c.members.isChangeBack(cc) {
		c.goByLog()
	}
	gaveUp := c.members.gaveUp(cc)
	c.members.conf = c.node.ApplyConfChange(cc)
	c.members.takeback.id, c.members.takeback.counts = gaveUp, false
	if c.giveUp.done && slices.Contains(c.members.conf.GetVoters(), c.id) {
		c.giveUp.done = false // it votes again, so it is not released any more
	}
	c.members.changed = c.node.BasicStatus().GetCommit() // by the electorate before
	// If no entry followed this change, a member would start again without it, and a majority of the new voters would wait for the former ones.
	if c.durable && c.store.latest != c.store.asked {
		c.saveVote()
	}
	c.store.electorateSave = c.store.saves
	if c.rounds != nil {
		c.rounds.grantor.ElectorateChanged()
		c.rounds.governs.underway = false
	}
	if addsVoter(cc) {
		c.members.whole = len(c.members.conf.GetVoters())
	}
	change := &wire.Change{}
	if len(cc.GetContext()) > 0 && proto.Unmarshal(cc.GetContext(), change) == nil {
		c.enroll(change.GetJoins())
		joiner := c.members.memberOf(raftID(change.GetJoins()))
		if c.rounds != nil && c.rounds.opened { // else its own election tells the joiner as well
			c.emit(elected{term: c.term, joiner: &joiner})
		}
	}
	for id := range c.members.names {
		if !c.members.enrolled(id) {
			if c.rounds != nil {
				c.rounds.grantor.Retire(room.Member(c.members.memberOf(id)))
				delete(c.rounds.governs.seats, id)
			}
			c.members.formerly(c.members.memberOf(id))
			delete(c.members.names, id)
			delete(c.members.carriers, id)
			delete(c.members.witnesses, id)
		}
	}
	if c.rounds != nil {
		c.rounds.governs.pending = time.Time{}
	}
	if _, still := c.members.names[c.id]; !still && c.latestOf(c.self.Name) > c.self.Incarnation {
		c.emit(fail{reason: fmt.Errorf("%w: %v was replaced", ErrSuperseded, c.self)})
	} // one that was only removed asks to join its group again once it misses the leader
}

// enroll puts an id into the electorate.
func (c *core) enroll(identity *wire.Identity) {
	id, who := raftID(identity), identityOf(identity)
	c.members.names[id] = who.Name
	if identity.GetWitness() {
		c.members.witnesses[id] = true
	}
	c.members.carriers[id] = max(c.members.carriers[id], who.Incarnation)
	if id == c.id {
		c.number.predecessor = max(c.number.predecessor, who.Incarnation)
		c.members.carriers[id] = c.self.Incarnation
	}
	if p := c.peers.presented[who.Name]; p.id == id {
		c.members.carriers[id] = max(c.members.carriers[id], p.incarnation)
	}
}
