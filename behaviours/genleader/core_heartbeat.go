package genleader

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// heartbeat governs, and begins a round, which carries the grants that are confirmed by now.
func (c *core) heartbeat() {
	if c.rounds == nil {
		return
	}
	c.shown.stale = true // silence changes the view without an event
	if room.Passed(&c.rounds.tickAt, c.now) {
		// Raft counts these to know whether a majority still answers, so they keep their pace when heartbeats come
		// faster.
		for due := c.rounds.ticksDue(c.electionTicks, c.timing); due > 0 && c.node.BasicStatus().Lead == c.id; due-- {
			c.node.Tick()
		}
		c.rounds.governs.ticked()
		c.doubtQuorum()
		c.turn.touch()
		if c.observeRole(); c.rounds == nil {
			return
		}
		c.govern()
		c.rounds.regularAt = c.now
	}
	c.admitNext()
	c.beginRound()
}

// beginRound sends a regular round to everybody of the electorate, and a hurried one to those who need it: see core_hurry.go.
func (c *core) beginRound() {
	r := c.rounds
	if r.tickAt.IsZero() {
		r.tickAt = room.OnGrid(c.grid, c.now, c.timing.Heartbeat)
	}
	m, self := c.moment(), room.Member(c.self)
	r.grantor.Gather(m, &c.lease, len(c.members.names), c.members.isLarge())
	r.grantor.BeginRound(m, self, &c.lease, c.stalls.own())
	own := &wire.Heartbeat{Reached: c.store.logEnd}
	c.grant(c.self, own)
	c.takeGrant(own)
	r.grantor.SetLeased(self, c.lease.Content(c.now))

	unanswered, roundTrip := r.grantor.Pace(m, c.members.voters(), !c.durable || c.store.promised >= c.term)
	c.voter.Watch.Paced(r.grantor.WatchTiming(m, &c.timings, &c.lease, c.awaitsLease(c.id)), c.leases, unanswered, roundTrip)
	if c.members.isLarge() && r.grantor.WatchStrain(m, c.lease.Holds(c.now)) {
		c.voter.Watch.AskForPatience(m.Timing)
	}
	c.delays.Heartbeat(m, c.term)
	c.noteStalls(r.grantor.Stalled(func(who room.Member) bool { return who == self || c.peers.links[who.Name] == who.Incarnation }))

	if c.durable {
		c.peers.holdings = c.peers.holdings.with(holdingsOf(c.node, c.log, c.members.carriers))
	}
	c.store.heldByAll = heldByAll(c.node)
	offered := c.offerHibernation()
	regular, skipped := !c.now.Before(r.regularAt), false
	for _, id := range c.members.memberIDs() {
		name := c.members.names[id]
		if id == c.id || !c.peers.reaches(name, id) {
			continue
		}
		heartbeat := &wire.Heartbeat{Term: c.term, Round: r.grantor.Round(), Reached: c.store.logEnd, HibernateAt: offered, Stalled: c.stalls.told}
		owed := regular || !c.members.isLearner(id)
		if owed || c.awaitsLease(id) {
			c.grant(Member{name, c.peers.links[name]}, heartbeat)
		}
		greeting := &c.rounds.governs.seatOf(id).greeting
		greets := !r.grantor.Named(name).Known() && greeting.due(c.now)
		if !owed && !greets && !heartbeat.GetGranted() {
			skipped = true
			continue
		}
		greeting.send(c.now, r.grantor.HurriedPause(m))
		c.voter.Watch.Tell(heartbeat)
		heartbeat.RoundTrip = max(heartbeat.RoundTrip, int64(r.grantor.StrainedTrip(m)))
		if !c.members.isLearner(id) {
			heartbeat.Holdings = c.peers.holdings
		}
		heartbeat.HeldByAll = c.store.heldByAll
		heartbeat.Released, heartbeat.Withheld = c.releases(id)
		c.post(name, &wire.Packet{What: &wire.Packet_Heartbeat{Heartbeat: heartbeat}})
	}
	skipsThin, hurriesThin := c.heartbeatThin(regular)
	if !skipped && !skipsThin {
		r.regularAt = room.OnGrid(c.grid, c.now, r.grantor.RegularPause(m, c.voter.Watch.RoundTrip()))
	}
	c.at[heartbeatAt] = r.regularAt
	if hurriesThin || slices.ContainsFunc(c.members.memberIDs(), c.gainsByHurry) {
		c.at[heartbeatAt] = c.now.Add(r.grantor.HurriedPause(m))
	}
}

// ackHeard takes a member's answer to a heartbeat of this very term.
func (c *core) ackHeard(from Member, a *wire.Ack) {
	if c.isThinMember(from) {
		c.thinAckHeard(from, a)
	} else {
		c.electorAckHeard(from, a)
	}
	if c.rounds != nil && c.rounds.governs.rollCall.isCompletedBy(from) && !c.beside {
		c.prefer() // by the next heartbeat, a member may be lost unnoticed
	}
}

// electorAckHeard takes the answer of a member of the electorate.
func (c *core) electorAckHeard(from Member, a *wire.Ack) {
	id := c.idOf(from)
	if c.rounds == nil || a.GetTerm() != c.term && !a.GetStalled() || c.members.names[id] != from.Name || c.members.carriers[id] > from.Incarnation {
		return
	}
	wasLeased := c.rounds.grantor.Contact(room.Member(from)).Leased
	overtaken := c.rounds.grantor.Acked(c.moment(), c.members.voters(), room.Member(from), id, a)
	if a.GetTerm() != c.term {
		return
	}
	c.shown.stale = c.shown.stale || wasLeased != a.GetLeased()
	c.rounds.governs.answeredHeartbeat(c.now, id, a.GetApplied())
	c.rounds.governs.seatOf(id).links = int(a.GetLinks())
	// Every answer repeats its word on the vote. That of an overtaken answer may have been taken back, and acted on.
	if !c.beside && !overtaken {
		c.noteLeaving(id, a.GetGivingUp())
	}
	if c.members.isLearner(id) && c.awaitsLease(id) {
		c.hurry()
	}
	if !c.beside && len(c.turn.waiting.entries) > 0 && !c.mustWait() {
		c.turn.touch()
	}
	c.agreed(id, a.GetHibernates())
}

// heard takes a leader's heartbeat: an answer with a fresh stamp, and a longer lease if one was granted.
func (c *core) heard(from Member, b *wire.Heartbeat) {
	if c.node == nil || c.phase == Departed {
		return
	}
	status, id := c.node.BasicStatus(), c.idOf(from)
	follows := status.Lead == id || c.voter.Watch.Leader() == id && c.voter.Watch.Term() == b.GetTerm()
	if id == 0 || status.GetTerm() != b.GetTerm() || !follows || c.peers.knownEnd(from) != nil {
		return // a voter of a later term must never support an earlier one again
	}
	c.delays.Heartbeat(c.moment(), b.GetTerm())
	c.voter.Watch.Heard(id, b, c.now)
	c.leaderSpoke(b.GetTerm())
	c.noteStalls(b.GetStalled())
	c.peers.holdings = c.peers.holdings.with(b.GetHoldings())
	c.store.heldByAll = b.GetHeldByAll()
	// It might forget a term that is not stored, and support an earlier leader after all.
	if c.durable && c.store.promised < b.GetTerm() {
		c.reportStall(from.Name)
		return
	}
	c.lease.Supports(b.GetTerm(), c.now)
	c.takeGrant(b)
	c.giveUp.heard(b)
	c.acknowledge(from.Name, b.GetTerm(), b.GetRound(), c.follow(b.GetHibernateAt()))
}

// noteLeaving notes, on a leader, whether a member gives up its vote.
func (c *core) noteLeaving(id, number uint64) {
	if s := c.rounds.governs.seatOf(id); s.leaving != number {
		s.leaving, s.leavingSince = number, c.now
		c.changeNow()
	}
}

// govern runs with each heartbeat that counts: it keeps the accounts and makes the one change that is due, if any is.
func (c *core) govern() {
	g := &c.rounds.governs
	c.judgeHandover()
	if !c.rounds.opened {
		return
	}
	if g.heartbeats == 0 {
		g.before, g.lately = c.state.applied, c.state.applied
	}
	if g.heartbeats++; g.heartbeats%max(1, int(c.timing.Election/c.timing.Heartbeat/2)) == 0 {
		g.before, g.lately = g.lately, c.state.applied
	}
	c.rounds.governs.answeredHeartbeat(c.now, c.id, c.state.applied)
	heardAll := time.Duration(g.heartbeats)*c.timing.Heartbeat > c.timing.Election // before, silence may be due to the election
	for _, id := range c.members.memberIDs() {
		s := c.rounds.governs.seatOf(id)
		if id != c.id {
			s.missed++
		}
		if s.steady++; !c.ready(id) {
			s.steady = 0
		}
		if heardAll && !c.healthy(id) {
			s.unwell = c.now
		}
	}
	c.endJointChange()
	c.changeNow()
	c.proposeTiming()
	c.rounds.grantor.SampleCommit(c.moment(), c.began, c.node.BasicStatus().GetCommit())
	c.rounds.throttled = false
	for id, s := range g.seats {
		if c.rounds.grantor.HoldsBack(c.moment(), s.applied, s.advanced) && c.healthy(id) {
			c.rounds.throttled = true
		}
	}
	c.handOverIfStalled()
	c.handOverToLeave()
	c.prefer()
}

func (c *core) withhold(ev withheld) {
	if c.rounds != nil && c.term == ev.term {
		members := make([]room.Member, len(ev.members))
		for i, who := range ev.members {
			members[i] = room.Member(who)
		}
		c.rounds.grantor.Withhold(members)
		c.shown.stale = true
	}
}
