package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// autoBalance decides when to search for moves of the groups that have rebalance_after. A search costs time in all units, so it runs only
// if their candidates are unevenly loaded, and something has changed since the last search that found nothing.
type autoBalance struct {
	delays   []time.Duration // the distinct values of rebalance_after, ascending; empty: no group has it
	actives  []bool          // by seat: it is a candidate of such a group
	standbys []bool          // the same for standby places
	units    []mobility      // by unit, at the end of its last turn
	stale    bool            // a search could find something new
	next     time.Time       // on the monotonic clock: when the next member has been well for a delay; zero: all have
}

// mobility is what a search reads from a unit's reports and timers.
type mobility struct{ settled, movable, inRollout, replacing, stopping bool }

func newAutoBalance(groups []*rules, seats, units int) (a autoBalance) {
	for _, r := range groups {
		if r.RebalanceAfter == 0 {
			continue
		}
		if a.delays == nil {
			a = autoBalance{actives: make([]bool, seats), standbys: make([]bool, seats), units: make([]mobility, units), stale: true}
		}
		a.delays = append(a.delays, r.RebalanceAfter.Std())
		for seat := range seats {
			a.actives[seat] = a.actives[seat] || r.ForActive.Of[seat] > 0
			a.standbys[seat] = a.standbys[seat] || r.Standbys > 0 && r.ForStandby.Of[seat] > 0
		}
	}
	slices.Sort(a.delays)
	a.delays = slices.Compact(a.delays)
	return a
}

// autoRebalance chooses the next automatic move. It comes after all other work of a plan, and yields to an operator's rebalance.
func (p *Planner) autoRebalance() {
	a := &p.auto
	if len(a.delays) == 0 {
		return
	}
	if a.stale = a.stale || p.recount || !a.next.IsZero() && !p.clock.Before(a.next); !a.stale {
		return
	}
	a.next = p.nextProven()
	if p.due(0) >= 0 || len(p.plan.changed) > 0 || slices.ContainsFunc(p.wishes.All(), func(w model.Wish) bool { return w.What == model.Rebalance }) {
		return
	}
	if a.stale = false; p.evenlyLoaded() {
		return
	}
	b := p.balanceOf(nil)
	activesRest := b.under == 0 && !b.awaitsStop
	a.stale = b.storing || (b.under < b.atOnce() && b.next()) || (activesRest && b.standbys().next())
}

// evenlyLoaded reports whether all candidates have their shares of actives and standbys, and no domain is left out. It costs time in
// the number of members.
func (p *Planner) evenlyLoaded() bool {
	actives, standbys := slices.Repeat([]int{-1}, len(p.roster.Seats)), slices.Repeat([]int{-1}, len(p.roster.Seats))
	for i := range p.roster.Seats {
		s := &p.roster.Seats[i]
		if s.Load == nil || s.Away() {
			continue
		}
		if p.auto.actives[i] {
			actives[i] = s.Load.Actives
		}
		if p.auto.standbys[i] {
			standbys[i] = s.Load.Standbys
		}
	}
	lopsided := func(r *rules) bool { return r.RebalanceAfter > 0 && r.Lopsided(p.roster) }
	return p.roster.Weights.Equal(actives) && p.roster.Weights.Equal(standbys) && !slices.ContainsFunc(p.groups, lopsided)
}

func (p *Planner) nextProven() (next time.Time) {
	for i := range p.roster.Seats {
		since := p.members[p.roster.Seats[i].Up].Since
		for _, delay := range p.auto.delays {
			next = firstAfter(p.clock, next, since.Add(delay))
		}
	}
	return next
}

// proven reports whether the group rebalances by itself, and a member has been in contact for long enough to get its units.
func (t *turn) proven(member model.Member) bool {
	return t.rules.RebalanceAfter > 0 && !t.clock.Before(t.members[member].Since.Add(t.rules.RebalanceAfter.Std()))
}

// movableAt is when the active has run for long enough to be moved automatically.
func (t *turn) movableAt() time.Time { return t.since(t.runs()).Add(t.rules.RebalanceAfter.Std()) }

// inRollout reports whether a move would start the unit by a definition that the rollout has yet to prove there.
func (p progress) inRollout() bool {
	return p.of.isOutdated() || p.who.runsFormer(p.of) || p.by.Trial != (record.Trial{})
}

// noteMobility asks for another search if a turn may have changed its result. It returns when time alone may do so.
func (a *autoBalance) noteMobility(t *turn) (next time.Time) {
	if len(a.delays) == 0 {
		return next
	}
	is := mobility{stopping: t.isStopping(t.unit)} // a stopping unit of any group holds up moves from its member
	if t.rules.RebalanceAfter == 0 {
		a.note(t.index, is)
		return next
	}
	if t.settled() {
		is.settled = true
		is.movable = !t.now.Before(t.movableAt())
		is.inRollout = t.inRollout()
		is.replacing = t.replacesStandby()
		next = t.movableAt()
	}
	for _, f := range t.order.Failures {
		next = firstAfter(t.now, next, f.Until, selection.PreferAgain(f))
	}
	a.stale = a.stale || len(t.order.Failures) > 0
	a.note(t.index, is)
	return next
}

// note records the mobility of a unit, and asks for another search if it has changed.
func (a *autoBalance) note(unit int, is mobility) {
	a.stale = a.stale || is != a.units[unit]
	a.units[unit] = is
}
