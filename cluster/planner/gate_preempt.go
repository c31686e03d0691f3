package planner

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// A unit that may preempt others and for which no member has room names a member as its Target, without an active that quiesces for it. That
// counts as room in use. The units that stand in its way there give their places back, and when they have stopped the unit becomes active.
// As the order says so, a new leader goes on with it.

// awaitsRoom says whether room is being made for the unit of an order.
func awaitsRoom(o *model.Order) bool { return !o.Quiesce && o.Target != (model.Member{}) }

// leaveRoom takes back what the unit awaits: whether it needs that still is found out anew.
func (t *turn) leaveRoom() (was model.Member) {
	if o := &t.order; awaitsRoom(o) {
		was, o.Target = o.Target, model.Member{}
	}
	return was
}

// tellRoom notes what has changed about the room that the unit awaits.
func (t *turn) tellRoom(was model.Member) {
	o := &t.order
	switch {
	case awaitsRoom(o) && o.Target != was:
		t.step("make room at "+o.Target.String(), t.waits)
	case was != (model.Member{}) && o.Target == (model.Member{}) && (o.Active == nil || t.gone(o.Active.Member)):
		t.step("make no room at "+was.String(), "the unit could not use it")
	}
}

// makeRoom has units of a lower priority leave a member if no member has room for this one: those of the lowest priority that suffice. Where it
// awaits room already it goes on. It costs time in the units that its candidates have.
func (t *turn) makeRoom(last *model.Activation) {
	if !t.rules.Preempt || t.comesLater(last) {
		return
	}
	var least []*unit
	best := -1
	for _, seats := range t.rules.active.seats {
		for _, i := range seats {
			s := &t.seats[i]
			if s.load == nil || !t.eligible(active, i) || t.full(active, s) != t.short(s) || t.rules.Manual && !t.mayFollow(s.up) {
				continue
			}
			if others, enough := t.inTheWay(t.unit, s); enough && (best < 0 || compareWay(others, least) < 0) {
				best, least = i, others
			}
		}
	}
	if best < 0 || t.settling(t.seats[best].up) {
		return
	}
	t.order.Quiesce, t.order.Target = false, t.seats[best].up // who was to quiesce is lost
	t.waits = "no member has room, and units of a lower priority are to stop at " + t.order.Target.String()
	for _, u := range least {
		t.touched.put(u.index, true)
	}
	held := t.seats[best].held
	for i := held.from(0); i >= 0; i = held.from(i + 1) { // who has stopped may keep room that it does not need
		if o := &t.units[i].order; o.Active == nil && o.Previous != nil && o.Previous.Member == t.order.Target {
			t.touched.put(i, true)
		}
	}
}

// compareWay is less than zero if it is the lesser evil that the units of a stop.
func compareWay(a, b []*unit) int {
	worst := func(units []*unit) int {
		if len(units) == 0 {
			return 0
		}
		return slices.MaxFunc(units, func(a, b *unit) int { return a.rules.Priority - b.rules.Priority }).rules.Priority
	}
	return cmp.Or(min(len(a), 1)-min(len(b), 1), worst(a)-worst(b), len(a)-len(b))
}

// inTheWay returns the units that have to leave a member so that it has room for u, and whether that would do. Those of the lowest priority
// are taken first, and among equals the last. Nobody has to leave for an equal, nor where enough units are leaving anyway.
func (p *Planner) inTheWay(u *unit, s *seat) (others []*unit, enough bool) {
	lacks := map[string]int{}
	for dimension, n := range u.rules.Uses {
		lacks[dimension] = n - s.spec.Capacity[dimension]
	}
	count := func(v *unit, sign int) {
		for dimension := range lacks {
			lacks[dimension] += sign * v.rules.Uses[dimension]
		}
	}
	short := func(v *unit) bool { // of something that v has, or of anything
		for dimension, n := range lacks {
			if n > 0 && (v == nil || v.rules.Uses[dimension] > 0) {
				return true
			}
		}
		return false
	}
	var lower []*unit
	for i := s.held.from(0); i >= 0; i = s.held.from(i + 1) {
		v := p.units[i]
		o := &v.order
		switch has := o.Active != nil && o.Active.Member == s.up; {
		case v == u:
		case has && !o.Quiesce:
			if count(v, 1); v.rules.Priority < u.rules.Priority {
				lower = append(lower, v)
			}
		case o.Target == s.up:
			count(v, 1)
		}
	}
	slices.SortFunc(lower, func(a, b *unit) int { return cmp.Or(a.rules.Priority-b.rules.Priority, b.index-a.index) })
	for _, v := range lower {
		if short(v) {
			others = append(others, v)
			count(v, -1)
		}
	}
	if short(nil) {
		return nil, false
	}
	for i, v := range slices.Backward(others) { // who was taken before the one that suffices alone may stay
		if count(v, 1); short(nil) {
			count(v, -1)
		} else {
			others = slices.Delete(others, i, i+1)
		}
	}
	return others, true
}

// roomAwaited says whether another unit awaits room at a member that this one has some of.
func (t *turn) roomAwaited(member model.Member) bool {
	l := t.loads[member]
	return l != nil && l.awaited > 0 && len(t.rules.Uses) > 0
}

// yields says why a unit leaves its member for one of a higher priority; empty if it does not.
func (t *turn) yields(a *model.Activation) string {
	if !t.roomAwaited(a.Member) {
		return ""
	}
	s := &t.seats[t.seatOf[a.Member.Name]]
	s.held.put(t.index, true) // for its own turn it does not count
	defer s.held.put(t.index, false)
	for i := s.held.from(0); i >= 0; i = s.held.from(i + 1) {
		u := t.units[i]
		if !awaitsRoom(&u.order) || u.order.Target != a.Member {
			continue
		}
		if others, _ := t.inTheWay(u, s); slices.Contains(others, t.unit) {
			return u.name.String() + " has a higher priority, and no member has room for it (preempt)"
		}
	}
	return ""
}
