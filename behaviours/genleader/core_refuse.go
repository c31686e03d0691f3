package genleader

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Protocol is the version of what the log and the packets mean. Members that understood the log differently would not stay
// equal.
const Protocol = 3

// A member tells each peer who it is before anything else. A peer of another cluster, one whose state goes back to another
// bootstrap of a cluster of this name, one of another protocol, or one from far ahead of this member's clock is a
// stranger: nothing that it says is heard, and the view names it. A stranger that has no state yet is told by those
// that have, and ends; that way one that is configured wrongly does not end those that are about to begin a group. An
// earlier process of a name is told that a later one is known: see superseded.

// introduction is what a member says of itself.
func (c *core) introduction() *wire.Hello {
	h := &wire.Hello{
		Id: c.id, Cluster: c.cluster, GroupId: c.members.groupID, Witness: c.isWitness, Protocol: Protocol, Durable: c.durable, OddSeats: true,
		Thin: c.isThin, ConfirmsCasts: true,
	}
	if c.log != nil {
		end := c.end()
		h.LastTerm, h.LastIndex = end.term, end.index
	}
	return h
}

// meet takes a peer's word on who it is, and says whether it may be one of this group.
func (c *core) meet(from Member, h *wire.Hello) bool {
	otherGroup := c.members.groupID != 0 && h.GetGroupId() != 0 && h.GetGroupId() != c.members.groupID
	if h.GetCluster() != c.cluster || otherGroup || h.GetProtocol() != Protocol {
		c.shown.stale = true
		c.peers.strangers[from.Name] = stranger{incarnation: from.Incarnation, cluster: h.GetCluster(), protocol: h.GetProtocol()}
		if c.node != nil && h.GetGroupId() == 0 && h.GetCluster() != c.cluster {
			c.refuse(from, &wire.Refused{Cluster: c.cluster})
		}
		return false
	}
	if ahead := c.aheadOfClock(from.Incarnation); ahead > 0 {
		c.shown.stale = true
		c.peers.strangers[from.Name] = stranger{incarnation: from.Incarnation, cluster: c.cluster, protocol: Protocol, ahead: ahead}
		c.refuse(from, &wire.Refused{Ahead: int64(ahead)})
		return false
	}
	if index := c.peers.holdings.lackedBy(from, h); index > 0 {
		c.shown.stale = true
		c.peers.strangers[from.Name] = stranger{incarnation: from.Incarnation, cluster: c.cluster, protocol: Protocol, isOldCopy: true}
		c.refuse(from, &wire.Refused{HadStored: index})
		return false
	}
	if _, was := c.peers.strangers[from.Name]; was {
		c.shown.stale = true
		delete(c.peers.strangers, from.Name)
	}
	if later := c.latestOf(from.Name); later > from.Incarnation {
		c.refuse(from, c.superseded(Member{from.Name, later}))
		return false
	}
	if h.GetGroupId() != 0 {
		c.peers.stateful[from.Name] = from.Incarnation
	}
	c.present(from, h.GetId())
	c.noteEndOf(from, h)
	return c.idOf(from) == h.GetId()
}

func (c *core) refuse(who Member, why *wire.Refused) {
	c.postTo(who, &wire.Packet{What: &wire.Packet_Refused{Refused: why}})
}

// refusedBy ends this member if the refusal is about it: it has no state to defend, or a later process has its name.
func (c *core) refusedBy(from Member, why *wire.Refused) {
	switch {
	case why.GetSuperseded() > c.self.Incarnation:
		c.supersededBy(from, why)
	case why.GetHadStored() > 0:
		if why.GetHadStored() > c.store.logEnd {
			c.failStorage(errOldCopy(from.Name, why.GetHadStored(), c.store.logEnd))
		} else { // a leader has made up for it meanwhile
			c.post(from.Name, &wire.Packet{What: &wire.Packet_Hello{Hello: c.introduction()}})
		}
	case why.GetAhead() > 0:
		c.peers.unheard[from.Name], c.shown.stale = time.Duration(why.GetAhead()), true
	case why.GetSuperseded() == 0 && c.node == nil:
		c.emit(fail{reason: fmt.Errorf("%w: %s is of %q, this member of %q", ErrOtherCluster, from.Name, why.GetCluster(), c.cluster)})
	}
}

// strangeness tells of a linked stranger, for the view.
func (c *core) strangeness() string {
	for _, name := range slices.Sorted(maps.Keys(c.peers.strangers)) {
		s := c.peers.strangers[name]
		switch {
		case c.peers.links[name] != s.incarnation:
		case s.cluster != c.cluster:
			return fmt.Sprintf("%s is of cluster %q, this member of %q; it is not heard: correct its configuration or ours", name, s.cluster, c.cluster)
		case s.isOldCopy:
			return name + " runs on an older copy of its directory; it is not heard: give it an empty one"
		case s.ahead > 0:
			return fmt.Sprintf("%s began %s ahead of this member's clock; it is not heard: correct the clock that is wrong and restart %s", name, inDays(s.ahead), name)
		case s.protocol != Protocol:
			return fmt.Sprintf("%s speaks version %d of the group's protocol, this member %d; it is not heard: run the same version everywhere", name, s.protocol, Protocol)
		default:
			return fmt.Sprintf("%s is of another bootstrap of cluster %q; it is not heard: decide which of the two shall live and restart the members of the other", name, c.cluster)
		}
	}
	if name := c.existingAt(); name != "" && c.shown.alone {
		return fmt.Sprintf("waits to join the existing group of %s, which its own list of members does not name: it bootstraps no second one", name)
	}
	return ""
}

// existingAt names a peer that has state and is not among the founders, while this member has no state. The list of founders is out of date
// then, and stays so if the link to that peer is lost.
func (c *core) existingAt() string {
	if c.node != nil || c.listenFor == 0 {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(c.peers.stateful)) {
		if c.peers.stateful[name] == c.peers.presented[name].incarnation && !slices.Contains(c.founders, name) {
			return name
		}
	}
	return ""
}

// present takes a process's word on its id. A later process of the same name counts, an earlier one does not.
func (c *core) present(from Member, id uint64) {
	if id == 0 || id == c.id || from.Name == c.self.Name {
		return
	}
	if p := c.peers.presented[from.Name]; p.incarnation > from.Incarnation || p.is(from.Incarnation, id) {
		return
	}
	if name, known := c.members.names[id]; known && name != from.Name {
		return
	}
	c.peers.presented[from.Name] = presence{incarnation: from.Incarnation, id: id}
	c.carried(from, id)
}

// carried notes which process has an id of the electorate now. The one that had it before is gone, and what was granted
// to it may still run.
func (c *core) carried(who Member, id uint64) {
	if c.members.names[id] != who.Name || c.members.carriers[id] >= who.Incarnation {
		return
	}
	was := c.members.memberOf(id)
	c.members.carriers[id] = who.Incarnation
	c.shown.stale = true
	if c.rounds != nil {
		c.rounds.grantor.Retire(room.Member(was))
		if c.peers.ended[was] { // the view shows the proof only for a listed process
			c.rounds.grantor.ListAsRetired(room.Member(was))
		}
		if !c.peers.refused[was] && !c.peers.left[was] { // it held the log that the new one has now
			c.peers.refused[was] = true
			c.reportDown(was, ErrGone)
		}
		if c.rounds.opened {
			c.emit(elected{term: c.term, joiner: &who})
		}
	}
	if c.node != nil && c.leader == id && id != c.id {
		c.suspectLeader(ProcessGone) // whoever led under this id does so no more
	}
}

// Incarnations order the processes of one name, and are drawn from a clock that may be wrong. So a number alone ends
// nobody who has just started:
//
//   - A process that was never taken up under its number and hears of a higher one of its name takes the next number once
//     that other process is gone: it was seen to end, or nobody has had a link to it for StartAfter.
//   - A process that was taken up, and hears of a higher one, ends: it is the earlier one.
//   - A number from far ahead is not heard, so that it never gets into the log. How far is counted from this member's
//     clock, or from the highest number that the group has taken up already: who counts on from that is right.

// maxAhead is how far a process may have begun ahead of the clock of one that hears it. A clock that is in another
// time zone is no reason to be deaf.
const maxAhead = 24 * time.Hour

// aheadOfClock is how far an incarnation is ahead of this member's clock, if that is too far.
func (c *core) aheadOfClock(incarnation uint64) time.Duration {
	clock := numberAt(c.now)
	known := max(clock, c.self.Incarnation)
	for _, carrier := range c.members.carriers {
		known = max(known, carrier)
	}
	for _, p := range c.peers.presented {
		known = max(known, p.incarnation)
	}
	if incarnation <= known || incarnation-known <= uint64(maxAhead.Milliseconds())<<numberChance {
		return 0
	}
	return time.Duration(min((incarnation-clock)>>numberChance, math.MaxInt64/uint64(time.Millisecond))) * time.Millisecond
}

// inDays names a difference that is longer than a day.
func inDays(d time.Duration) string { return fmt.Sprintf("%.1f days", d.Hours()/24) }

// superseded tells an earlier process of a name about the later one.
func (c *core) superseded(later Member) *wire.Refused {
	p, seen := c.peers.presented[later.Name], c.began
	gone := c.peers.knownEnd(later) != nil
	if p.incarnation == later.Incarnation && !p.lost.IsZero() {
		seen, gone = p.lost, gone || p.gone
	}
	return &wire.Refused{Superseded: later.Incarnation, Gone: gone, Unseen: int64(c.now.Sub(seen))}
}

// supersededBy hears of a later process of this member's name.
func (c *core) supersededBy(from Member, why *wire.Refused) {
	later := Member{c.self.Name, why.GetSuperseded()}
	switch {
	case c.number.placed || !c.renumbers || (c.node != nil && !c.durable):
		c.emit(fail{reason: fmt.Errorf("%w: %s knows %v", ErrSuperseded, from.Name, later)})
	case why.GetGone() || time.Duration(why.GetUnseen()) >= c.timing.StartAfter:
		c.renumber(later)
	default: // it may live: whoever has lost it will say so when the question is asked again
		c.number.newer, c.shown.stale = later, true
		c.at[joinAt] = c.now.Add(joinEvery)
	}
}

// renumber takes the number after that of a process that is gone. All links are made anew under it.
func (c *core) renumber(later Member) {
	c.carryOut(c.calls.LoseSent()...)
	c.self.Incarnation = later.Incarnation + 1
	if c.durable {
		if _, member := c.members.names[c.id]; member {
			c.members.carriers[c.id] = c.self.Incarnation
		}
	} else {
		c.id = memoryID(c.self)
	}
	c.number.newer, c.shown.stale = Member{}, true
	c.emit(renumbered{self: c.self})
	c.tell(Renumbered{Self: c.self, Former: later})
}

// numbering says what keeps this member from being heard under its number.
func (c *core) numbering() string {
	if c.leader != 0 && c.number.placed {
		return ""
	}
	for _, name := range slices.Sorted(maps.Keys(c.peers.unheard)) {
		return fmt.Sprintf("%s does not hear this member, which began %s ahead of its clock: correct the clock that is wrong and restart this member", name, inDays(c.peers.unheard[name]))
	}
	if c.number.newer != (Member{}) {
		return fmt.Sprintf("waits until nobody has seen %v for %v, which is later by its number and may still run", c.number.newer, c.timing.StartAfter)
	}
	return ""
}
