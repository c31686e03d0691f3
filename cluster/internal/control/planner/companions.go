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
				other.idle = slices.Repeat([]int{-1}, len(p.roster.Seats))
			}
			other.Counts, u.rules.SpareOf = true, &other.Pool
			other.idle[u.rules.ForActive.Seats[0][0]] = u.index
		}
	}
}

// guide gives the units that follow one their candidates: its standbys, and last its active once that runs. While it is on its way they
// stay where they are, so that they move once.
func (p *Planner) guide(lead *unit) {
	if len(lead.followers) == 0 {
		return
	}
	members := slices.Clone(lead.order.Standby)
	if lead.stored(&p.census).settled() {
		members = append(members, lead.order.Active.Member)
	}
	var seats [][]int
	for _, member := range members {
		if s := p.roster.Seat(member.Name); s != nil {
			seats = append(seats, []int{s.Index})
		}
	}
	for _, u := range lead.followers {
		if slices.EqualFunc(u.rules.ForActive.Seats, seats, slices.Equal) {
			continue
		}
		u.rules.ForActive.Set(seats)
		p.touched.put(u.index, true)
	}
}
