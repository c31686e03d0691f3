package selection

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A unit that may preempt others and for which no member has room names a member as its Target, without an active that quiesces for it.
// That counts as room in use. The units in its way there give their places back, and when they have stopped the unit becomes active.
// As the order says so, a new leader goes on with it.

// AwaitsRoom reports whether room is being made for the unit of an order.
func AwaitsRoom(o *record.Order) bool { return !o.Quiesce && o.Target != (model.Member{}) }

// A Tenant is another unit that uses room at a member, or is about to.
type Tenant struct {
	ID       int // a higher one is planned later
	Priority int
	Uses     map[string]int
	Arriving bool // it is not active there yet, and cannot be told to leave
}

// Preempt returns the member at which the least has to stop for the unit, and the tenants that have to. It is nil if no member would do.
func (u *Unit) Preempt(tenants func(*Seat) []Tenant) (best *Seat, least []Tenant) {
	for s := range u.Candidates() {
		if s.Load == nil || !u.MayFollow(s.Up) {
			continue
		}
		if code := u.judge(Active, s).Code; code != Fit && code != NoRoom {
			continue
		}
		if others, enough := u.Pool.InTheWay(s, tenants(s)); enough && (best == nil || compareWay(others, least) < 0) {
			best, least = s, others
		}
	}
	return best, least
}

// compareWay is less than zero if it is the lesser evil that the tenants of a stop.
func compareWay(a, b []Tenant) int {
	if len(a) == 0 || len(b) == 0 {
		return len(a) - len(b)
	}
	byPriority := func(a, b Tenant) int { return a.Priority - b.Priority }
	return cmp.Or(byPriority(slices.MaxFunc(a, byPriority), slices.MaxFunc(b, byPriority)), len(a)-len(b))
}

// InTheWay returns the tenants that have to leave a member so that it has room for a unit of the group, and whether that would do. Those
// of the lowest priority are taken first, and among equals the last. No tenant has to leave for an equal.
func (p *Pool) InTheWay(s *Seat, tenants []Tenant) (others []Tenant, enough bool) {
	lacks := map[string]int{}
	for dimension, n := range p.Uses {
		lacks[dimension] = n - s.Spec.Capacity[dimension]
	}
	count := func(t Tenant, sign int) {
		for dimension := range lacks {
			lacks[dimension] += sign * t.Uses[dimension]
		}
	}
	short := func(of map[string]int) bool { // of a dimension that is used there; with nil, of any
		for dimension, n := range lacks {
			if n > 0 && (of == nil || of[dimension] > 0) {
				return true
			}
		}
		return false
	}
	var lower []Tenant
	for _, t := range tenants {
		count(t, 1)
		if !t.Arriving && t.Priority < p.Priority && len(t.Uses) > 0 {
			lower = append(lower, t)
		}
	}
	slices.SortFunc(lower, func(a, b Tenant) int { return cmp.Or(a.Priority-b.Priority, b.ID-a.ID) })
	for _, t := range lower {
		if short(t.Uses) {
			others = append(others, t)
			count(t, -1)
		}
	}
	if short(nil) {
		return nil, false
	}
	for i, t := range slices.Backward(others) { // a tenant that was taken before one that suffices alone may stay
		count(t, 1)
		if short(nil) {
			count(t, -1)
		} else {
			others = slices.Delete(others, i, i+1)
		}
	}
	return others, true
}
