package selection

import "slices"

// reserved reports whether so few members have no place of the group that they are to be left alone, if others have room.
func (u *Unit) reserved() bool {
	if u.Pool.Spares.Max == 0 || u.Pool.Exclusive {
		return false
	}
	unused := 0
	for s := range u.Candidates() {
		if u.unused(s) || s.Away() { // a spare replaces a member that is emptied, as it does one that is lost
			unused++
		}
	}
	return unused <= u.Pool.Spares.Max
}

// unused reports whether a member has no place of the group.
func (u *Unit) unused(s *Seat) bool {
	if s.Load == nil {
		return true
	}
	o := u.Order
	own := (o.Active != nil && o.Active.Member == s.Up) || slices.Contains(o.Standby, s.Up)
	return !own && !s.Load.has(u.Pool)
}

// isSpare reports whether a rebalance has to leave a member without a place of the group. Absent members are no spares.
func (u *Unit) isSpare(s *Seat) bool {
	if u.Pool.Spares.Max == 0 || !u.unused(s) {
		return false
	}
	spares := 0
	for other := range u.Candidates() {
		if other.Load != nil && !other.Away() && u.unused(other) {
			spares++
		}
	}
	return spares <= u.Pool.Spares.Max
}

// Spares returns how many spares each group has, up to the number that it wants. Groups can have members in common, and a member that
// replaces a lost one for one group is gone for the others. So each spare counts once, for the first group if there are too few.
func (r *Roster) Spares(pools []*Pool) []int {
	a := allotment{Roster: r, to: make([]*Pool, len(r.Seats)), closed: make([]bool, len(r.Seats))}
	got := make([]int, len(pools))
	for i, p := range pools {
		for got[i] < p.Spares.Min && a.give(p) {
			got[i]++
		}
	}
	return got
}

// An allotment is a matching of spares to groups.
type allotment struct {
	*Roster
	to     []*Pool // by seat; nil: no group has it yet
	closed []bool  // by seat: no other matching leaves it to another group
}

// give finds a spare for a group. If each that it could have is another group's, that group gets another if it can.
func (a *allotment) give(p *Pool) bool {
	tried := make([]bool, len(a.Seats))
	if a.find(p, tried) {
		return true
	}
	for seat := range tried {
		a.closed[seat] = a.closed[seat] || tried[seat]
	}
	return false
}

func (a *allotment) find(p *Pool, tried []bool) bool {
	for _, tier := range p.ForActive.Seats {
		for _, seat := range tier {
			if tried[seat] || a.closed[seat] || !p.couldReplace(&a.Seats[seat]) {
				continue
			}
			tried[seat] = true
			if a.to[seat] == nil || a.find(a.to[seat], tried) {
				a.to[seat] = p
				return true
			}
		}
	}
	return false
}

// couldReplace reports whether a member is there, has no place of the group, and could run one of its units.
func (p *Pool) couldReplace(s *Seat) bool {
	if s.Load == nil || s.Away() || s.Load.has(p) {
		return false
	}
	_, lacks := s.lacks(p.Run)
	_, short := p.short(s.Spec.Capacity, s.Load.Used)
	return !lacks && !short
}
