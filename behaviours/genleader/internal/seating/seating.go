// Package seating decides who votes in a group whose members come and go. It is a function from what the leader knows to the next change.
//
// Invariants:
//
//  1. A member gets a vote only after its probation, or in the place of a voter that is away: that seat cannot become worse.
//  2. At rest the number of voters is odd. One voter more bears no further loss, and is one more that can be lost.
//  3. A vote is taken away without a replacement only if a majority of the remaining voters has caught up.
//  4. Silence alone never shrinks the electorate below three: the silent voter may be cut off, and the only one to outlive the leader.
//  5. While all members stop together, and all voters have a storage, nobody loses a vote. Any majority of them can start again.
//
// A vote that passes from one member to another does so in one change, and so do the two votes by which the electorate grows.
package seating

import (
	"slices"
	"time"
)

// Quorate is the least number of voters that bears a loss.
const Quorate = 3

// A Member is a voter or a learner, as the leader sees it.
type Member struct {
	ID      uint64
	Domains []string // its failure domains, the widest first

	Leads, Votes bool
	Candidate    bool // it may get a vote
	Removed      bool // the user has taken it out of the group
	Durable      bool // it has a storage

	CaughtUp bool          // it is healthy, and has what the leader had a moment ago
	WellFor  time.Duration // for how long it has been healthy without a break
	Away     bool          // it has ended, or has been silent for longer than any election takes
	Gone     bool          // it is away, and not expected back

	Leaving    bool // it wants to stop
	LeavingFor time.Duration
}

// A Group is everything that the rules go by.
type Group struct {
	Members   []Member // by rank
	MaxVoters int
	Lasting   bool          // candidates with a storage come back after a stop
	Young     bool          // the group is younger than Probation, so its founder has proved no more than any other member
	Probation time.Duration // see invariant 1
	Together  time.Duration // stops that begin within this time count as one
}

// A Change gives votes to learners, and makes a voter a learner. The zero value changes nothing.
type Change struct {
	Promote []uint64
	Demote  uint64 // zero: nobody
}

// Any reports whether the change changes anything.
func (c Change) Any() bool { return len(c.Promote) > 0 || c.Demote != 0 }

// Size returns how many of so many members should vote. An even maximum is the user's choice.
func Size(members, maxVoters int) int {
	switch {
	case members >= maxVoters:
		return maxVoters
	case members > 0 && members%2 == 0:
		return members - 1
	default:
		return members
	}
}

// Next returns the change that is due.
func Next(g Group) Change {
	if g.Closing() {
		return Change{}
	}
	for _, rule := range []func(Group) Change{replaceAway, passOn, dropAway, release, seatHeir, grow, trim, spread} {
		if change := rule(g); change.Any() {
			return change
		}
	}
	return Change{}
}

// Closing reports whether the whole group stops, with all votes on storage: see invariant 5.
func (g Group) Closing() bool {
	return !slices.ContainsFunc(g.Members, func(m Member) bool {
		stays := (m.Votes || m.Candidate) && !m.Leaving && !m.Away
		return stays || (m.Votes && !m.Durable && !m.Away)
	})
}

// OnProbation reports whether time alone may bring a change.
func (g Group) OnProbation() bool { return len(g.proven()) < len(g.spares()) }

// replaceAway gives the vote of a member that is away to a learner.
func replaceAway(g Group) Change {
	away, heirs := g.where(votesAndIsAway), g.proven()
	if len(heirs) == 0 {
		heirs = g.spares()
	}
	if len(away) == 0 || len(heirs) == 0 {
		return Change{}
	}
	return g.swap(away[0], heirs)
}

// passOn gives the vote of a member that stops, or is no candidate, to a learner. The leader hands leadership over first.
func passOn(g Group) Change {
	yielding, heirs := g.where(yields), g.proven()
	if len(yielding) == 0 || len(heirs) == 0 {
		return Change{}
	}
	return g.swap(yielding[0], heirs)
}

// dropAway takes the vote of a member that is away, for which there is no replacement.
func dropAway(g Group) Change {
	voters := len(g.voters())
	shrinks := voters > Quorate && (!g.Lasting || g.isEven(voters))
	// A voter that waits to be released does not come back, so the group would end with it.
	inTheWay := slices.ContainsFunc(g.Members, g.awaitsRelease)
	for _, m := range g.where(votesAndIsAway) {
		if (m.Gone || shrinks || inTheWay) && g.canSpare(m) {
			return Change{Demote: m.ID}
		}
	}
	return Change{}
}

// release takes the vote of a member that stops, or is no candidate, for which there is no replacement.
func release(g Group) Change {
	seated := len(g.where(keepsVote))
	standInsNeeded := g.OnProbation() || (seated < Quorate && !g.isEven(len(g.voters())))
	for _, m := range g.where(yields) {
		dismissed := !m.Leaving && (!standInsNeeded || (m.Removed && !g.OnProbation()))
		if (g.awaitsRelease(m) || dismissed) && g.canSpare(m) {
			return Change{Demote: m.ID}
		}
	}
	return Change{}
}

// seatHeir gives a vote to a learner, so that a leader which has to go has somebody to hand over to.
func seatHeir(g Group) Change {
	heirs := g.proven()
	if len(heirs) == 0 || slices.ContainsFunc(g.Members, keepsVote) {
		return Change{}
	}
	return Change{Promote: []uint64{leastRepresented(heirs, nil).ID}}
}

// grow promotes the one or two learners that bring the electorate to its next size.
func grow(g Group) (change Change) {
	voters, heirs := g.voters(), g.proven()
	if g.Young && len(voters) < Quorate {
		heirs = g.spares()
	}
	nextOdd := len(voters) + 1 + len(voters)%2
	size := min(Size(len(g.where(keepsVote))+len(heirs), g.MaxVoters), nextOdd)
	for len(voters) < size {
		next := leastRepresented(heirs, voters)
		change.Promote = append(change.Promote, next.ID)
		voters, heirs = append(voters, next), without(heirs, next)
	}
	return change
}

// trim takes the vote of one member of an even electorate, or of one that is too large. It waits while a member stops: until that has
// ended, the voters can take back the vote that it gave up, if they lose their leader.
func trim(g Group) Change {
	voters := g.voters()
	stops := func(m Member) bool { return m.Leaving && !m.Away }
	unsettled := slices.ContainsFunc(g.Members, stops) || len(g.where(keepsVote)) < len(voters)
	if unsettled || Size(len(voters), g.MaxVoters) == len(voters) {
		return Change{}
	}
	var worst Member
	for _, m := range slices.Backward(voters) {
		if !m.Leads && g.canSpare(m) && (worst.ID == 0 || addsLess(m, worst, voters)) {
			worst = m
		}
	}
	return Change{Demote: worst.ID}
}

// spread passes a vote on if that spreads the voters further over the failure domains.
func spread(g Group) Change {
	voters, heirs := g.voters(), g.proven()
	if len(heirs) == 0 {
		return Change{}
	}
	for _, out := range slices.Backward(voters) {
		rest := without(voters, out)
		in := leastRepresented(heirs, rest)
		if !out.Leads && slices.Compare(sharing(in, rest), sharing(out, rest)) < 0 {
			return Change{Promote: []uint64{in.ID}, Demote: out.ID}
		}
	}
	return Change{}
}
