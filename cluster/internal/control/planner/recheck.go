package planner

import "time"

// Two safeguards limit the harm of a mistake in the rules that touch and wake units. Plan.Overlooked tells when either has acted.

const (
	// maxIdleRounds is after how many rounds without a changed order a plan ends, although units keep touching each other. A unit
	// changes at most once in a plan, so this bounds all rounds.
	maxIdleRounds = 32
	// recheckEvery is the pause between two rechecks, and recheckAtOnce the most units that one of them plans.
	recheckEvery  = time.Second
	recheckAtOnce = 500
)

// rechecks is how far the planner has come with looking at unsettled units again.
type rechecks struct {
	isOn bool
	next time.Time // on the monotonic clock; zero: none is due
	from int       // the index of the unit with which the next recheck begins
}

// Recheck sets whether unsettled units are planned again about once a second, even if nothing has touched them. It is off at first, so
// that tests notice a missed wake-up.
func (p *Planner) Recheck(isOn bool) { p.rechecks.isOn = isOn }

// rounds calls round until no unit is due. It returns false if it has given up.
func (p *Planner) rounds(round func()) (isComplete bool) {
	for idle := 0; idle < maxIdleRounds; idle++ {
		changed := len(p.plan.changed)
		round()
		if p.due(0) < 0 {
			return true
		}
		if len(p.plan.changed) > changed {
			idle = 0
		}
	}
	p.plan.Overlooked = append(p.plan.Overlooked, p.units[p.due(0)].name)
	return false
}

// recheck plans the next unsettled units, if it is time for that. All else is planned by then, so any change was overlooked.
func (p *Planner) recheck() {
	r := &p.rechecks
	if !r.isOn || r.next.IsZero() || p.clock.Before(r.next) {
		return
	}
	i := p.unsettled.from(r.from)
	for n := 0; i >= 0 && n < recheckAtOnce; n++ {
		p.touched.put(i, true)
		i = p.unsettled.from(i + 1)
	}
	r.from = max(i, 0)
	changed := len(p.plan.changed)
	p.rounds(p.round)
	for _, u := range p.plan.changed[changed:] {
		p.plan.Overlooked = append(p.plan.Overlooked, u.name)
	}
}

// scheduleRecheck sets the time of the next recheck. A plan that has given up goes on then, too.
func (p *Planner) scheduleRecheck() {
	r := &p.rechecks
	switch isNeeded := p.due(0) >= 0 || (r.isOn && !p.unsettled.empty()); {
	case !isNeeded:
		r.next = time.Time{}
	case !r.next.After(p.clock):
		r.next = p.clock.Add(recheckEvery)
	}
}
