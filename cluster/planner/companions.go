package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// Some groups are active where another one stands by, or where it has nothing. Their units are units like all others; only who may have
// them follows from the orders of that other group.

// follows is 1 for a group that follows another one, which is planned first.
func (r *rules) follows() int {
	if r.AtStandby+r.AtSpares != "" {
		return 1
	}
	return 0
}

// connect finds the units that others follow.
func (p *Planner) connect() {
	groups := make(map[string]*rules, len(p.groups))
	for _, r := range p.groups {
		groups[r.Group] = r
		if p.asked = p.asked || r.Placement != ""; r.Spares.Min > 0 {
			p.sparing = append(p.sparing, r)
		}
	}
	slices.SortStableFunc(p.sparing, func(a, b *rules) int { return b.Priority - a.Priority })
	for _, u := range p.units[:p.kept] {
		switch {
		case u.rules.AtStandby != "":
			u.lead = p.named[model.Unit{Group: u.rules.AtStandby, Copy: u.name.Copy}]
			u.lead.followers = append(u.lead.followers, u)
		case u.rules.AtSpares != "":
			other := groups[u.rules.AtSpares]
			if other.idle == nil {
				other.idle = slices.Repeat([]int{-1}, len(p.seats))
			}
			other.counts, u.rules.spareOf = true, other
			other.idle[u.rules.active.seats[0][0]] = u.index
		}
	}
}

// guide gives the units that follow one their candidates: its standbys, and last its active once that runs. While it is on its way they
// stay where they are, so that they move once.
func (p *Planner) guide(lead *unit) {
	t := p.inspect(lead)
	members := slices.Clone(lead.order.Standby)
	if t.settled() {
		members = append(members, lead.order.Active.Member)
	}
	var seats [][]int
	for _, member := range members {
		if seat, known := p.seatOf[member.Name]; known {
			seats = append(seats, []int{seat})
		}
	}
	for _, u := range lead.followers {
		if slices.EqualFunc(u.rules.active.seats, seats, slices.Equal) {
			continue
		}
		u.rules.active.seats = seats
		clear(u.rules.active.of)
		for i, tier := range seats {
			u.rules.active.of[tier[0]] = int16(i + 1)
		}
		p.touched.put(u.index, true)
	}
}

// taken says whether a member has a place that keeps this unit from it.
func (t *turn) taken(s *seat) bool {
	other := t.rules.spareOf
	return other != nil && s.load != nil && s.load.of[other]+s.load.beside[other] > 0
}
