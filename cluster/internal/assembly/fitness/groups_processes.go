package fitness

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// Processes is what the leader of one of the program's Raft groups knows of the cluster's processes.
type Processes struct {
	Specification *store.Specification
	Published     []record.MemberStatus // by the cluster's leader
	Cluster       genleader.View
	Group         genleader.View
	IsLinked      func(member string) bool
	SilentFor     map[string]time.Duration // by member: for how long IsSilent has held
}

// End returns genleader.ErrLeft or ErrGone if a process was seen to end, has a successor, or is forgotten. A voter is forgotten only
// when another takes its seat, so it also counts when it has been silent for as long as forgetting takes.
func (p Processes) End(who genleader.Member) error {
	if slices.ContainsFunc(p.Group.Members, func(m genleader.MemberStatus) bool { return m.Member == who && m.State == genleader.Up }) {
		return nil
	}
	for _, m := range p.Published {
		isIt := m.Member == model.Member(who)
		isSuccessor := m.Member.Name == who.Name && m.Member.Incarnation > who.Incarnation
		switch {
		case isIt && m.State == model.Left:
			return genleader.ErrLeft
		case isIt && m.State == model.Dead, isSuccessor:
			return genleader.ErrGone
		}
	}
	if (p.isForgotten(who.Name) && !p.IsLinked(who.Name)) || p.isLost(who.Name) {
		return genleader.ErrGone
	}
	return nil
}

func (p Processes) isForgotten(name string) bool {
	m, isListed := p.Specification.Spec.Members[name]
	hasPlace := m.Admitted || named(p.Cluster.Voters, name) || named(p.Cluster.Learners, name)
	return p.Specification.Number > 0 && (!isListed || !hasPlace)
}

// IsSilent reports whether neither the group's leader nor the cluster's is in contact with a member.
func (p Processes) IsSilent(name string) bool {
	return !p.IsLinked(name) && !slices.ContainsFunc(p.Published, func(m record.MemberStatus) bool { return m.Member.Name == name && m.State == model.Up })
}

func (p Processes) isLost(name string) bool {
	s := p.Specification.Spec
	forgetAfter := s.Electorate.ForgetAfter
	if m := s.Members[name]; m.Admitted {
		forgetAfter = s.MemberTypes[m.Type].Forgets()
	}
	return p.SilentFor[name] > forgetAfter.Std() && p.IsSilent(name)
}
