package selection

import (
	"iter"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/model"
)

// A domain is the candidates with one value of a group's spread label. Each domain gets one of the group's actives first. Further ones
// are shared by the weight of the domains, so that a small domain is not overloaded.

func (p *Pool) domain(s *Seat) string { return s.Spec.Labels[p.Spread] }

type domain struct {
	actives int // of the group
	weight  int // of the members that can get places
}

func (p *Pool) domains(r *Roster) map[string]domain {
	all := map[string]domain{}
	for _, tier := range p.ForActive.Seats {
		for _, seat := range tier {
			s := &r.Seats[seat]
			if s.Load == nil || s.Away() {
				continue
			}
			d := all[p.domain(s)]
			all[p.domain(s)] = domain{d.actives + s.Load.actives[p], d.weight + r.weight(s)}
		}
	}
	return all
}

// spreadCosts returns what one more active costs in each domain that has any.
func (p *Pool) spreadCosts(r *Roster) map[string]int {
	if p.Units < 2 {
		return nil
	}
	spreadCosts := map[string]int{}
	for value, d := range p.domains(r) {
		if d.actives > 0 {
			spreadCosts[value] = 1 + ranking.Weights{d.weight}.Cost(0, d.actives)
		}
	}
	return spreadCosts
}

// Lopsided reports whether a domain has none of the group's actives while another has several.
func (p *Pool) Lopsided(r *Roster) bool {
	if p.Spread == "" || p.Units < 2 {
		return false
	}
	empty, shared := false, false
	for _, d := range p.domains(r) {
		empty, shared = empty || d.actives == 0, shared || d.actives > 1
	}
	return empty && shared
}

// EmptyDomains yields the members, best first, of the domains without an active of the group, if the unit shares its own with another.
func (u *Unit) EmptyDomains() iter.Seq[model.Member] {
	return func(yield func(model.Member) bool) {
		spreadCosts := u.Pool.spreadCosts(u.Roster)
		cost := func(member model.Member) int { return spreadCosts[u.Pool.domain(u.Roster.Seat(member.Name))] }
		if cost(u.Order.Active.Member) == 0 {
			return
		}
		for member := range u.Ranking(Active) {
			if cost(member) == 0 && !yield(member) {
				return
			}
		}
	}
}
