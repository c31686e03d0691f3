package planner

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// moves says whether a unit that was well is on its way: from when its active is told to leave the role until the next one runs.
// After a loss a unit does not move but fail over, which takes no part of the budget.
func (p *Planner) moves(u *unit) bool {
	a, stored := u.order.Active, u.stored(&p.census)
	if stored.phase().lacksActive() || a.Released {
		return false
	}
	if stored.phase() == handingOver {
		return !stored.isStalled(p.claims)
	}
	return (a.Kind == app.Takeover || u.order.Renews) && !stored.running(a)
}

// tally counts a unit among those that move, or no longer.
func (p *Planner) tally(u *unit) {
	if p.budget == 0 {
		return
	}
	is := p.moves(u)
	if is == u.onMove {
		return
	}
	if u.onMove = is; is {
		p.movers++
	} else {
		p.movers--
	}
}

// due returns the next unit to plan, from i on: one that was touched, or one that has waited for its turn to move, if there is room
// for a move. So units move in the order in which they are planned, whatever touches them.
func (p *Planner) due(i int) int {
	next := p.touched.from(i)
	if p.movers < p.budget {
		if first := p.queued.from(i); first >= 0 && (next < 0 || first < next) {
			return first
		}
	}
	return next
}

// awaitPacing asks whether a unit that runs may begin to move now, as far as that is up to other units. If not, it is touched when it may.
func (t *turn) awaitPacing(reason pacing.Reason) wait {
	m := pacing.Move{Reason: reason, Need: t.need(), NoBudget: t.budget > 0 && t.movers >= t.budget}
	if m.Need.Unmet() && t.claims.Has(t.name) {
		t.out.claimant = true
		m.BlocksNeed = t.rules.ties.NeedsAny(func(group string) bool { return t.awaitedBy(group)[t.name.Group] })
	}
	claim, claimed := t.blocker(t.order.Active)
	if claimed { // groups that wait for each other, as after a swap of addresses, all have to stop first, provided that all of them may
		awaited := t.awaitedBy(t.name.Group)
		m.Claimed = !awaited[t.name.Group] || t.wishes.Keeps(awaited)
	}
	if t.rules.Floor > 1 && reason.Heeds(pacing.Floor) && t.settled() {
		m.BelowFloor = t.choice.BelowFloor(t.assess(), t.sentAway(t.order.Active.Member))
	}
	code := pacing.Judge(m)
	if code == pacing.Go {
		return wait{}
	}
	t.out.queued = t.out.queued || code == pacing.Budget
	return moveAwaits(t.say.wait(code, m.Need, t.sayClaim(claim, t.name), t.budget))
}

// staysOn says whether a unit goes on for now where its member is to give it back: until others that need it have stopped, or until it
// may move.
func (t *turn) staysOn(a *record.Activation) (w wait, stays bool) {
	switch {
	case t.ended(a):
	case t.asked.Halted != nil:
		w = t.awaitDependents()
		return w, w.blocks() && t.stayIn(t.outlives())
	case slices.ContainsFunc(t.order.Standby, t.unheard):
		w = wait{kind: forStandby}
	case t.roster.Leavers[a.Member]:
		w = t.awaitPacing(pacing.Shutdown)
	default:
		w = t.awaitPacing(pacing.Drain)
	}
	return w, w.blocks()
}

// survey notes what the facts have changed for other units, before any unit is planned.
func (p *Planner) survey() {
	if len(p.tied) == 0 && p.budget == 0 {
		return
	}
	for i := p.touched.from(0); i >= 0; i = p.touched.from(i + 1) {
		p.weigh(p.units[i])
		p.tally(p.units[i])
	}
}

// raiseOwn renews the alarms of the cluster as a whole.
func (p *Planner) raiseOwn() {
	var own []model.Alarm
	if !p.queued.empty() {
		own = append(own, model.Alarm{Name: Held, Why: fmt.Sprintf("units wait for their turn to move: %d may move at once (move_budget)", p.budget)})
	}
	if w := &p.losses.pause; w.Holds() && w.What == model.Pause {
		own = append(own, model.Alarm{Name: MassFailure, Why: w.Why + ": no unit gets a new member, and only standbys take over. Bring the members back, or go on without them: gendac cancel 0"})
	}
	own = append(own, p.stoppedRollouts()...)
	p.plan.AlarmsChanged = p.plan.AlarmsChanged || !slices.Equal(own, p.own)
	p.own = own
}
