package genleader

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/seating"
)

// In a group whose members come and go, package seating says who votes. This file gives it its facts.

const (
	probationElections = 10 // the probation of a newcomer, in election times
	longestProbation   = 5 * time.Second
	togetherElections  = 2 // see seating.Group.Together
	closingHeartbeats  = 3 // that a leader sends before it stops with the whole group, so that the others hear of their release
)

// Probation is for how long a member of an Open group must have been healthy before it gets a vote: ten election times, and 5 s at most.
func (t Timing) Probation() time.Duration {
	return min(probationElections*t.Election, longestProbation)
}

// comesAndGoes reports whether package seating governs the electorate.
func (s *settings) comesAndGoes() bool { return s.open || s.lasting }

// seatingFacts describes the group as this leader sees it.
func (c *core) seatingFacts() seating.Group {
	g := seating.Group{MaxVoters: c.maxVoters, Lasting: c.lasting, Probation: c.timing.Probation(), Together: togetherElections * c.timing.Election}
	g.Young = !c.members.foundedAt.IsZero() && c.now.Sub(c.members.foundedAt) < g.Probation
	rank := make(map[string]int, len(c.candidates))
	for i, name := range c.candidates {
		rank[name] = i - len(c.candidates) // below zero, so that all others come last
	}
	ids := c.members.memberIDs()
	slices.SortStableFunc(ids, func(a, b uint64) int { return rank[c.members.names[a]] - rank[c.members.names[b]] })
	for _, id := range ids {
		votes := slices.Contains(c.members.conf.GetVoters(), id)
		candidate := rank[c.members.names[id]] < 0 || (votes && len(c.candidates) == 0)
		if votes || candidate {
			m := c.memberFacts(id)
			m.Votes, m.Candidate = votes, candidate
			g.Members = append(g.Members, m)
		}
	}
	return g
}

func (c *core) memberFacts(id uint64) seating.Member {
	name, s := c.members.names[id], c.rounds.governs.seatOf(id)
	m := seating.Member{ID: id, Domains: c.domains[name], CaughtUp: c.caughtUp(id)}
	if id == c.id {
		m.Leads, m.Durable = true, c.durable
		m.Leaving, m.LeavingFor = c.giveUp.wanted, c.now.Sub(c.giveUp.since)
		return m
	}
	said := c.peers.presented[name]
	m.Durable = said.durable
	m.Leaving, m.LeavingFor = s.leaving != 0, c.now.Sub(s.leavingSince)
	m.WellFor = c.now.Sub(room.Later(c.peers.linkedAt[name], s.unwell))
	m.Away = c.away(id)
	_, belongs := slices.BinarySearch(c.belong, name)
	if c.belong == nil {
		belongs = !c.dropped(name)
	}
	m.Removed = c.lasting && !belongs // elsewhere it is only forgotten, and is admitted again
	m.Gone = m.Away && (!belongs || (c.lost(id) && !c.lasting))
	return m
}

// nextSeating is nextChange for a group whose members come and go.
func (c *core) nextSeating() *raftpb.ConfChangeV2 {
	if next := seating.Next(c.seatingFacts()); next.Any() {
		change := newChange()
		for _, id := range next.Promote {
			change.Changes = append(change.Changes, enters(id))
		}
		if next.Demote != 0 {
			change.Changes = append(change.Changes, learns(next.Demote))
		}
		return change
	}
	if lost := c.lostOf(c.members.learnerIDs()); len(lost) > 0 {
		return newChange(leaves(lost[0]))
	}
	if id := c.outsider(); id != 0 {
		return newChange(leaves(id))
	}
	return nil
}

// closing reports whether this member leads a group that stops as a whole. Its voters are released, and keep their votes.
func (c *core) closing() bool {
	return c.comesAndGoes() && c.giveUp.wanted && c.mayChange() && !c.rounds.governs.underway && c.seatingFacts().Closing()
}

// closed reports whether the group is closing, and every member has had the time to hear of its release.
func (c *core) closed() bool {
	untold := func(m seating.Member) bool { return m.Leaving && m.LeavingFor < closingHeartbeats*c.timing.Heartbeat }
	return c.closing() && !slices.ContainsFunc(c.seatingFacts().Members, untold)
}

// stopsForGood reports whether this member is not expected back after a stop, although it may have a storage.
func (c *core) stopsForGood() bool {
	if c.lasting {
		return c.dropped(c.self.Name)
	}
	return c.open
}
