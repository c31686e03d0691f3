package selection

import (
	"iter"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// Ranking yields the members that may get a place, best first. It costs time in the number of members of a tier, once for each member
// that is asked for.
func (u *Unit) Ranking(place Place) iter.Seq[model.Member] {
	return func(yield func(model.Member) bool) { u.eachRanked(place, yield) }
}

// eachRanked is Ranking without the allocations of an iterator.
func (u *Unit) eachRanked(place Place, yield func(model.Member) bool) {
	if u.Function == nil {
		u.rank(place, yield)
		return
	}
	members, _ := u.ask(place)
	for _, member := range members {
		if !yield(member) {
			return
		}
	}
}

// rank yields by the order of package placement.
func (u *Unit) rank(place Place, yield func(model.Member) bool) {
	compare := func(a, b *ranking.Candidate) int { // called directly, or each candidate would be allocated
		if place == Standby {
			return ranking.CompareStandby(a, b)
		}
		return ranking.CompareActive(a, b)
	}
	sc := u.scale(place)
	plain := place == Active && !sc.reserved && u.Pool.Spread == "" && u.Roster.Weights == nil // then only loads and names count within a tier
	for tier, seats := range u.Pool.tiers(place).Seats {
		var last ranking.Candidate
		for first := true; ; first = false {
			var best ranking.Candidate
			found := false
			for _, seat := range seats {
				s := &u.Roster.Seats[seat]
				if s.Load == nil || (plain && found && busier(s.Load, &best)) {
					continue
				}
				c := sc.candidate(tier, s)
				between := (!found || compare(&c, &best) < 0) && (first || compare(&c, &last) > 0)
				if between && u.judge(place, s).Code == Fit {
					best, found = c, true
				}
			}
			if !found {
				break
			}
			if !yield(u.Roster.Seats[best.Name].Up) {
				return
			}
			last = best
		}
	}
}

// busier reports that a member of a later name is not better than the best so far, without a look at anything else.
func busier(l *Load, best *ranking.Candidate) bool {
	return l.Actives > best.Actives || (l.Actives == best.Actives && l.Standbys >= best.Standbys)
}

// A scale has what is the same for all candidates of one ranking.
type scale struct {
	*Unit
	reserved    bool           // unused members are to be left alone
	spreadCosts map[string]int // for the active place: see Pool.spreadCosts
	together    []int          // for a standby place: Load.Together of the active
	ring        int            // the seat from which equal standbys are counted
}

func (u *Unit) scale(place Place) scale {
	sc := scale{Unit: u, reserved: u.reserved()}
	if place == Active && u.Pool.Spread != "" {
		sc.spreadCosts = u.Pool.spreadCosts(u.Roster)
	}
	if a := u.Order.Active; place == Standby && a != nil {
		sc.together = u.Roster.LoadOf(a.Member).Together
		if s := u.Roster.Seat(a.Member.Name); s != nil && !s.Stranger {
			sc.ring = s.Index
		}
	}
	return sc
}

// candidate is a seat as package placement compares it.
func (sc *scale) candidate(tier int, s *Seat) ranking.Candidate {
	w := sc.Roster.Weights
	c := ranking.Candidate{Tier: tier, Actives: w.Cost(s.Index, s.Load.Actives), Standbys: w.Cost(s.Index, s.Load.Standbys), Name: s.Index}
	if sc.together != nil {
		n := sc.Roster.Named
		c.Together, c.Ring = w.Cost(s.Index, sc.together[s.Index]), (s.Index-sc.ring+n)%n
	}
	if sc.Pool.Spread != "" {
		c.Near, c.Copies = sc.near(s), sc.spreadCosts[sc.Pool.domain(s)]
	}
	if sc.reserved && sc.unused(s) {
		c.Spare = 1
	}
	return c
}

// near counts the places of the unit on other members with the same value of the spread label.
func (u *Unit) near(s *Seat) int {
	n := u.standbysNear(s)
	if !u.LacksActive() && u.isNear(u.Order.Active.Member, s) {
		n++
	}
	return n
}

func (u *Unit) standbysNear(s *Seat) (n int) {
	for _, member := range u.Order.Standby {
		if u.isNear(member, s) {
			n++
		}
	}
	return n
}

func (u *Unit) isNear(member model.Member, s *Seat) bool {
	other := u.Roster.Seat(member.Name)
	return other != nil && other != s && u.Pool.domain(other) == u.Pool.domain(s)
}

// ask returns the members that may get a place as the group's function ranks them, or without a usable answer as rank does.
func (u *Unit) ask(place Place) (members []model.Member, usable bool) {
	request := placement.Request{Group: u.Pool.Group, Unit: u.Name.String(), Standby: place == Standby}
	if request.Standby && u.Order.Active != nil {
		request.Active = u.Order.Active.Member.Name
	}
	u.rank(place, func(member model.Member) bool {
		members = append(members, member)
		request.Candidates = append(request.Candidates, u.available(place, u.Roster.Seat(member.Name)))
		return true
	})
	if len(members) == 0 {
		return nil, true
	}
	names, usable := u.Function(request)
	if !usable {
		return members, false
	}
	members = slices.Grow(members[:0], len(names))
	for _, name := range names {
		members = append(members, u.Roster.Up(name))
	}
	return members, true
}

// available tells a placement function what is known of a member.
func (u *Unit) available(place Place, s *Seat) placement.Available {
	member, used := s.Spec, maps.Clone(s.Load.Used) // a function that is given up may read on
	a := placement.Available{
		Name: s.Name, Type: member.Type, Tier: int(u.Pool.tiers(place).Of[s.Index]) - 1, Actives: s.Load.Actives, Standbys: s.Load.Standbys,
		Label:    func(name string) string { return member.Labels[name] },
		Capacity: func(dimension string) int { return member.Capacity[dimension] },
		Used:     func(dimension string) int { return used[dimension] },
	}
	if u.Pool.Spread != "" {
		a.Near = u.near(s)
	}
	return a
}
