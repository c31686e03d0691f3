package genleader

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Leadership is handed over for three reasons: because somebody commands it, because the leader leaves, and by rank. The
// leader hands over by rank to the highest candidate above it, once that one has been ready for preferAfter without a
// break; a witness does so as soon as any other has been ready for some heartbeats. A leader that came by command
// stays. After a hand-over that failed the next one waits twice as long. A voter that lacks links to thin members is passed over.
//
//	leader: appoint (by command), TimeoutNow --> candidate: votes, leads in the next term
//
// Meanwhile the leader adds nothing to the log. What was to be added waits: if the hand-over succeeds its callers' members
// ask the next leader, as after any change of leader; if it fails it is added then.

const (
	witnessHeartbeats = 3 // for which another must have been ready before a witness hands over
	mostDoubled       = 6 // hand-overs by rank that fail double the wait so many times
)

// transfer takes a local caller's command.
func (c *core) transfer(ev transferAsked) {
	if c.phase == Departed {
		c.emit(transferred{seq: ev.seq, err: ErrStopped})
		return
	}
	c.moves.asked[ev.seq] = &transferWait{name: ev.name}
}

// pumpTransfers ends the wait of those who see their leader, and asks the present one for all others, again when it is
// another and now and then.
func (c *core) pumpTransfers() {
	if len(c.moves.asked) == 0 {
		c.at[transferAt] = time.Time{}
		return
	}
	again := c.due(transferAt)
	for _, seq := range slices.Sorted(maps.Keys(c.moves.asked)) {
		t := c.moves.asked[seq]
		if c.leader == 0 || (c.phase != Following && c.phase != Leading) {
			continue
		}
		if c.members.names[c.leader] == t.name {
			c.publish() // whoever hears that it is done sees it too
			c.endTransfer(seq, nil)
			continue
		}
		if t.asked && t.leader == c.leader && t.term == c.term && !again {
			continue
		}
		t.asked, t.leader, t.term = true, c.leader, c.term
		if c.rounds != nil {
			c.takeTransfer(From{Member: c.self, Seq: seq}, t.name)
			continue
		}
		c.post(c.members.names[c.leader], &wire.Packet{What: &wire.Packet_TransferAsk{TransferAsk: &wire.TransferAsk{Seq: seq, Name: t.name}}})
	}
	if c.at[transferAt].IsZero() {
		c.at[transferAt] = c.now.Add(c.timing.Election)
	}
}

func (c *core) endTransfer(seq uint64, err error) {
	if _, waits := c.moves.asked[seq]; waits {
		delete(c.moves.asked, seq)
		c.emit(transferred{seq: seq, err: err})
	}
}

// abandonTransfer ends a wait whose caller has waited long enough.
func (c *core) abandonTransfer(seq uint64) {
	if t, waits := c.moves.asked[seq]; waits && !t.asked {
		c.endTransfer(seq, ErrNoLeader)
	}
	c.endTransfer(seq, ErrNotTransferred)
}

// takeTransfer is the leader's answer to a command: a refusal, or a hand-over, whose success the caller's member sees.
func (c *core) takeTransfer(asker From, name string) {
	if c.rounds == nil || !c.rounds.opened {
		return // it is asked again
	}
	to, why := c.transferable(name)
	h := c.rounds.handover
	switch {
	case why != wire.TransferAnswer_FAILED:
		c.answerTransfer(asker, why)
	case to == c.id:
	case h == nil:
		c.post(name, &wire.Packet{What: &wire.Packet_Appoint{Appoint: &wire.Appoint{Term: c.term}}})
		c.handOver(to, asker)
	case h.to == to:
		h.asker = asker
	default:
		c.answerTransfer(asker, wire.TransferAnswer_FAILED)
	}
}

// transferable finds the voter of a name that may lead now, or why there is none.
func (c *core) transferable(name string) (uint64, wire.TransferAnswer_Why) {
	id := c.members.idNamed(name)
	switch {
	case id == 0:
		return 0, wire.TransferAnswer_UNKNOWN
	case !slices.Contains(c.members.conf.GetVoters(), id):
		return 0, wire.TransferAnswer_NO_VOTER
	case c.members.witnesses[id]:
		return 0, wire.TransferAnswer_WITNESS
	case id != c.id && !c.ready(id):
		return 0, wire.TransferAnswer_NOT_READY
	default:
		return id, wire.TransferAnswer_FAILED
	}
}

func (c *core) answerTransfer(to From, why wire.TransferAnswer_Why) {
	switch {
	case to == From{}:
	case to.Member == c.self:
		c.endTransfer(to.Seq, transferError(why))
	default:
		c.postTo(to.Member, &wire.Packet{What: &wire.Packet_TransferAnswer{TransferAnswer: &wire.TransferAnswer{Seq: to.Seq, Why: why}}})
	}
}

// transferAnswered takes a refusal of the leader that was asked last. One that was asked before may have led no more when it
// refused, and does not know what the other does.
func (c *core) transferAnswered(from Member, a *wire.TransferAnswer) {
	if t, waits := c.moves.asked[a.GetSeq()]; waits && t.asked && c.idOf(from) == t.leader {
		c.endTransfer(a.GetSeq(), transferError(a.GetWhy()))
	}
}

func transferError(why wire.TransferAnswer_Why) error {
	switch why {
	case wire.TransferAnswer_UNKNOWN:
		return ErrUnknownMember
	case wire.TransferAnswer_NO_VOTER:
		return ErrNotVoter
	case wire.TransferAnswer_WITNESS:
		return ErrWitness
	case wire.TransferAnswer_NOT_READY:
		return ErrNotReady
	default:
		return ErrNotTransferred
	}
}

func (c *core) handOver(to uint64, asker From) {
	c.rounds.handover = &handover{to: to, asker: asker, by: c.now.Add(c.timing.Election + 2*c.timing.Heartbeat)}
	c.node.TransferLeader(to)
	c.turn.touch()
}

// appoint notes that the leader of a term means this member to lead next.
func (c *core) appoint(from Member, a *wire.Appoint) {
	if c.node == nil || c.leader == 0 || c.idOf(from) != c.leader || a.GetTerm() != c.term {
		return
	}
	c.moves.appointed, c.moves.before = c.term+1, nil
	for _, id := range a.GetBefore() {
		c.moves.before = append(c.moves.before, identityOf(id))
	}
}

// judgeHandover notes that a hand-over has failed: this member leads still, and raft tries no more.
func (c *core) judgeHandover() {
	h := c.rounds.handover
	if h == nil || (c.handing() && c.now.Before(h.by)) {
		return
	}
	c.rounds.handover = nil
	c.rounds.governs.failed++
	c.answerTransfer(h.asker, wire.TransferAnswer_FAILED)
	c.turn.touch() // what waited goes on
}

// prefer hands over by rank if it is time to.
func (c *core) prefer() {
	g, to := &c.rounds.governs, c.dueSuccessor()
	if to != 0 && c.leases && !c.standsIn() {
		g.rollCall = g.rollCall.among(c.shown.view.Members, c.self)
		if len(g.rollCall) > 0 {
			return
		}
	}
	g.rollCall = nil
	if to == 0 {
		return
	}
	appoint := &wire.Appoint{Term: c.term}
	for _, m := range append(slices.Clone(g.passed), c.self) {
		appoint.Before = append(appoint.Before, &wire.Identity{Name: m.Name, Incarnation: m.Incarnation})
	}
	c.post(c.members.names[to], &wire.Packet{What: &wire.Packet_Appoint{Appoint: appoint}})
	c.handOver(to, From{})
}

// dueSuccessor is the voter to which a hand-over by rank is due, or zero.
func (c *core) dueSuccessor() uint64 {
	if c.rounds.handover != nil || !c.mayChange() || !c.at[leaveBy].IsZero() {
		return 0
	}
	needs := c.preferAfter
	if c.standsIn() {
		needs = witnessHeartbeats * c.timing.Heartbeat
	} else if needs < 0 || c.rounds.governs.appointed {
		return 0
	} else if c.leases && awaitsLeaseEnd(c.shown.view.Members, c.now.Add(-c.timing.Election)) {
		return 0
	}
	led := time.Duration(c.rounds.governs.heartbeats) * c.timing.Heartbeat
	if led >= preferElections*c.timing.Election && !slices.Contains(c.candidates, c.self.Name) {
		c.rounds.governs.passed = nil // whoever has handed over to it may have another list by now
	}
	needs <<= min(c.rounds.governs.failed, mostDoubled)
	if to := c.successor(); to != 0 && time.Duration(c.rounds.governs.seatOf(to).steady)*c.timing.Heartbeat >= needs {
		return to
	}
	return 0
}

// A rollCall has the members that have not answered since a hand-over by rank fell due; nil: none is due. A lost member counts as up for
// half a lease. The roll call holds the hand-over back for that time, and awaitsLeaseEnd from then on.
type rollCall map[Member]bool

// among begins a roll call of the other members that are up, or goes on with those that still are.
func (r rollCall) among(members []MemberStatus, self Member) rollCall {
	awaited := rollCall{}
	for _, m := range members {
		isAwaited := r == nil || r[m.Member]
		if isAwaited && m.State == Up && m.Member != self {
			awaited[m.Member] = true
		}
	}
	return awaited
}

// isCompletedBy takes a member's answer, and reports whether it was the last one missing.
func (r rollCall) isCompletedBy(who Member) bool {
	wasAwaited := r[who]
	delete(r, who)
	return wasAwaited && len(r) == 0
}

// awaitsLeaseEnd reports whether the lease of a lost member has outlasted a time. A new leader would wait for that lease all over again,
// and so put off the failover.
func awaitsLeaseEnd(members []MemberStatus, at time.Time) bool {
	return slices.ContainsFunc(members, func(m MemberStatus) bool {
		isLost := m.State == Suspect || m.State == Dead
		return isLost && !m.Ended && m.SafeAt.After(at)
	})
}

// successor is the highest voter above this one that is ready, or zero. One that has just become ready is waited for
// rather than passed over for a lower one, which would be two changes in a row. Nobody is one that has handed over itself
// since the last election: where the lists of candidates differ, leadership would go round and round.
func (c *core) successor() uint64 {
	best := c.id
	for _, id := range c.members.voterIDs() {
		isFit := !c.members.witnesses[id] && c.ready(id) && (c.missingLinks(id) == 0 || c.dropped(c.self.Name))
		if isFit && c.compareRank(id, best) < 0 && !slices.Contains(c.rounds.governs.passed, c.members.memberOf(id)) {
			best = id
		}
	}
	if best == c.id {
		return 0
	}
	return best
}

// missingLinks is how many links a voter has fewer than this leader. So many members might be without a leader if that voter led.
func (c *core) missingLinks(id uint64) int {
	if links := c.rounds.governs.seatOf(id).links; links > 0 {
		return max(0, len(c.peers.links)-links)
	}
	return 0
}

func (c *core) compareHeirs(a, b uint64) int {
	return cmp.Or(cmp.Compare(c.missingLinks(a), c.missingLinks(b)), c.compareRank(a, b))
}

// heir is whom a leader that leaves hands over to: the best voter that is ready, else the best that is linked.
func (c *core) heir() uint64 {
	voters := slices.DeleteFunc(c.members.voterIDs(), func(id uint64) bool { return id == c.id || !c.peers.reaches(c.members.names[id], id) })
	slices.SortFunc(voters, c.compareHeirs)
	if at := slices.IndexFunc(voters, c.ready); at >= 0 {
		return voters[at]
	}
	if len(voters) > 0 {
		return voters[0]
	}
	return 0
}

// leave hands leadership over if there is somebody to take it. The goodbye follows when the outcome of this member's calls is known.
func (c *core) leave() {
	if c.phase == Departed || !c.at[leaveBy].IsZero() {
		return
	}
	c.at[leaveBy] = c.now.Add(c.timing.Election)
	if c.rounds == nil {
		return
	}
	if to := c.heir(); to != 0 {
		c.handOver(to, From{})
	} else {
		c.at[leaveBy] = c.now
	}
}

func (c *core) mayDepart() bool {
	if c.phase == Departed || c.at[leaveBy].IsZero() {
		return false
	}
	return c.due(leaveBy) || c.rounds == nil && !c.calls.AwaitsOutcome()
}

func (c *core) depart() {
	c.at[leaveBy] = time.Time{}
	c.enter(Departed)
	for _, name := range slices.Sorted(maps.Keys(c.peers.links)) {
		c.post(name, &wire.Packet{What: &wire.Packet_Bye{Bye: &wire.Bye{}}})
	}
	c.carryOut(c.calls.Stop()...)
	c.carryOut(c.reads.Stop()...)
	for _, seq := range slices.Sorted(maps.Keys(c.moves.asked)) {
		if c.moves.asked[seq].asked {
			c.endTransfer(seq, errLost)
		} else {
			c.endTransfer(seq, ErrStopped)
		}
	}
	c.carryOut(c.polls.Stop(ErrStopped)...)
	c.emit(departed{})
}
