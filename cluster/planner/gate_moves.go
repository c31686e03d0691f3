package planner

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// moves says whether a unit that was well is on its way: from when its active is told to leave the role until the next one runs.
// After a loss a unit does not move but fail over, which takes no part of the budget.
func (p *Planner) moves(u *unit) bool {
	a := u.order.Active
	return a != nil && !a.Released && !p.gone(a.Member) && (u.order.Quiesce || (a.Kind == app.Takeover || u.order.Renews) && !u.stored().running(a))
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

// mayMove says whether a unit that runs may begin to move without need. If not, it is touched when it may.
func (t *turn) mayMove() bool {
	if !t.needsMet() || t.awaitsFloor() {
		return false
	}
	if t.budget == 0 || t.movers < t.budget {
		return true
	}
	t.queued.put(t.index, true)
	t.held = fmt.Sprintf("%v waits for its turn to move: %d may move at once (move_budget)", t.name, t.budget)
	return false
}

// awaitsFloor reports whether a move has to wait for a standby, because the unit would fall below its floor without the active's member.
func (t *turn) awaitsFloor() bool {
	if t.rules.Floor < 2 || !t.settled() || !t.choice.BelowFloor(t.assess(), t.sentAway(t.order.Active.Member)) {
		return false
	}
	t.held = fmt.Sprintf("%v waits for a new standby before it moves: its floor is %d", t.name, t.rules.Floor)
	return true
}

// needsMet says whether a unit that runs could become active elsewhere, as far as it is up to what it needs and to claims.
func (t *turn) needsMet() bool {
	why, _ := t.lacksNeeds()
	if why == "" || t.blocksItsNeeds() {
		why = t.awaitsClaim()
	}
	if why != "" {
		t.held = why + ": it does not move before"
	}
	return why == ""
}

// staysOn says whether a unit goes on for now where its member is to give it back: until others that need it have stopped, until what
// it needs has moved, or until it is its turn. A member that is about to leave does not wait for turns.
func (t *turn) staysOn(a *model.Activation) bool {
	if t.order.Quiesce || t.ended(a) {
		return false
	}
	if t.halted != nil {
		return t.outlasts()
	}
	if slices.ContainsFunc(t.order.Standby, t.unheard) {
		return true
	}
	if why, down := t.lacksNeeds(); why != "" {
		if !down {
			t.held = why + ": it does not move before"
		}
		return !down
	}
	return !t.roster.Leavers[a.Member] && !t.mayMove()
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
		own = append(own, model.Alarm{Name: MassFailure, Why: w.Why + ": units are placed nowhere new, and only standbys take over. Bring the members back, or go on without them: gendac cancel 0"})
	}
	own = append(own, p.stoppedRollouts()...)
	p.plan.AlarmsChanged = p.plan.AlarmsChanged || !slices.Equal(own, p.own)
	p.own = own
}

// whyHeld is for the end of a reason.
func (t *turn) whyHeld() string {
	if t.held == "" {
		return ""
	}
	return ": " + t.held
}
