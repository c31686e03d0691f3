package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// Under one_role a member stands by for several units. When it becomes active for one of them, the others get another standby.

// displacesStandbys says whether the unit may become active on a member that stands by for others: that member is its own standby, or the
// unit has lost its active and could run nowhere else.
func (t *turn) displacesStandbys(s *seat) bool {
	o := &t.order
	if slices.Contains(o.Standby, s.up) {
		return true
	}
	if !t.lacksActive() {
		return false
	}
	for seat := range t.seats {
		other := &t.seats[seat]
		if t.eligible(active, seat) && other.load.beside[t.rules] == 0 && t.full(active, other) == "" {
			return false
		}
	}
	return true
}

func (t *turn) lacksActive() bool { return t.order.Active == nil || t.gone(t.order.Active.Member) }

// aboutToTakeOver says whether a standby that has just become active for another unit is about to do so for this one.
func (t *turn) aboutToTakeOver(member model.Member) bool {
	return t.rules.OneRole && (t.lacksActive() || t.order.Target == member) && t.fit(member)
}

// touchDisplaced touches the units whose standby may have to go after a change of u.
func (p *Planner) touchDisplaced(u *unit) {
	if !u.rules.OneRole || u.order.Active == nil {
		return
	}
	p.touched.put(u.index, true)
	for _, member := range []model.Member{u.order.Active.Member, u.order.Target, u.order.MoveTo} {
		if seat, known := p.seatOf[member.Name]; known && p.loadOf(member).beside[u.rules] > 0 {
			for i, word := range p.seats[seat].held {
				p.touched[i] |= word & p.limited[i]
			}
		}
	}
}
