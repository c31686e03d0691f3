package seating

import "slices"

func votesAndIsAway(m Member) bool { return m.Votes && m.Away }

// keepsVote reports whether a member votes, and is to go on voting.
func keepsVote(m Member) bool { return m.Votes && m.Candidate && !m.Away && !m.Leaving }

// yields reports whether a running voter is to lose its vote, and can: a leader cannot.
func yields(m Member) bool { return m.Votes && !m.Away && !m.Leads && (m.Leaving || !m.Candidate) }

func (g Group) where(is func(Member) bool) (found []Member) {
	for _, m := range g.Members {
		if is(m) {
			found = append(found, m)
		}
	}
	return found
}

func (g Group) voters() []Member { return g.where(func(m Member) bool { return m.Votes }) }

// spares are the learners that could vote now.
func (g Group) spares() []Member {
	return g.where(func(m Member) bool { return !m.Votes && m.Candidate && m.CaughtUp && !m.Away && !m.Leaving })
}

// proven are the spares whose probation is over.
func (g Group) proven() []Member {
	return slices.DeleteFunc(g.spares(), func(m Member) bool { return m.WellFor < g.Probation })
}

func (g Group) isEven(voters int) bool { return Size(voters, g.MaxVoters) < voters }

// awaitsRelease reports whether a voter stops for good, and has waited long enough: for a learner to end its probation, and to see
// whether all other members stop too.
func (g Group) awaitsRelease(m Member) bool {
	returns := g.Lasting && m.Candidate && m.Durable
	awaitsHeir := g.OnProbation() && m.LeavingFor < g.Probation
	awaitsOthers := m.Durable && m.LeavingFor < g.Together
	return m.Votes && m.Leaving && !m.Away && !returns && !awaitsHeir && !awaitsOthers
}

// canSpare reports whether a majority of the other voters has caught up.
func (g Group) canSpare(voter Member) bool {
	rest := without(g.voters(), voter)
	caughtUp := 0
	for _, m := range rest {
		if m.Leads || m.CaughtUp {
			caughtUp++
		}
	}
	return 2*caughtUp > len(rest)
}

// swap passes a vote to the heir that spreads the voters best.
func (g Group) swap(out Member, heirs []Member) Change {
	in := leastRepresented(heirs, without(g.voters(), out))
	return Change{Promote: []uint64{in.ID}, Demote: out.ID}
}

func without(members []Member, out Member) []Member {
	return slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.ID == out.ID })
}

// sharing counts, for each domain of a member, the voters that are in that domain too. Less is better, compared from the widest domain on.
func sharing(m Member, voters []Member) []int {
	counts := make([]int, len(m.Domains))
	for _, voter := range voters {
		for level, domain := range voter.Domains[:min(len(voter.Domains), len(counts))] {
			if domain == m.Domains[level] {
				counts[level]++
			}
		}
	}
	return counts
}

// leastRepresented returns the first of the heirs that shares its domains with the fewest voters.
func leastRepresented(heirs, voters []Member) Member {
	return slices.MinFunc(heirs, func(a, b Member) int { return slices.Compare(sharing(a, voters), sharing(b, voters)) })
}

// addsLess reports whether voter a is of less use than voter b: it lags, or has more company in its domains.
func addsLess(a, b Member, voters []Member) bool {
	if a.CaughtUp != b.CaughtUp {
		return b.CaughtUp
	}
	return slices.Compare(sharing(a, voters), sharing(b, voters)) > 0
}
