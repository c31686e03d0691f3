package planner

import (
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// couple finds which groups wait for which. The units must have their index.
func (p *Planner) couple() {
	var dependents []*spec.Rules
	for _, r := range p.groups { // a group that is pinned has rules for each unit
		if len(r.Needs)+len(r.After) > 0 && r.first == p.spans[r.Group].first {
			dependents = append(dependents, r.Rules)
		}
	}
	p.tied = pacing.Couple(dependents, func(name string) pacing.Group {
		of, known := p.spans[name]
		if !known {
			return pacing.Group{}
		}
		r := p.units[of.first].rules
		return pacing.Group{Rules: r.Rules, Units: of.end - of.first, Answer: r.answer, Start: r.start}
	}, p.spec.Timing.Settle.Std())
	for _, r := range p.groups {
		r.ties = p.tied[r.Group]
	}
}

// weigh notes how far a unit is, and touches those that have waited for that. It costs time in their number.
func (p *Planner) weigh(u *unit) {
	if u.rules.ties == nil {
		return
	}
	for _, name := range u.rules.ties.Set(u.name.Copy, p.standOf(u)) {
		of := p.spanOf(name)
		for i := p.waiting.from(of.first); i >= 0 && i < of.end; i = p.waiting.from(i + 1) {
			p.touched.put(i, true)
		}
	}
}

func (p *Planner) standOf(u *unit) pacing.Stand {
	o := &u.order
	switch stored := u.stored(&p.census); {
	case completed(o, u.rules):
		return pacing.Done
	case stored.phase() == vacant:
		return pacing.Vacant
	case stored.phase() == ending:
		return pacing.Ending
	case !stored.settled():
		return pacing.Coming
	}
	if s := p.roster.Seat(o.Active.Member.Name); s == nil || s.Away() {
		return pacing.Coming
	}
	return pacing.Well
}

// touchNeeding touches the units that stop or start with those that a Halt is about.
func (p *Planner) touchNeeding(w model.Wish) {
	for _, ties := range p.tied {
		if name, follows := ties.Follows(&w); follows {
			of := p.spanOf(name)
			for i := of.first; i < of.end; i++ {
				p.touched.put(i, true)
			}
		}
	}
}

// need asks what the unit needs that is not active. When that changes the unit has another turn.
func (t *turn) need() pacing.Need {
	if t.rules.ties == nil {
		return pacing.Need{}
	}
	t.out.waiting = true
	return t.rules.ties.Need(t.name.Copy)
}

// awaitNeeds returns the wait of a unit that nobody has for other groups: always for those that it needs; at a start also for those
// that come first, and not for ever.
func (t *turn) awaitNeeds(last *record.Activation) wait {
	if need := t.need(); need.Unmet() {
		return activeAwaits(t.say.need(need))
	}
	if last != nil || t.rules.ties == nil {
		return wait{}
	}
	if group, waits := t.rules.ties.StartsFirst(t.wishes); waits && t.stayIn(t.follows()) {
		return activeAwaits(t.name.String() + " waits for " + group + " to start first, " + told(t.deadline(t.follows())))
	}
	return wait{}
}

// awaitDependents returns the wait of a halted unit for the units that need it, which stop first.
func (t *turn) awaitDependents() wait {
	if t.rules.ties == nil {
		return wait{}
	}
	t.out.waiting = true
	if dependent, waits := t.rules.ties.StopsFirst(t.name.Copy, t.wishes); waits {
		return moveAwaits(dependent.String() + " needs it and stops first, " + told(t.deadline(t.outlives())))
	}
	return wait{}
}
