package genleader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/memlog"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// askToJoin asks every peer for the group: a member without state often, until it has some; one that has been without a
// leader for long now and then, since it may have been removed while it was away. The first candidate also begins the
// group if it can.
func (c *core) askToJoin() {
	if c.phase != Gathering && c.phase != Leaderless && c.number.newer == (Member{}) {
		return
	}
	c.at[joinAt] = c.now.Add(c.joinPause())
	for _, name := range slices.Sorted(maps.Keys(c.peers.links)) {
		c.askOne(name)
	}
	c.maybeBegin()
}

// In a large group a member without state asks each peer once when their link comes up, and then rarely: the questions of all members would
// grow with the square of their number. A new leader recalls them: see recallJoiners.
const (
	largeGroup   = 8               // peers
	maxJoinPause = 8 * time.Second // between two questions to one peer
)

// peerCount is how many peers this member has, or expects.
func (c *core) peerCount() int { return max(len(c.peers.links), len(c.candidates)-1, len(c.belong)-1) }

func (c *core) asksRarely() bool { return c.peerCount() >= largeGroup }

// joinPause is the time between two questions to the same peer.
func (c *core) joinPause() time.Duration {
	switch {
	case c.number.newer != (Member{}):
		return joinEvery
	case c.node != nil:
		return c.timing.Election
	case c.asksRarely():
		return min(joinEvery*time.Duration(c.peerCount()), maxJoinPause)
	default:
		return joinEvery
	}
}

func (c *core) askOne(name string) {
	if c.isThin { // a join would make it a learner
		c.post(name, &wire.Packet{What: &wire.Packet_Hello{Hello: c.introduction()}})
		return
	}
	c.post(name, &wire.Packet{What: &wire.Packet_Join{Join: &wire.Join{Hello: c.introduction()}}})
}

// recallJoiners has a new leader admit the members that have asked it before it led, without waiting for their next question.
func (c *core) recallJoiners() {
	if !c.asksRarely() {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(c.peers.joining)) {
		j := c.peers.joining[name]
		if _, enrolled := c.members.names[j.GetId()]; !enrolled && c.members.former[name] < j.incarnation {
			c.rounds.governs.joiners.put(Member{name, j.incarnation}, j.Hello)
		}
	}
}

// mayBootstrap reports whether this member is the one that begins the group.
func (c *core) mayBootstrap() bool {
	if c.open {
		return c.founds
	}
	return c.founders[0] == c.self.Name
}

// maybeBegin starts the group, once, when enough candidates are here that have no state, and nobody that has some. Only
// the first candidate does: two that begin would begin two groups. The first voters are those present, witnesses first,
// then spread over the failure domains, then by rank. An open group begins with one.
func (c *core) maybeBegin() {
	if c.node != nil || c.isThin || !c.mayBootstrap() || c.existingAt() != "" {
		return
	}
	if listensUntil := c.began.Add(c.listenFor); c.now.Before(listensUntil) {
		c.sooner(joinAt, listensUntil)
		return
	}
	for name, incarnation := range c.peers.links {
		who := Member{name, incarnation}
		if unknown := c.peers.presented[name].incarnation != incarnation && !c.peers.isStranger(who); unknown || c.peers.stateful[name] == incarnation {
			return // it may be of the group, which has begun already
		}
	}
	self := &wire.Identity{Name: c.self.Name, Incarnation: c.self.Incarnation, Id: c.id, Witness: c.isWitness}
	var witnesses, others []*wire.Identity
	for _, name := range c.founders {
		hello := c.peers.joining[name]
		if c.open || hello == nil || c.peers.links[name] != hello.incarnation {
			continue
		}
		id := &wire.Identity{Name: name, Incarnation: hello.incarnation, Id: hello.GetId(), Witness: hello.GetWitness()}
		if id.GetWitness() {
			witnesses = append(witnesses, id)
		} else {
			others = append(others, id)
		}
	}
	present := slices.Concat([]*wire.Identity{self}, witnesses, others)
	hasWaited := c.now.Sub(c.began) >= c.listenFor+optionalElections*c.timing.Election
	isEnough := len(present) >= c.expect || (hasWaited && lacksOnlyOptional(c.founders, c.optional, present))
	if !c.open && !isEnough {
		return
	}
	bootstrap := &wire.Bootstrap{Voters: c.firstVoters(append([]*wire.Identity{self}, witnesses...), others), Cluster: c.cluster}
	bootstrap.Began = bootstrapMoment(bootstrap.GetVoters())
	c.openGroup(bootstrap)
	c.members.foundedAt = c.now
	for _, id := range bootstrap.GetVoters()[1:] {
		c.post(id.GetName(), &wire.Packet{What: &wire.Packet_Bootstrap{Bootstrap: bootstrap}})
	}
	c.voter.CampaignAt(c.now)
}

// optionalElections is how many election times the first candidate waits for those of Config.Optional.
const optionalElections = 2

// lacksOnlyOptional reports whether a majority of the founders is present, and all others are optional.
func lacksOnlyOptional(founders, optional []string, present []*wire.Identity) bool {
	isMissed := func(name string) bool {
		return !slices.Contains(optional, name) && !slices.ContainsFunc(present, func(id *wire.Identity) bool { return id.GetName() == name })
	}
	return 2*len(present) > len(founders) && !slices.ContainsFunc(founders, isMissed)
}

// firstVoters fills the seats that remain beside some voters, each from the least represented domain.
func (c *core) firstVoters(voters, others []*wire.Identity) []*wire.Identity {
	names := func(ids []*wire.Identity) (names []string) {
		for _, id := range ids {
			names = append(names, id.GetName())
		}
		return names
	}
	for len(voters) < c.maxVoters && len(others) > 0 {
		next := c.domains.leastRepresented(names(others), names(voters))
		voters = append(voters, others[next])
		others = slices.Delete(others, next, next+1)
	}
	return voters[:min(len(voters), c.maxVoters)]
}

// openGroup starts from the first electorate. It is the same initial state wherever and whenever it is adopted.
func (c *core) openGroup(bootstrap *wire.Bootstrap) {
	if c.node != nil || !c.plausibleBootstrap(bootstrap) {
		return
	}
	conf := &raftpb.ConfState{}
	named := false
	for _, id := range bootstrap.GetVoters() {
		c.enroll(id)
		conf.Voters = append(conf.Voters, raftID(id))
		named = named || (id.GetName() == c.self.Name && raftID(id) == c.id)
	}
	if !named {
		c.members.names, c.members.carriers, c.members.witnesses = map[uint64]string{}, map[uint64]uint64{}, map[uint64]bool{}
		return // another process was meant; the leader will take this one in
	}
	storage := memlog.New(c.imageNow)
	first := &raftpb.Snapshot{Metadata: &raftpb.SnapshotMetadata{ConfState: conf, Index: new(uint64(1)), Term: new(max(1, bootstrap.GetBegan()))}}
	if err := storage.ApplySnapshot(first); err != nil {
		c.emit(fail{reason: fmt.Errorf("genleader: the group's first state was refused: %w", err)})
		return
	}
	c.members.first, c.members.conf, c.members.groupID, c.members.whole = bootstrap, conf, groupIDOf(bootstrap), len(conf.GetVoters())
	c.members.bootstrapAt = bootstrap.GetBegan()
	if c.members.bootstrapAt > 0 { // the first election is above it
		_ = storage.SetHardState(&raftpb.HardState{Term: new(c.members.bootstrapAt), Commit: new(uint64(1))})
	}
	c.state.extra = c.members.bootstrapAt * indexesPerMilli
	c.begin(storage, 1)
	c.saveFirst(first)
}

// takeJoin answers a member that looks for its group: with the beginning of the group if it was part of it and has no
// state, or with a place in the electorate if this member leads.
func (c *core) takeJoin(from Member, hello *wire.Hello) {
	if !c.meet(from, hello) {
		return
	}
	fresh := hello.GetGroupId() == 0
	if fresh {
		told := c.peers.joining[from.Name] != nil && c.peers.joining[from.Name].stranded
		c.peers.joining[from.Name] = &joiner{from.Incarnation, hello, told}
		c.shown.stale = c.shown.stale || c.seeded() // the view names those that are missing
	}
	if c.node == nil {
		c.maybeBegin()
		return
	}
	_, member := c.members.names[hello.GetId()]
	if c.rounds != nil && !member {
		c.admit(from, hello)
		return
	}
	if !fresh {
		return
	}
	for _, id := range c.members.first.GetVoters() {
		if id.GetName() == from.Name && raftID(id) == hello.GetId() {
			c.post(from.Name, &wire.Packet{What: &wire.Packet_Bootstrap{Bootstrap: c.members.first}})
			return
		}
	}
	c.tellLoss(from)
}

const (
	maxAppend   = 1 << 20 // bytes of entries in one message
	maxInflight = 8 << 20 // bytes of entries on their way to one member, not counting the last message
)

// begin makes the raft node. An empty storage is a member that a leader will bring up to date.
func (c *core) begin(storage *memlog.Log, applied uint64) {
	node, err := raft.NewRawNode(&raft.Config{
		ID:                        c.id,
		ElectionTick:              c.electionTicks,
		HeartbeatTick:             1,
		Storage:                   storage,
		Applied:                   applied,
		MaxSizePerMsg:             maxAppend,
		MaxCommittedSizePerReady:  applySlice,
		MaxInflightMsgs:           256,
		MaxInflightBytes:          maxInflight,
		MaxUncommittedEntriesSize: maxUncommitted,
		CheckQuorum:               true,
		PreVote:                   true,
		AsyncStorageWrites:        true,
		StepDownOnRemoval:         true, // a leader that carries out its own removal may open no term any more
		DisableProposalForwarding: true, // a broadcast is for the log of its own term: see pendingCall
		Logger:                    cmp.Or[raft.Logger](c.raftLog, silent{}),
	})
	if err != nil {
		c.emit(fail{reason: fmt.Errorf("genleader: raft refused its configuration: %w", err)})
		return
	}
	c.node, c.log, c.state.applied = node, storage, applied
	c.at[joinAt] = time.Time{}
	c.enter(Leaderless)
	c.voter.Restart(c.moment())
	c.turn.touch()
}

// silent discards what raft logs. A panic of raft stays one.
type silent struct{}

func (silent) Debug(...any)              {}
func (silent) Debugf(string, ...any)     {}
func (silent) Error(...any)              {}
func (silent) Errorf(string, ...any)     {}
func (silent) Info(...any)               {}
func (silent) Infof(string, ...any)      {}
func (silent) Warning(...any)            {}
func (silent) Warningf(string, ...any)   {}
func (silent) Fatal(v ...any)            { panic(fmt.Sprint(v...)) }
func (silent) Fatalf(f string, v ...any) { panic(fmt.Sprintf(f, v...)) }
func (silent) Panic(v ...any)            { panic(fmt.Sprint(v...)) }
func (silent) Panicf(f string, v ...any) { panic(fmt.Sprintf(f, v...)) }

// resume goes on where an earlier process of this member stopped. That one may have acknowledged a leader until this very
// moment, and this one must not say less.
func (c *core) resume(kept *Stored) {
	c.lease.Resume(c.now)
	log := memlog.New(c.imageNow)
	if err := kept.fill(log); err != nil {
		c.emit(fail{reason: fmt.Errorf("%w: the log that was kept does not fit together: %w", ErrStorage, err)})
		return
	}
	c.store.asked, c.store.latest, c.store.promised, c.store.logEnd = kept.State, kept.State, kept.State.GetTerm(), kept.last()
	c.peers.holdings = holdingsStoredWith(kept.State)
	c.store.holdings = c.peers.holdings
	c.store.wrote(kept.Entries) // or the log of a member that is often restarted would only grow
	c.begin(log, kept.base())
	c.at[joinAt] = c.now.Add(2 * c.timing.Election) // it may have been removed while it was away
	if kept.Snapshot == nil {
		return // it had just been taken in: the leader will go on
	}
	c.emit(restoreKept{})
	c.takeUp(kept.Snapshot)
	if c.renumbers && c.number.predecessor >= c.self.Incarnation { // it is gone, since this member has its storage
		c.renumber(Member{c.self.Name, c.number.predecessor})
	}
	if c.state.sync == nil && kept.base() == 1 { // whoever did not store how the group began may still ask
		c.members.first = &wire.Bootstrap{Voters: c.image().GetElectorate(), Cluster: c.cluster, Began: c.members.bootstrapAt}
	}
}
