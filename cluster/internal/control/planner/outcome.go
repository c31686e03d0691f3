package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// An outcome is what a turn has found, besides the order and its stages. Nothing of it takes effect before Planner.adopt.
type outcome struct {
	steps        []model.Step // the plan's so far, and then the turn's own
	alarms       []model.Alarm
	moved        *model.Moved // the move after which the unit runs again; nil: none has ended
	epochsErased uint64       // see Plan.EpochsErased
	displaced    []int        // the units that may have to make room for this unit

	wake       time.Time // when the unit needs its next turn; zero: never
	awaited    wait      // the first wait that has a reason
	activation wait      // the latest wait of the next active

	// These replace the fields of the same names in the unit and in the situation.
	overdue, fenced      model.Member
	held                 hold
	down                 *model.Moved
	downSince, retryTurn time.Time
	retries              pacing.Retries

	// These say whether the unit belongs in the Planner's sets of the same names.
	waiting, claimant, settler, queued, renewable, aging, rearming bool
}

// turn plans a unit. What it holds does not count meanwhile. All units of a round use the same t.
func (p *Planner) turn(t *turn, u *unit) {
	p.roster.Account(&u.rules.Pool, &u.order, -1)
	t.begin(&p.situation, u, clone(u.order))
	t.current = make([]Stage, 0, len(u.stages))
	t.out.steps = p.plan.Steps
	t.run()
	was, changed := u.order, len(t.out.steps) > len(p.plan.Steps)
	p.adopt(t)
	p.index(t)
	if !changed {
		return
	}
	before := was // on the heap only if there is a change
	u.storing, u.before, p.recount = true, &before, true
	p.release(&before)
	p.register(u, &before, true)
	p.plan.changed = append(p.plan.changed, u)
	p.leaveRoom(u)
}

// adopt writes the outcome of a turn to its unit, and to the plan.
func (p *Planner) adopt(t *turn) {
	u, out, plan := t.unit, &t.out, p.plan
	plan.Steps = out.steps
	plan.EpochsErased = max(plan.EpochsErased, out.epochsErased)
	plan.AlarmsChanged = plan.AlarmsChanged || !slices.Equal(u.alarms, out.alarms)
	if out.moved != nil {
		plan.Moved = append(plan.Moved, *out.moved)
	}
	plan.Dropped = append(plan.Dropped, droppedHandovers(u.stored(&p.census), t.last(), t.order.Kept)...)
	p.register(u, &u.order, false)
	u.order, u.stages = t.order, t.current
	p.account(u, 1)
	u.alarms, u.held = out.alarms, out.held
	u.overdue, u.fenced = out.overdue, out.fenced
	u.down, u.downSince = out.down, out.downSince
	u.retryTurn, p.retries = out.retryTurn, out.retries
	u.renews, u.rearms = false, false
	u.evenTo, u.shifts = model.Member{}, nil
}

// index notes what an adopted turn means for other units, and which news or time gives the unit its next turn.
func (p *Planner) index(t *turn) {
	u, out, i := t.unit, &t.out, t.index
	for _, other := range out.displaced {
		p.touched.put(other, true)
	}
	p.waiting.put(i, out.waiting)
	p.claimants.put(i, out.claimant)
	p.settlers.put(i, out.settler)
	p.queued.put(i, out.queued)
	p.renewable.put(i, out.renewable)
	p.aging.put(i, out.aging)
	p.rearming.put(i, out.rearming)
	p.lacking.put(i, !u.complete() || t.choice.Misplaced() || slices.ContainsFunc(u.order.Standby, t.choice.Outgoing))
	p.alarming.put(i, len(u.alarms) > 0)
	p.withdrawing.put(i, u.overdue != (model.Member{}))
	p.fencing.put(i, u.fenced != (model.Member{}))
	p.weigh(u)
	p.tally(u)
	p.noteRenewal(u)
	waits := out.awaited.blocks() || t.asked.Command != nil
	p.unsettled.put(i, waits || p.lacking.has(i) || p.outdated.has(i))
	wake := firstAfter(p.now, out.wake, p.trials.note(t), p.auto.noteMobility(t))
	if !wake.IsZero() {
		wake = p.clock.Add(wake.Sub(p.now))
	}
	p.woken.set(u, wake)
}

// urgency says what waits for a changed order.
func urgency(was, now *record.Order) Urgency {
	switch {
	case now.Active == nil || was.Active != nil && was.Active.Epoch == now.Active.Epoch:
		return Upkeep
	case was.Active == nil && was.Previous == nil:
		return Start
	default:
		return Outage
	}
}
