package genleader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// A Nomination says who belongs to a group, and who may vote.
type Nomination struct {
	// Candidates and MaxVoters replace those of Config. An Open group may be given no candidates: then nobody gets or loses a vote for that.
	Candidates []string
	MaxVoters  int
	// Members are all who belong to the group, candidates included. Any other learner is removed as soon as it is away. Nil: anybody belongs.
	Members []string
	// Domains has, by name, the failure domains of a candidate, the widest first: its region, its zone. The voters are spread over them.
	Domains map[string][]string
	// Bootstrap makes this member bootstrap an Open group alone, unless it has state or is linked to a member that has. Tell only one member, once
	// in the life of the group.
	Bootstrap bool
	// Lasting says that the candidates are servers: they come and go as in an Open group, but those with a Storage keep their votes
	// through a stop. A voter that is no candidate keeps its vote until a candidate can take it.
	Lasting bool
	// Thin are the processes with Config.Thin that belong to the group, one for each name. Leave their names out of Members.
	Thin []Member
}

// Nominate is SetCandidates with membership, failure domains and bootstrap. It may be called before the group starts.
func (g *Group) Nominate(n Nomination) error {
	if len(n.Candidates) > 0 || !g.cfg.Open {
		if err := checkCandidates(n.Candidates); err != nil {
			return err
		}
	}
	if n.MaxVoters < 0 {
		return fmt.Errorf("genleader: MaxVoters: %d: must be at least 1, or zero for the default", n.MaxVoters)
	}
	if n.Bootstrap && !g.cfg.Open {
		return fmt.Errorf("genleader: Bootstrap: %v: only for an Open group; any other is bootstrapped by its first candidate", n.Bootstrap)
	}
	next := &nominated{candidates: slices.Clone(n.Candidates), maxVoters: cmp.Or(n.MaxVoters, defaultMaxVoters), founds: n.Bootstrap, lasting: n.Lasting}
	if len(n.Domains) > 0 {
		next.domains = maps.Clone(n.Domains)
	}
	if n.Members != nil {
		next.belong = slices.Sorted(slices.Values(n.Members))
	}
	next.thin = slices.SortedFunc(slices.Values(n.Thin), byName)
	g.nominated.Store(next)
	g.tell(nominated{}) // the actor looks at the latest, as it does when it starts
	return nil
}
