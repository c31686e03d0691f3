package genleader

import (
	"cmp"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// inspect describes this member's part of the group as of now.
func (c *core) inspect() Inspection {
	in := Inspection{
		Self: c.self, View: c.look(), Applied: c.state.applied, PendingCalls: c.calls.Len(), Hibernating: c.hibernation.asleep,
		Leases: c.lease.Holds(c.now), LeaseUntil: c.lease.Until(), Delays: Delays{RoundTrip: c.voter.Watch.RoundTrip(), Write: c.delays.Write()},
	}
	if c.leases { // other groups may hibernate between two heartbeats
		in.Delays.Stall = c.delays.Stall()
	}
	if c.rounds == nil {
		in.LeaderHeard = c.shown.leaderHeard
	} else {
		in.Strained = c.rounds.grantor.StrainedAt()
	}
	if c.node == nil {
		in.Peers = c.inspectOutline()
		return in
	}
	status := c.node.Status()
	in.Commit = status.GetCommit()
	c.inspectLog(&in)
	for _, id := range c.members.memberIDs() {
		if id == c.id {
			continue
		}
		p := Peer{Member: c.members.memberOf(id), Linked: c.peers.reaches(c.members.names[id], id)}
		if c.rounds != nil {
			inspectProgress(&p, status.Progress[id])
		}
		c.inspectContact(&p)
		in.Peers = append(in.Peers, p)
	}
	for _, who := range c.thinMembers {
		p := Peer{Member: who, Linked: c.peers.links[who.Name] == who.Incarnation}
		c.inspectContact(&p)
		in.Peers = append(in.Peers, p)
	}
	return in
}

func (c *core) inspectLog(in *Inspection) {
	last, err := c.log.LastIndex()
	if err != nil {
		return
	}
	in.LastIndex, in.Snapshot = last, c.log.First()-1
	in.LogEntries, in.LogBytes = c.log.Len(), int(c.log.Bytes())
}

// inspectOutline lists the electorate as a thin member knows it.
func (c *core) inspectOutline() (peers []Peer) {
	for _, id := range c.members.memberIDs() {
		p := Peer{Member: c.members.memberOf(id), Linked: c.peers.reaches(c.members.names[id], id)}
		c.inspectContact(&p)
		peers = append(peers, p)
	}
	return peers
}

// inspectProgress adds what only a leader knows.
func inspectProgress(p *Peer, progress tracker.Progress) {
	p.Match, p.Next = progress.Match, progress.Next
	if progress.Inflights != nil {
		p.Inflight = progress.Inflights.Count()
	}
	switch progress.State {
	case tracker.StateProbe:
		p.Progress = Probing
	case tracker.StateReplicate:
		p.Progress = Replicating
	case tracker.StateSnapshot:
		p.Progress = Snapshotting
	}
}

// inspectContact adds whether a member has left, and when it was heard last: by a leader every member, by others their leader.
func (c *core) inspectContact(p *Peer) {
	p.HasLeft = c.peers.left[p.Member]
	if c.rounds == nil {
		if p.Member == c.members.memberOf(c.leader) {
			p.LastContact = c.shown.leaderHeard
		}
		return
	}
	h := c.rounds.grantor.Contact(room.Member(p.Member))
	p.LastContact, p.Leased = h.At, h.Leased
	p.State = c.stateOf(p.Member, h)
	if p.State != Up {
		p.SafeAt = c.rounds.grantor.SafeAt(room.Member(p.Member))
	}
}

// publish tells of a changed view.
func (c *core) publish() {
	if !c.shown.stale {
		return
	}
	c.shown.stale = false
	c.compareMembers()
	if view := c.look(); !view.equal(c.shown.view) {
		c.compareViews(c.shown.view, view)
		c.shown.view = view
		c.emit(announce{view: view})
	}
}

// look is the view as of now.
func (c *core) look() View {
	v := View{Phase: c.phase, Term: c.term, LogLoss: c.loss(), Stalled: c.knownStalls()}
	v.Problem = cmp.Or(c.store.storageErr, c.store.forked, v.LogLoss.String(), c.sender.Problem(), c.restoreWait(), c.strangeness(), c.numbering(), c.noLeaderReason())
	if c.members.bootstrapAt != 0 {
		v.Bootstrapped = time.UnixMilli(int64(c.members.bootstrapAt)).UTC()
	}
	if c.leader != 0 {
		v.Leader = c.members.memberOf(c.leader)
	}
	v.Voters, v.Learners = c.members.membersOf(c.members.voterIDs()), c.members.membersOf(c.members.learnerIDs())
	v.Changing = len(c.members.conf.GetVotersOutgoing()) > 0
	if c.phase == Leading {
		v.Members, v.ForeignSafeAt = c.memberStatuses()
		v.Thin = c.thinMembers
	}
	return v
}

// What happens to the group is told where it shows; what can be seen by comparing (members, voters, problems) is told
// when it has changed, whatever changed it.

// doubtTransfer notes that leadership is being handed over, which only raft's own messages show.
func (c *core) doubtTransfer(m *raftpb.Message, status raft.BasicStatus) {
	handed := m.GetType() == raftpb.MsgTimeoutNow || (m.GetType() == raftpb.MsgVote && string(m.GetContext()) == "CampaignTransfer")
	if handed && status.GetTerm() > c.term {
		c.doubtLeader(Transferred)
	}
}

// doubtQuorum notes that a tick has ended this member's leadership.
func (c *core) doubtQuorum() {
	if c.node.BasicStatus().RaftState != raft.StateLeader {
		c.doubtLeader(QuorumLost)
	}
}

// leaderIs compares what raft says with what was told, and is called before the core takes it over.
func (c *core) leaderIs(leader, term uint64) {
	if leader == c.leader && term == c.term {
		return
	}
	n := &c.shown.notices
	if c.leader != 0 {
		lost := LeaderLost{Leader: n.led, Term: c.term}
		if n.doubt.leader == c.leader && n.doubt.term == c.term {
			lost.Reason = n.doubt.why
		}
		c.tell(lost)
	}
	n.doubt = doubt{}
	switch {
	case leader == 0:
	case leader == c.id:
		n.led = c.self
		c.tell(Elected{Term: term})
	default:
		n.led = c.processOf(leader)
		c.tell(Surrendered{Leader: n.led, Term: term})
	}
}

func (c *core) compareViews(was, is View) {
	if !slices.Equal(was.Voters, is.Voters) {
		c.tell(VotersChanged{Voters: slices.Clone(is.Voters)})
	}
	if was.Problem != is.Problem {
		c.tell(ProblemSeen{Problem: is.Problem})
	}
}

// compareMembers tells who belongs to the group since it was told last, and whose process has ended.
func (c *core) compareMembers() {
	n := &c.shown.notices
	members := make([]Member, 0, len(c.members.names))
	for _, id := range c.members.memberIDs() {
		who := c.members.memberOf(id)
		members = append(members, who)
		if !slices.Contains(n.members, who) {
			c.tell(MemberJoined{who})
		}
	}
	for _, who := range n.members {
		if slices.Contains(members, who) {
			continue
		}
		reason := ErrRemoved
		if slices.ContainsFunc(members, func(m Member) bool { return m.Name == who.Name }) {
			reason = ErrReplaced
		}
		c.tell(MemberLeft{Member: who, Reason: reason})
	}
	n.members = members
	down := map[Member]bool{}
	for _, who := range members {
		reason := c.peers.knownEnd(who)
		if reason == nil {
			continue
		}
		if down[who] = true; !n.down[who] {
			c.tell(MemberDown{Member: who, Reason: reason})
		}
	}
	n.down = down
}
