package genleader

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"go.etcd.io/raft/v3/quorum"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/seating"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// Who votes changes by itself, one change at a time, by these rules of the leader. A healthy member is linked, answers and
// holds a lease; a ready one has also applied what the leader had applied half an election time ago. A lost one has
// answered nothing for forgetAfter, counted in the leader's own heartbeats, so that a pause of the leader makes nobody
// lost. Where members come and go, only the first rule holds, and package seating has the others.
//
//   - A process that joins takes the seat of its name if there is one, in one change: the old id leaves and the new one
//     enters. Under a new name it becomes a learner.
//   - A learner that is a candidate and ready is promoted while there are fewer than maxVoters voters, witnesses first,
//     then from the least represented failure domain, then by rank. If a voter is lost it takes its place, in one change.
//     An only voter promotes two such learners in one change, since the loss of either of two voters would end the group.
//   - Such a learner also gets the vote of a member that stops, and of any voter but the leader
//     if that spreads the voters further or seats a witness: see passOn and betterSeat.
//   - Without anybody to take its place a lost voter is removed if a majority of those that remain is healthy, if no
//     fewer remain than a majority of the whole electorate, and if the group can then bear one more loss: the number of
//     voters was even, or a second lost voter can be removed next. The whole electorate is that of the last time when a
//     voter was added, so removals do not add up.
//   - A voter that is no candidate here, because the leader's list does not name it any more, loses its vote at once if
//     more than half of those that remain are healthy. If it is healthy it goes on as a learner, and a ready learner gets
//     its vote in the same change. A leader with an older list leaves it alone, and makes it a voter again if it is there.
//     A leader that is no candidate itself hands over to one.
//   - A lost learner is removed, and so is one that belongs no more and is away.
//     Whoever was removed and comes back joins again.
//   - A voter that gives up its vote becomes a learner if a majority of the voters that remain has caught up: see release.

// changeNow makes the change that is due, if one may be made.
func (c *core) changeNow() {
	if !c.mayChange() {
		return
	}
	if change := c.nextChange(); change != nil {
		c.proposeChange(change)
	}
}

// mayChange says whether no change of the electorate is under way.
func (c *core) mayChange() bool {
	return c.rounds != nil && c.rounds.opened && len(c.members.conf.GetVotersOutgoing()) == 0 && !c.now.Before(c.rounds.governs.pending)
}

func (c *core) proposeChange(change *raftpb.ConfChangeV2) {
	if c.node.ProposeConfChange(change) == nil {
		c.rounds.governs.pending, c.rounds.governs.underway = c.now.Add(c.timing.Election), true
		c.turn.touch()
	}
}

// nextChange is the change that the rules ask for now.
func (c *core) nextChange() *raftpb.ConfChangeV2 {
	if c.members.takeback.counts { // this leader was elected by it
		return newChange(enters(c.members.takeback.id))
	}
	if c.comesAndGoes() {
		return c.nextSeating()
	}
	voters := c.members.voterIDs()
	if id := c.unlisted(voters); id != 0 {
		if !c.healthy(id) {
			return newChange(leaves(id))
		}
		if ready := c.promotable(); len(ready) > 0 && len(voters) <= c.maxVoters {
			return newChange(enters(c.nextVoter(ready, without(voters, id))), learns(id)) // between two changes the group would tolerate one loss less
		}
		return newChange(learns(id))
	}
	lost := c.lostOf(voters)
	ready := c.promotable()
	if len(ready) > 0 {
		switch passed := c.passOn(ready, voters); {
		case len(lost) > 0:
			return newChange(enters(c.nextVoter(ready, without(voters, lost[0]))), leaves(lost[0]))
		case passed != nil:
			return passed
		case len(voters) == 1 && len(ready) > 1 && c.maxVoters >= seating.Quorate:
			second := c.nextVoter(ready, voters)
			return newChange(enters(second), enters(c.nextVoter(without(ready, second), []uint64{c.id, second})))
		case len(voters) < c.maxVoters:
			return newChange(enters(c.nextVoter(ready, voters)))
		}
	}
	if len(lost) > 0 && c.mayShrink(voters, len(lost)) {
		return newChange(leaves(lost[0]))
	}
	if lost := c.lostOf(c.members.learnerIDs()); len(lost) > 0 {
		return newChange(leaves(lost[0]))
	}
	if id := c.releasable(); id != 0 {
		return newChange(learns(id))
	}
	if id := c.outsider(); id != 0 {
		return newChange(leaves(id))
	}
	if len(ready) > 0 {
		return c.betterSeat(ready, voters)
	}
	return nil
}

// nominate takes a new list of candidates. A leader acts on it at once.
func (c *core) nominate(ev nominated) {
	c.candidates, c.maxVoters = ev.candidates, ev.maxVoters
	c.belong, c.domains, c.founds, c.lasting = ev.belong, ev.domains, ev.founds, ev.lasting
	c.nominateThin(ev.thin)
	c.forgetOutsiders()
	if c.founds {
		c.maybeBegin()
	}
	c.changeNow()
}

// standsIn says whether this member leads only while nobody else can: it is a witness, or no candidate any more.
func (c *core) standsIn() bool { return c.isWitness || c.dropped(c.self.Name) }

// dropped reports whether a name is no candidate. An open group may not know its candidates yet.
func (c *core) dropped(name string) bool {
	return len(c.candidates) > 0 && !slices.Contains(c.candidates, name)
}

// unlisted is a voter to lose its vote because it is no candidate; zero if there is none, or if those that remain could
// not go on.
func (c *core) unlisted(voters []uint64) uint64 {
	unlisted := func(id uint64) bool { return id != c.id && c.dropped(c.members.names[id]) }
	i := slices.IndexFunc(voters, func(id uint64) bool { return unlisted(id) && !c.healthy(id) }) // the healthy ones may be needed until then
	if i < 0 {
		i = slices.IndexFunc(voters, unlisted)
	}
	if i < 0 {
		return 0
	}
	healthy := 0
	for _, id := range voters {
		if id != voters[i] && c.healthy(id) {
			healthy++
		}
	}
	if 2*healthy <= len(voters)-1 {
		return 0
	}
	return voters[i]
}

// lostOf are the lost ones, those first that are lost the longest.
func (c *core) lostOf(ids []uint64) []uint64 {
	lost := slices.DeleteFunc(slices.Clone(ids), func(id uint64) bool { return !c.lost(id) })
	slices.SortStableFunc(lost, func(a, b uint64) int {
		return cmp.Compare(c.rounds.governs.seatOf(b).missed, c.rounds.governs.seatOf(a).missed)
	})
	return lost
}

// promotable are the learners that may vote and are ready, in the order in which they are promoted.
func (c *core) promotable() []uint64 {
	learners := slices.DeleteFunc(c.members.learnerIDs(), func(id uint64) bool {
		return !slices.Contains(c.candidates, c.members.names[id]) || !c.ready(id)
	})
	slices.SortFunc(learners, func(a, b uint64) int {
		if c.members.witnesses[a] != c.members.witnesses[b] {
			if c.members.witnesses[a] {
				return -1
			}
			return 1
		}
		return c.compareRank(a, b)
	})
	return learners
}

// mayShrink says whether one of so many lost voters may be removed without anybody in its place.
func (c *core) mayShrink(voters []uint64, lost int) bool {
	healthy := 0
	for _, id := range voters {
		if c.healthy(id) {
			healthy++
		}
	}
	remain, least := len(voters)-1, c.members.whole/2+1
	helps := len(voters)%2 == 0 || (lost > 1 && remain-1 >= least)
	return 2*healthy > remain && remain >= least && helps
}

// admit takes a process in: in the place of the one that had its name, or as a learner. While another change is under
// way the joiner waits: see joiners.
func (c *core) admit(joiner Member, hello *wire.Hello) {
	id := hello.GetId()
	if _, already := c.members.names[id]; already || c.members.takeback.counts {
		return
	}
	if !c.mayChange() {
		c.rounds.governs.joiners.put(joiner, hello)
		return
	}
	joins := &wire.Identity{Name: joiner.Name, Incarnation: joiner.Incarnation, Id: id, Witness: hello.GetWitness()}
	context, err := proto.Marshal(&wire.Change{Joins: joins})
	if err != nil {
		return
	}
	entry, leave := learns(id), []*raftpb.ConfChangeSingle(nil)
	for _, former := range c.members.memberIDs() {
		if c.members.names[former] != joiner.Name {
			continue
		}
		leave = append(leave, leaves(former))
		if slices.Contains(c.members.conf.GetVoters(), former) {
			entry = enters(id)
		}
	}
	change := newChange(append([]*raftpb.ConfChangeSingle{entry}, leave...)...)
	change.Context = context
	c.proposeChange(change)
}

// releasable is a voter that gives up its vote and may, or zero.
func (c *core) releasable() uint64 {
	for _, id := range c.members.voterIDs() {
		returns := c.peers.presented[c.members.names[id]].durable // then only a learner may take its vote
		if id != c.id && c.rounds.governs.seatOf(id).leaving != 0 && !returns && c.withheld(id) == "" {
			return id
		}
	}
	return 0
}

// withheld says why the other voters cannot do without a voter: no majority of them has caught up. It is empty if they can.
func (c *core) withheld(id uint64) string {
	remain, have := 0, 0
	var lack []string
	for _, other := range c.members.voterIDs() {
		if other == id {
			continue
		}
		if remain++; other == c.id || c.caughtUp(other) {
			have++
		} else {
			lack = append(lack, c.members.names[other]+c.condition(other))
		}
	}
	switch {
	case 2*have > remain:
		return ""
	case remain > 0:
		return strings.Join(lack, ", ")
	}
	for _, name := range c.candidates {
		if name != c.members.names[id] {
			lack = append(lack, name+c.condition(c.members.idNamed(name)))
		}
	}
	return strings.Join(append([]string{"no other voter has the state"}, lack...), ", ")
}

// condition says why a member does not count.
func (c *core) condition(id uint64) string {
	switch {
	case id == 0 || !c.peers.reaches(c.members.names[id], id) || c.peers.left[c.members.memberOf(id)]:
		return " is away"
	case c.rounds.governs.seatOf(id).leaving != 0:
		return " is leaving"
	default:
		return " is catching up"
	}
}

// releases is what a heartbeat tells a member that gives up its vote.
func (c *core) releases(id uint64) (number uint64, withheld string) {
	s := c.rounds.governs.seatOf(id)
	switch {
	case s.leaving == 0:
		return 0, ""
	case slices.Contains(c.members.conf.GetVoters(), id) && c.closing():
		return s.leaving, ""
	case slices.Contains(c.members.conf.GetVoters(), id):
		return 0, c.withheld(id)
	case !c.rounds.opened || c.rounds.governs.underway || len(c.members.conf.GetVotersOutgoing()) > 0:
		return 0, "a change of the voters is under way"
	case uint64(c.members.voters().Quorum().CommittedIndex(matches(c.node.Status().Progress))) < c.members.changed:
		return 0, fmt.Sprintf("no majority of %s has all of the log", c.members.voterNames())
	case c.store.isSavingElectorate() || !knowOfChange(&c.members, c.id, c.rounds.governs.seats):
		return 0, "a change of the voters is under way"
	default:
		return s.leaving, ""
	}
}

// knowOfChange reports whether a majority of the voters has applied the latest change. Until then, the loss of their leader would leave
// them waiting for the former voters.
func knowOfChange(members *electorate, leader uint64, seats map[uint64]*seat) bool {
	voters, knowing := members.conf.GetVoters(), 0
	for _, id := range voters {
		if s := seats[id]; id == leader || s != nil && s.applied >= members.changed {
			knowing++
		}
	}
	return knowing > len(voters)/2
}

// matches is how far each member has the log, as its leader knows.
type matches map[uint64]tracker.Progress

func (m matches) AckedIndex(id uint64) (quorum.Index, bool) {
	p, known := m[id]
	return quorum.Index(p.Match), known
}
