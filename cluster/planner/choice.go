package planner

import (
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// A place is a role in a unit that needs a member: active or standby.
type place uint8

const (
	active place = iota
	standby
)

func (t *turn) candidatesFor(place place) tiers {
	if place == standby {
		return t.rules.standby
	}
	return t.rules.active
}

// fit says whether member may become active: a candidate with room, in contact, its latest incarnation, and no recent failure there.
func (t *turn) fit(member model.Member) bool {
	seat, known := t.seatOf[member.Name]
	return known && t.seats[seat].up == member && t.open(active, seat)
}

// fitStandby says the same of a standby place.
func (t *turn) fitStandby(member model.Member) bool {
	seat, known := t.seatOf[member.Name]
	return known && t.seats[seat].up == member && t.open(standby, seat)
}

// open says whether the process of a seat that is in contact may get a place.
func (t *turn) open(place place, seat int) bool {
	return t.eligible(place, seat) && (!t.rules.limited || t.full(place, &t.seats[seat]) == "")
}

// eligible says whether it might, if it had room.
func (t *turn) eligible(place place, seat int) bool {
	s := &t.seats[seat]
	if t.candidatesFor(place).of[seat] == 0 || s.up == (model.Member{}) || s.away || t.halted != nil {
		return false
	}
	if _, barred := t.barred(s.name); barred || t.paused != nil && !t.keeps(s.up) {
		return false
	}
	if place == active && t.pinned != "" && s.name != t.pinned {
		return false
	}
	if t.taken(s) || s.lacks && t.unable(s.up, t.rules.Run) != "" {
		return false
	}
	_, avoided := t.avoided(s.up)
	return !avoided
}

// keeps says whether a member has a place of the unit, or had the active one last, in whatever incarnation. A unit that is
// paused goes to nobody else.
func (t *turn) keeps(member model.Member) bool {
	o := &t.order
	is := func(name string) bool { return name == member.Name }
	return o.Active != nil && is(o.Active.Member.Name) || o.Previous != nil && is(o.Previous.Member.Name) || is(o.Target.Name) || is(o.Last) ||
		t.asked.order != nil && is(t.asked.order.Member) || slices.ContainsFunc(o.Standby, func(s model.Member) bool { return is(s.Name) })
}

// avoided returns the failure for which a member incarnation gets no place for now.
func (t *turn) avoided(member model.Member) (model.Failure, bool) {
	for _, f := range t.order.Failures {
		if f.Member == member && !f.Lost && t.now.Before(f.Until) {
			return f, true
		}
	}
	return model.Failure{}, false
}

// full says why what a member holds already leaves no room for a place; empty when it has room.
func (t *turn) full(place place, s *seat) string {
	r := t.rules
	switch {
	case place == active && r.Exclusive && s.load.of[r] > 0:
		return "is active for another unit of " + r.Group
	case place == active && r.OneRole && s.load.beside[r] > 0 && !t.displacesStandbys(s):
		return "stands by for another unit of " + r.Group
	case place == standby && r.OneRole && s.load.of[r] > 0:
		return "is active for another unit of " + r.Group
	case place == standby:
		return t.tooSmall(s)
	}
	return t.short(s)
}

// short says of which capacity a member has too little left.
func (t *turn) short(s *seat) string {
	r := t.rules
	for _, dimension := range slices.Sorted(maps.Keys(r.Uses)) {
		if has, used := s.spec.Capacity[dimension], s.load.used[dimension]; used+r.Uses[dimension] > has {
			return fmt.Sprintf("has no room: %s %d of %d is in use, and the unit needs %d", dimension, used, has, r.Uses[dimension])
		}
	}
	return ""
}

// tooSmall says why a member could never be active for the unit, whatever else it holds. So it is of no use as a standby, which takes
// no room itself.
func (t *turn) tooSmall(s *seat) string {
	for _, dimension := range slices.Sorted(maps.Keys(t.rules.Uses)) {
		if has, needs := s.spec.Capacity[dimension], t.rules.Uses[dimension]; has < needs {
			return fmt.Sprintf("could not take over: it has %s %d, and the unit needs %d", dimension, has, needs)
		}
	}
	return ""
}

// ranking yields the members that may get a place, best first. It costs time in the number of members of a tier, once for the
// first and once more for each that is asked for.
func (t *turn) ranking(place place) iter.Seq[model.Member] {
	if t.rules.Placement == "" {
		return t.ranked(place)
	}
	return slices.Values(t.ask(place))
}

func (t *turn) ranked(place place) iter.Seq[model.Member] {
	compare := func(a, b *placement.Candidate) int { // called directly, or each candidate would be allocated
		if place == standby {
			return placement.CompareStandby(a, b)
		}
		return placement.CompareActive(a, b)
	}
	return func(yield func(model.Member) bool) {
		reserved := t.reserved()
		plain := place == active && !reserved && t.rules.Spread == "" // then only loads and names count within a tier
		for tier, seats := range t.candidatesFor(place).seats {
			var last placement.Candidate
			for first := true; ; first = false {
				var best placement.Candidate
				found := false
				for _, seat := range seats {
					load := t.seats[seat].load
					if load == nil || plain && found && busier(load, &best) { // nobody is in contact, or it is not better
						continue
					}
					c := t.candidate(place, tier, seat)
					if reserved && t.unused(&t.seats[seat]) {
						c.Spare = 1
					}
					if (!found || compare(&c, &best) < 0) && (first || compare(&c, &last) > 0) && t.open(place, seat) {
						best, found = c, true
					}
				}
				if !found {
					break
				}
				if !yield(t.seats[best.Name].up) {
					return
				}
				last = best
			}
		}
	}
}

// busier says that a member of a later name is not better than the best so far, without a look at anything else.
func busier(l *load, best *placement.Candidate) bool {
	return l.actives > best.Actives || l.actives == best.Actives && l.standbys >= best.Standbys
}

// candidate is a seat as placement compares it.
func (t *turn) candidate(place place, tier, seat int) placement.Candidate {
	s := &t.seats[seat]
	c := placement.Candidate{Tier: tier, Actives: s.load.actives, Standbys: s.load.standbys, Name: seat}
	if place == standby && t.order.Active != nil {
		holder := t.order.Active.Member
		c.Together = t.loadOf(holder).together[seat]
		c.Ring = seat
		if n, at := len(t.spec.Members), t.seatOf[holder.Name]; at < n {
			c.Ring = (seat - at + n) % n
		}
	}
	if t.rules.Spread != "" {
		c.Near = t.near(s)
	}
	return c
}

// near counts the places of the unit on other members with the same value of the spread label.
func (t *turn) near(s *seat) int {
	n, value := 0, s.spec.Labels[t.rules.Spread]
	count := func(member model.Member) {
		if seat, known := t.seatOf[member.Name]; known && member.Name != s.name && t.seats[seat].spec.Labels[t.rules.Spread] == value {
			n++
		}
	}
	if t.order.Active != nil && !t.gone(t.order.Active.Member) {
		count(t.order.Active.Member)
	}
	for _, member := range t.order.Standby {
		count(member)
	}
	return n
}

// able yields the members that could be activated, best first: who was chosen already, the standbys, then by ranking,
// and last those that have failed again and again.
func (t *turn) able() iter.Seq[model.Member] {
	return func(yield func(model.Member) bool) {
		o := &t.order
		if o.Quiesce && t.fit(o.Target) && !yield(o.Target) {
			return
		}
		for _, member := range t.leastBehind() {
			if (t.fit(member) || t.standsIn(member)) && !yield(member) {
				return
			}
		}
		if former, failed := t.failedTakeover(); failed && !yield(former) {
			return
		}
		for _, last := range []bool{false, true} {
			for member := range t.ranking(active) {
				if _, shunned := t.shunned(member); shunned == last && !yield(member) {
					return
				}
			}
		}
	}
}

// successor returns the first of them.
func (t *turn) successor() (model.Member, bool) {
	for member := range t.successors() {
		return member, true
	}
	return model.Member{}, false
}

// better says whether the unit prefers one member to another for its active place. Members of one tier are equals.
func (t *turn) better(name, than string) bool {
	tier := func(name string) int16 {
		if seat, known := t.seatOf[name]; known && t.rules.active.of[seat] > 0 {
			return t.rules.active.of[seat]
		}
		return math.MaxInt16
	}
	return tier(name) < tier(than)
}

// preferred yields the seats of all tiers that are better than that of a member.
func (t *turn) preferred(to string) iter.Seq[int] {
	return func(yield func(int) bool) {
		last := len(t.rules.active.seats)
		if seat, known := t.seatOf[to]; known && t.rules.active.of[seat] > 0 {
			last = int(t.rules.active.of[seat]) - 1
		}
		for _, tier := range t.rules.active.seats[:last] {
			for _, seat := range tier {
				if !yield(seat) {
					return
				}
			}
		}
	}
}

// candidates yields the members that may be active by the specification, best tier first.
func (t *turn) candidates() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, tier := range t.rules.active.seats {
			for _, seat := range tier {
				if !yield(t.seats[seat].name) {
					return
				}
			}
		}
	}
}
