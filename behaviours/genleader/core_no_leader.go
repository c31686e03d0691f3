package genleader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// patientElections is for how many election times a member bears to have no leader before it says what it lacks.
const patientElections = 4

// missLeader notes since when this member has had no leader.
func (c *core) missLeader() {
	if c.phase != Gathering && c.phase != Leaderless {
		c.at[aloneAt], c.shown.alone = time.Time{}, false
		return
	}
	if c.shown.gathers != (c.phase == Gathering) { // a member that was just taken in has yet to hear of the leader
		c.shown.gathers = c.phase == Gathering
		c.at[aloneAt], c.shown.alone = time.Time{}, false
	}
	if c.at[aloneAt].IsZero() && !c.shown.alone {
		c.at[aloneAt] = c.now.Add(patientElections * c.timing.Election)
	}
	if c.due(aloneAt) {
		c.shown.alone, c.shown.stale = true, true
	}
}

// noLeaderReason says what keeps a member that has long had no leader from having one; nothing for any other.
func (c *core) noLeaderReason() string {
	if !c.shown.alone {
		return ""
	}
	if c.phase == Gathering && (c.open || c.isThin) {
		return "waits for its group: no leader has taken this member in"
	}
	if c.phase == Gathering {
		missing := c.unlinked(c.founders)
		if len(missing) == 0 {
			return "waits for its group: all candidates are linked, and none of them leads it or begins it"
		}
		return "waits for its group, to begin or to join it: no link to " + strings.Join(missing, ", ")
	}
	var voters []string
	for _, id := range c.members.voterIDs() {
		voters = append(voters, c.members.names[id])
	}
	missing, needed := c.unlinked(voters), len(voters)/2+1
	switch list := strings.Join(missing, ", "); {
	case len(missing) == 0:
		return "no leader: all voters are linked, and no majority of them answers"
	case c.isThin: // a thin member needs a link to the leader, and none to a majority
		return fmt.Sprintf("no leader: no link to %s, and no other voter leads", list)
	case len(voters)-len(missing) < needed:
		return fmt.Sprintf("no leader: no link to %s, and %d of %d voters are needed", list, needed, len(voters))
	default:
		return fmt.Sprintf("no leader: no majority of the voters answers, and there is no link to %s", list)
	}
}

// unlinked are those of the names that there is no link to.
func (c *core) unlinked(names []string) []string {
	missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		_, up := c.peers.links[name]
		return up || name == c.self.Name
	})
	slices.Sort(missing)
	return missing
}

// end is where the log of this member ends.
func (c *core) end() logTail {
	index, err := c.log.LastIndex()
	if err != nil {
		return logTail{}
	}
	term, err := c.log.Term(index)
	if err != nil {
		return logTail{}
	}
	return logTail{term, index}
}

// noteEndOf keeps what a process says of its log. Without a leader it says so again and again.
func (c *core) noteEndOf(who Member, h *wire.Hello) {
	p := c.peers.presented[who.Name]
	if !p.is(who.Incarnation, h.GetId()) {
		return
	}
	if end := (logTail{h.GetLastTerm(), h.GetLastIndex()}); p.end != end || p.durable != h.GetDurable() {
		p.durable, p.end, c.shown.stale = h.GetDurable(), end, true
	}
	p.thin, p.confirmsCasts = h.GetThin(), h.GetConfirmsCasts()
	c.peers.presented[who.Name] = p
}

// loss is what this member knows of a loss of the log: by itself if it has the log, else from one that has it.
func (c *core) loss() LogLoss {
	switch {
	case c.phase == Departed || c.leader != 0:
		return LogLoss{}
	case c.node != nil:
		return c.lossHere()
	}
	for _, name := range slices.Sorted(maps.Keys(c.peers.stranded)) {
		return c.peers.stranded[name]
	}
	return LogLoss{}
}

// lossHere looks at the voters. While a change of them is under way a majority of those from before must answer, too.
func (c *core) lossHere() LogLoss {
	l := c.lossAmong(c.members.conf.GetVoters())
	if !l.Any() {
		l = c.lossAmong(c.members.conf.GetVotersOutgoing())
	}
	return l
}

// lossAmong counts the voters whose names belong to processes without state now, or to the voters that replace them. The
// processes from before are not there to vote, whether they have ended or not: the later process has their name.
func (c *core) lossAmong(voters []uint64) LogLoss {
	var l LogLoss
	for _, id := range voters {
		name := c.members.names[id]
		_, linked := c.peers.links[name]
		switch fresh := c.peers.joining[name]; {
		case fresh != nil && fresh.GetId() != id, c.members.idNamed(name) != id:
			l.Stateless = append(l.Stateless, name)
		case id != c.id && !linked:
			l.Missing = append(l.Missing, name)
		}
	}
	if len(voters) == 0 || 2*len(l.Stateless) < len(voters) {
		return LogLoss{}
	}
	l.Voters = len(voters)
	slices.Sort(l.Stateless)
	slices.Sort(l.Missing)
	l.Survivors = c.survivors()
	return l
}

// survivors are the members of the electorate that have the log, this one and those that are linked.
func (c *core) survivors() []Survivor {
	have := map[Survivor]logTail{{c.self.Name, c.durable}: c.end()}
	for id, name := range c.members.names {
		p := c.peers.presented[name]
		if id != c.id && c.peers.links[name] == p.incarnation && p.id == id && c.peers.stateful[name] == p.incarnation {
			have[Survivor{name, p.durable}] = p.end
		}
	}
	return slices.SortedFunc(maps.Keys(have), func(a, b Survivor) int {
		return cmp.Or(have[b].compare(have[a]), cmp.Compare(a.Name, b.Name))
	})
}

// tellLoss tells a member without state that it looks for its group in vain, if this member knows that, and takes it back.
func (c *core) tellLoss(to Member) {
	l, fresh := c.loss(), c.peers.joining[to.Name]
	if fresh == nil || !l.Any() && !fresh.stranded {
		return
	}
	fresh.stranded, c.shown.stale = l.Any(), true
	told := &wire.Stranded{Voters: uint32(l.Voters), Stateless: l.Stateless, Missing: l.Missing}
	for _, s := range l.Survivors {
		told.Survivors = append(told.Survivors, &wire.Survivor{Name: s.Name, Durable: s.Durable})
	}
	c.post(to.Name, &wire.Packet{What: &wire.Packet_Stranded{Stranded: told}})
}

// heardOfLoss takes the word of a member that has the log.
func (c *core) heardOfLoss(from Member, told *wire.Stranded) {
	if c.node != nil || c.peers.links[from.Name] != from.Incarnation {
		return
	}
	c.shown.stale = true
	if told.GetVoters() == 0 {
		delete(c.peers.stranded, from.Name)
		return
	}
	l := LogLoss{Voters: int(told.GetVoters()), Stateless: told.GetStateless(), Missing: told.GetMissing()}
	for _, s := range told.GetSurvivors() {
		l.Survivors = append(l.Survivors, Survivor{s.GetName(), s.GetDurable()})
	}
	c.peers.stranded[from.Name] = l
}
