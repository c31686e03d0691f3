package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// makeRoom has units of a lower priority leave a member if no member has room for this one. It costs time in the units that its
// candidates have.
func (t *turn) makeRoom(last *record.Activation) wait {
	if !t.rules.Preempt {
		return wait{}
	}
	if w := t.awaitNeeds(last); w.blocks() {
		return w
	}
	best, least := t.choice.Preempt(func(s *selection.Seat) []selection.Tenant { return t.tenants(s, t.unit) })
	if best == nil {
		return wait{}
	}
	if w := t.awaitBetter(best.Up); w.blocks() {
		return w
	}
	reserveRoom(&t.order, best.Up)
	for _, tenant := range least {
		t.out.displaced = append(t.out.displaced, tenant.ID)
	}
	for u := range t.unitsAt(best.Name) { // a unit that has stopped may keep room that it does not need
		if other := u.stored(t.who); u != t.unit && other.phase() == ending && other.last().Member == best.Up {
			t.out.displaced = append(t.out.displaced, u.index)
		}
	}
	return activeAwaits("no member has room, and units of a lower priority are to stop at " + best.Up.String())
}

// tenants returns the units that use room at a member, or are about to, except one. A unit that is leaving anyway does not count.
func (p *situation) tenants(s *selection.Seat, except *unit) (tenants []selection.Tenant) {
	for u := range p.unitsAt(s.Name) {
		o := &u.order
		stays := u.stored(&p.census).phase() == held && o.Active.Member == s.Up
		if u != except && (stays || o.Target == s.Up) {
			tenants = append(tenants, selection.Tenant{ID: u.index, Priority: u.rules.Priority, Uses: u.rules.Uses, Arriving: !stays})
		}
	}
	return tenants
}

// roomAwaited says whether another unit awaits room at a member that this one has some of.
func (t *turn) roomAwaited(member model.Member) bool {
	return len(t.rules.Uses) > 0 && t.roster.RoomAwaited(member)
}

// preemptor returns the unit of a higher priority for which this one leaves its member; nil if there is none.
func (t *turn) preemptor(a *record.Activation) *unit {
	if !t.roomAwaited(a.Member) {
		return nil
	}
	s := t.roster.Seat(a.Member.Name)
	for u := range t.unitsAt(s.Name) {
		if !selection.AwaitsRoom(&u.order) || u.order.Target != a.Member {
			continue
		}
		others, _ := u.rules.InTheWay(s, t.tenants(s, u))
		if slices.ContainsFunc(others, func(other selection.Tenant) bool { return other.ID == t.index }) {
			return u
		}
	}
	return nil
}
