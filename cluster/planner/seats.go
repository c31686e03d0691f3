package planner

import (
	"iter"
	"maps"
	"math"
	"math/bits"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/vacancy"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A seat is one member of the specification, whichever of its processes is in contact. Seats are numbered in the order of
// their names, so the lower number is the lower name; those that the specification does not have come last.
type seat struct {
	name   string
	spec   spec.Member
	up     model.Member // its latest incarnation in contact; zero: none
	listed bool         // the group knows an incarnation of it, in whatever state
	away   bool         // that one is about to leave, or the member is blocked: it gets no place
	lacks  bool         // that one has said that there is something which it does not run
	load   *load        // of that one
	held   set          // units whose orders name the member, in whatever incarnation
}

// A load is what one member incarnation holds by the orders of all units but the one that is being planned.
type load struct {
	actives  int
	awaited  int // units of which the room here is being made
	standbys int
	together []int          // by seat: how many of the units that are active here stand by there
	used     map[string]int // of its capacity
	of       map[*rules]int // units of that group that are active here; for groups that count them
	beside   map[*rules]int // units of that group that stand by here; likewise
}

// rules are those of a group with its members as seats.
type rules struct {
	*spec.Rules
	active  tiers
	standby tiers
	first   int // the units that follow them come one after the other
	units   int
	counts  bool        // what a member holds of the group decides whether it may hold more, or something else
	limited bool        // a member may be full for the group
	alarm   model.Alarm // that there are too few spares; zero: there are enough

	spareOf *rules // whose places keep the unit from its member: see AtSpares
	idle    []int  // by seat: the unit that is there while the member has no place of this group; -1: none. Nil if nobody is
	ties    *ties  // to other groups; nil: none

	addresses []string // the virtual IP addresses of Run

	answer, start time.Duration // see answerWithin and startWithin
}

// tiers are the candidates for a place as seats.
type tiers struct {
	seats [][]int // best tier first
	of    []int16 // by seat: its tier, counted from 1; 0: it is no candidate
}

func (p *Planner) compile(r *spec.Rules) *rules {
	queued := queueing(len(p.wanted.All))
	c := &rules{
		Rules: r, counts: r.Exclusive || r.OneRole || r.Spares.Max > 0, answer: answerWithin(p.spec, r) + queued, start: startWithin(p.spec, r) + queued,
	}
	c.addresses = vacancy.Addresses(p.spec, r.Run)
	c.limited = c.counts || len(r.Uses) > 0 || r.Placement != ""
	if c.active = (tiers{of: make([]int16, len(p.seats))}); r.AtStandby == "" { // else they change: see guide
		c.active = p.tiers(r.Tiers)
	}
	if c.standby = c.active; r.StandbyOn != nil {
		c.standby = p.tiers(r.StandbyOn)
	}
	return c
}

func (p *Planner) tiers(named []spec.Tier) tiers {
	t := tiers{of: make([]int16, len(p.seats))}
	for i, tier := range named {
		var seats []int
		for _, name := range tier {
			if seat, known := p.seatOf[name]; known && !p.seats[seat].spec.Witness {
				t.of[seat] = int16(min(i+1, math.MaxInt16))
				seats = append(seats, seat)
			}
		}
		t.seats = append(t.seats, seats)
	}
	return t
}

// sit gives every member of the specification its seat, and then the strangers.
func (p *Planner) sit(strangers []string) {
	for i, name := range slices.Concat(slices.Sorted(maps.Keys(p.spec.Members)), strangers) {
		member, known := p.spec.Members[name]
		if !known {
			member.Witness = true // like one, it gets nothing
		}
		p.seats = append(p.seats, seat{name: name, spec: member, held: newSet(cap(p.touched) * 64)})
		p.seatOf[name] = i
	}
}

// note marks the seat of a member of which there is news.
func (p *Planner) note(news []bool, member model.Member) {
	if seat, known := p.seatOf[member.Name]; known {
		news[seat] = true
	}
}

// meet looks up who is in contact, and touches the units for which the news can matter: those whose orders name the member,
// those that lack something it could have, and those that may return to it.
func (p *Planner) meet(news []bool) {
	if slices.Contains(news, true) {
		p.touchRemoved()
	}
	up, listed := make([]model.Member, len(p.seats)), make([]bool, len(p.seats))
	for member, m := range p.members {
		seat, known := p.seatOf[member.Name]
		if known {
			listed[seat] = true
		}
		if known && m.State == model.Up && member.Incarnation >= up[seat].Incarnation {
			up[seat] = member
		}
	}
	for i := range p.seats {
		if !news[i] {
			continue
		}
		s := &p.seats[i]
		s.listed = listed[i]
		_, blocked := p.blocked(s.name)
		s.up, s.away, s.lacks, s.load = up[i], blocked || p.leavers[up[i]], p.lacksAny(up[i]), nil
		if s.up != (model.Member{}) {
			s.load = p.loadOf(s.up)
		}
		p.touched.add(s.held)
		p.recount = true
		for _, r := range p.groups {
			if r.active.of[i] == 0 && r.standby.of[i] == 0 {
				continue
			}
			for n := r.first; n < r.first+r.units; n++ {
				if r.Returns || p.lacking.has(n) {
					p.touched.put(n, true)
				}
			}
		}
	}
}

// loadOf returns what a member incarnation holds.
func (p *Planner) loadOf(member model.Member) *load {
	l := p.loads[member]
	if l == nil {
		l = &load{together: make([]int, len(p.seats)), used: map[string]int{}, of: map[*rules]int{}, beside: map[*rules]int{}}
		p.loads[member] = l
	}
	return l
}

// account adds the order of a unit to what its members hold, or takes it away. It costs time in the members that it names.
func (p *Planner) account(u *unit, sign int) {
	o := &u.order
	active := o.Active
	if active == nil {
		active = o.Previous // it may act until it is known to have ended
	}
	if active != nil {
		p.holds(u, active.Member, sign)
	}
	if o.Target != (model.Member{}) && (active == nil || o.Target != active.Member) { // a restart takes no more room than it has
		p.holds(u, o.Target, sign)
	}
	if o.MoveTo != (model.Member{}) {
		p.holds(u, o.MoveTo, sign)
	}
	if awaitsRoom(o) {
		p.loadOf(o.Target).awaited += sign
	}
	for _, member := range o.Standby {
		l := p.loadOf(member)
		l.standbys += sign
		if u.rules.counts {
			l.beside[u.rules] += sign
		}
		if seat, known := p.seatOf[member.Name]; known && active != nil {
			p.loadOf(active.Member).together[seat] += sign
		}
	}
	p.mark(u, o, sign > 0)
	if sign > 0 && len(u.followers) > 0 {
		p.guide(u)
	}
}

// mark notes which members an order of a unit names, so that what happens to them touches the unit.
func (p *Planner) mark(u *unit, o *model.Order, in bool) {
	for name := range names(o) {
		seat, known := p.seatOf[name]
		if !known {
			p.late = true
			continue
		}
		p.seats[seat].held.put(u.index, in)
		if u.rules.idle != nil && u.rules.idle[seat] >= 0 {
			p.touched.put(u.rules.idle[seat], true)
		}
	}
}

// names yields the members that an order names, some of them more than once.
func names(o *model.Order) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, a := range []*model.Activation{o.Active, o.Previous} {
			if a != nil && !yield(a.Member.Name) {
				return
			}
		}
		for _, member := range []model.Member{o.Target, o.MoveTo} {
			if member.Name != "" && !yield(member.Name) {
				return
			}
		}
		for _, member := range o.Standby {
			if !yield(member.Name) {
				return
			}
		}
		for _, f := range o.Failures {
			if !yield(f.Member.Name) {
				return
			}
		}
	}
}

// holds counts an active place. One that is given back may be what another unit waits for.
func (p *Planner) holds(u *unit, member model.Member, sign int) {
	l := p.loadOf(member)
	l.actives += sign
	for dimension, n := range u.rules.Uses {
		l.used[dimension] += sign * n
	}
	if u.rules.counts {
		l.of[u.rules] += sign
	}
}

// release touches the units that wait before their first start if the former order of a unit had the only active place of a member.
func (p *Planner) release(was *model.Order) {
	for _, a := range []*model.Activation{was.Active, was.Previous} {
		if a != nil && p.loadOf(a.Member).actives == 0 {
			p.touched.add(p.settlers)
		}
	}
}

// A set is a set of units, by their index.
type set []uint64

func newSet(units int) set { return make(set, (units+63)/64) }

func (s set) put(i int, in bool) {
	if in {
		s[i/64] |= 1 << (i % 64)
	} else {
		s[i/64] &^= 1 << (i % 64)
	}
}

func (s set) has(i int) bool { return s[i/64]&(1<<(i%64)) != 0 }

// from returns the first unit of the set that is not before i; -1 if there is none.
func (s set) from(i int) int {
	for i < 64*len(s) {
		if word := s[i/64] >> (i % 64); word != 0 {
			return i + bits.TrailingZeros64(word)
		}
		i = (i | 63) + 1
	}
	return -1
}

func (s set) add(other set) {
	for i, word := range other {
		s[i] |= word
	}
}

func (s set) empty() bool {
	return !slices.ContainsFunc(s, func(word uint64) bool { return word != 0 })
}
