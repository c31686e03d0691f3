package planner

import (
	"iter"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// rules are those of a group with its members as seats.
type rules struct {
	selection.Pool
	first int         // the units that follow them come one after the other
	alarm model.Alarm // that there are too few spares; zero: there are enough

	idle []int        // by seat: the unit that is there while the member has no place of this group; -1: none. Nil if nobody is
	ties *pacing.Ties // to other groups; nil: none

	addresses []string // the virtual IP addresses of Run
	outlives  bool     // an application of Run may hold something after it was killed
	retries   bool     // Run is Go code whose failure does not end its member, so a back-off never keeps a unit down

	answer, start time.Duration // see answerWithin and startWithin
}

func (p *Planner) compile(r *spec.Rules) *rules {
	queued := queueing(len(p.wanted.All))
	hasCommand := slices.ContainsFunc(r.Run, func(name string) bool { return p.spec.Applications[name].Guarded() })
	return &rules{
		Pool: p.roster.Pool(r), addresses: vacancy.Addresses(p.spec, r.Run),
		outlives: slices.ContainsFunc(r.Run, func(name string) bool { return p.spec.Applications[name].OutlivesKill() }),
		retries:  !hasCommand && r.Services == nil && len(r.Vital) == 0,
		answer:   answerWithin(p.spec, r) + queued, start: startWithin(p.spec, r) + queued,
	}
}

// meet looks up who is in contact, and touches the units for which the news can matter: those whose orders name the member,
// those that lack something it could have, and those that may return to it.
func (p *Planner) meet(news []bool) {
	if slices.Contains(news, true) {
		p.touchRemoved()
	}
	up, listed := make([]model.Member, len(news)), make([]bool, len(news))
	for member, m := range p.members {
		s := p.roster.Seat(member.Name)
		if s == nil {
			continue
		}
		listed[s.Index] = true
		if m.State == model.Up && member.Incarnation >= up[s.Index].Incarnation {
			up[s.Index] = member
		}
	}
	for i := range news {
		if !news[i] {
			continue
		}
		s := &p.roster.Seats[i]
		p.roster.Meet(s, up[i])
		_, s.Blocked = p.wishes.Block(s.Name)
		s.Listed, s.Program, s.Missing = listed[i], p.members[s.Up].Program, p.missing(s.Up)
		p.touched.add(p.naming[i])
		p.recount = true
		for _, r := range p.groups {
			if r.ForActive.Of[i] == 0 && r.ForStandby.Of[i] == 0 {
				continue
			}
			for n := r.first; n < r.first+r.Units; n++ {
				if r.Returns || p.lacking.has(n) {
					p.touched.put(n, true)
				}
			}
		}
	}
}

// account adds the order of a unit to what its members hold, or takes it away. It costs time in the members that it names.
// It touches other units, so a mere question uses setAside.
func (p *Planner) account(u *unit, sign int) {
	p.roster.Account(&u.rules.Pool, &u.order, sign)
	p.register(u, &u.order, sign > 0)
	if sign > 0 {
		p.guide(u)
	}
}

// setAside takes what a unit holds out of the loads for a question, so that the unit is not in its own way.
func (p *Planner) setAside(u *unit) (restore func()) {
	p.roster.Account(&u.rules.Pool, &u.order, -1)
	return func() { p.roster.Account(&u.rules.Pool, &u.order, 1) }
}

// register notes which members an order of a unit names, so that what happens to them touches the unit.
func (p *Planner) register(u *unit, o *record.Order, in bool) {
	for name := range names(o) {
		s := p.roster.Seat(name)
		if s == nil {
			p.late = true
			continue
		}
		p.naming[s.Index].put(u.index, in)
		if u.rules.idle != nil && u.rules.idle[s.Index] >= 0 {
			p.touched.put(u.rules.idle[s.Index], true)
		}
	}
}

// unitsAt yields the units whose orders name a member, in whatever incarnation.
func (p *situation) unitsAt(name string) iter.Seq[*unit] {
	return func(yield func(*unit) bool) {
		s := p.roster.Seat(name)
		if s == nil {
			return
		}
		naming := p.naming[s.Index]
		for i := naming.from(0); i >= 0; i = naming.from(i + 1) {
			if !yield(p.units[i]) {
				return
			}
		}
	}
}

// release touches the units that wait before their first start if the former order of a unit had the only active place of a member.
func (p *Planner) release(was *record.Order) {
	for _, a := range []*record.Activation{was.Active, was.Previous} {
		if a != nil && p.roster.LoadOf(a.Member).Actives == 0 {
			p.touched.add(p.settlers)
		}
	}
}

// touchDisplaced touches the units whose standby may have to go under one_role after a change of u.
func (p *Planner) touchDisplaced(u *unit) {
	if !u.rules.OneRole || u.order.Active == nil {
		return
	}
	p.touched.put(u.index, true)
	for _, member := range []model.Member{u.order.Active.Member, u.order.Target, u.order.MoveTo} {
		if s := p.roster.Seat(member.Name); s != nil && p.roster.LoadOf(member).StandsBy(&u.rules.Pool) > 0 {
			for i, word := range p.naming[s.Index] {
				p.touched[i] |= word & p.limited[i]
			}
		}
	}
}

// note marks the seat of a member of which there is news.
func (p *Planner) note(news []bool, member model.Member) {
	if s := p.roster.Seat(member.Name); s != nil {
		news[s.Index] = true
	}
}

// names yields the members that an order names, some of them more than once.
func names(o *record.Order) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, a := range []*record.Activation{o.Active, o.Previous} {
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

func pools(groups []*rules) []*selection.Pool {
	all := make([]*selection.Pool, len(groups))
	for i, r := range groups {
		all[i] = &r.Pool
	}
	return all
}
