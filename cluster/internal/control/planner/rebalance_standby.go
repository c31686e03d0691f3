package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Standbys are spread after the actives, whose moves change them. The new standby takes the place of the old one in the order, and the
// old one stays as a surplus until the new one is usable: see dropSurplus.

// A standbyShift moves one standby place of a unit.
type standbyShift struct{ from, to model.Member }

// A standbyBalance is how many standby places each member has once the current replacements are done.
type standbyBalance struct {
	*balance
	places    []int // by seat; -1: it can have none
	held      [][]*unit
	shifters  map[ranking.Shift]*unit
	replacing int      // units whose new standby is not usable yet
	shifted   int      // units of which the wish has moved a standby
	refused   []string // units whose new standby has failed
}

func (b *balance) standbys() *standbyBalance {
	s := &standbyBalance{balance: b, places: b.emptyCounts(), held: make([][]*unit, len(b.roster.Seats)), shifters: map[ranking.Shift]*unit{}}
	for _, u := range b.units {
		covered := b.covers(u)
		for _, member := range u.order.Standby[:min(len(u.order.Standby), u.rules.Standbys)] {
			at := b.roster.Seat(member.Name)
			if at == nil || s.places[at.Index] < 0 {
				continue
			}
			s.places[at.Index]++
			if covered {
				s.held[at.Index] = append(s.held[at.Index], u)
			}
		}
		if !covered || b.wish != nil && u.order.StandbyWish != b.wish.ID {
			continue
		}
		switch t := b.Planner.inspect(u); {
		case t.replacesStandby():
			s.replacing++
		case slices.ContainsFunc(u.order.Failures, func(f record.Failure) bool { return !f.Lost && !f.Active && f.Epoch == u.order.Epoch }):
			s.refused = append(s.refused, u.name.String())
		default:
			s.shifted++
		}
	}
	return s
}

// replacesStandby reports whether a running unit has a standby that is starting, or one too many.
func (p progress) replacesStandby() bool {
	starts := func(member model.Member) bool { return !p.ready(member) }
	return p.settled() && (len(p.by.Standby) > p.of.rules.Standbys || slices.ContainsFunc(p.by.Standby, starts))
}

// next chooses the next standbys to move, and reports whether there are any.
func (s *standbyBalance) next() bool {
	if s.replacing >= s.atOnce() {
		return false
	}
	shifts := s.roster.Weights.Even(s.places, s.edge)
	for _, shift := range shifts {
		u := s.shifters[shift]
		u.shifts = append(u.shifts, standbyShift{s.roster.Seats[shift.From].Up, s.roster.Seats[shift.To].Up})
		s.touched.put(u.index, true)
	}
	return len(shifts) > 0
}

// edge reports whether a standby can move between two seats. It picks the unit that best spreads the standbys of its active's member,
// so that the loss of that member is shared too.
func (s *standbyBalance) edge(from, to int) bool {
	key := ranking.Shift{From: from, To: to}
	if u, known := s.shifters[key]; known {
		return u != nil
	}
	var best *unit
	most := 0
	for _, u := range s.held[from] {
		tiers := u.rules.ForStandby.Of
		if u.order.Active == nil || tiers[to] == 0 || tiers[to] > tiers[from] || s.failed[groupSeat{u.rules, to}] {
			continue
		}
		together := s.roster.LoadOf(u.order.Active.Member).Together
		if gain := together[from] - together[to]; (best == nil || gain > most) && s.allows(u, standbyShift{s.roster.Seats[from].Up, s.roster.Seats[to].Up}) {
			best, most = u, gain
		}
	}
	s.shifters[key] = best
	return best != nil
}

func (s *standbyBalance) allows(u *unit, shift standbyShift) bool {
	t := s.Planner.inspect(u)
	if t.listen(); !t.standbysMovable() {
		return false
	}
	defer s.setAside(u)()
	return t.mayShift(shift)
}

// standbysMovable reports whether a rebalance may move a standby of the unit. A placement function keeps its choice.
func (t *turn) standbysMovable() bool {
	o := &t.order
	return t.atRest() && !t.inRollout() && t.rules.Placement == "" && len(o.Standby) == t.rules.Standbys && !slices.ContainsFunc(o.Standby, t.gone)
}

// mayShift reports whether a rebalance may replace a standby of the unit by another.
func (t *turn) mayShift(shift standbyShift) bool {
	_, failed := t.failedStandby(shift.to)
	return !failed && (t.asked.Rebalance != nil || t.proven(shift.to)) && t.choice.MayShift(shift.from, shift.to, t.asked.Rebalance == nil)
}

// shiftStandbys starts the standbys that a rebalance has chosen in this plan.
func (t *turn) shiftStandbys() {
	o, shifts := &t.order, t.shifts
	if len(shifts) == 0 || !t.standbysMovable() {
		return
	}
	for _, shift := range shifts {
		if !t.mayShift(shift) {
			continue
		}
		o.Standby[slices.Index(o.Standby, shift.from)] = shift.to
		o.Standby = append(o.Standby, shift.from)
		if t.asked.Rebalance != nil {
			o.StandbyWish = t.asked.Rebalance.ID
		}
		t.step("standby "+shift.to.String(), "it replaces "+shift.from.Name+", to balance the standbys"+t.say.rebalancer())
	}
	t.dropSurplus()
}
