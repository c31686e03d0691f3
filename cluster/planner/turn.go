package planner

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/pacing"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/planner/internal/selection"
)

// A turn plans one unit. It gathers facts, asks packages promotion, vacancy, selection and pacing, and is the only writer of the order.
type turn struct {
	*Planner
	*unit
	order model.Order // a copy, which becomes the unit's at the end

	copies                   // reads the reports and probes
	stopwatch                // times the stages
	asked     pacing.Asked   // what the wishes say of the unit
	choice    selection.Unit // which members may have its places
	say       voice          // puts verdicts into words

	waits   string // for people: what an activation waits for
	strayed error  // why the group's own placement function was of no use; nil: it was, or was not asked
	surveys bool   // something waits for the survey
	probes  bool   // the choice of the next active waits for a probe
}

func (t *turn) begin(p *Planner, u *unit, o model.Order) {
	*t = turn{Planner: p, unit: u, order: o}
	t.copies = copies{progress{u, &t.order, &p.census}, &t.asked, &t.choice}
	t.stopwatch = stopwatch{wallNow: p.now, monoNow: p.clock, limits: t, earlier: u.stages}
	t.say = voice{copies: &t.copies, wishes: p.wishes}
	t.choice = selection.Unit{Name: u.name, Pool: &u.rules.Pool, Roster: p.roster, Order: &t.order, Now: p.now, Removed: u.removed}
}

// inspect returns a turn that only answers questions about a unit. Its order is never stored.
func (p *Planner) inspect(u *unit) *turn {
	t := &turn{}
	t.begin(p, u, u.order)
	return t
}

// turn plans a unit. What it holds does not count meanwhile. All units of a round use the same t.
func (p *Planner) turn(t *turn, u *unit) {
	p.account(u, -1)
	t.begin(p, u, clone(u.order))
	t.current = make([]Stage, 0, len(u.stages))
	steps, alarms := len(p.plan.Steps), u.alarms
	u.alarms, u.overdue, u.fenced, u.held = nil, model.Member{}, model.Member{}, hold{}
	p.waiting.put(u.index, false)
	p.settlers.put(u.index, false)
	p.claimants.put(u.index, false)
	t.run()
	tidy(&t.order)
	was := u.order
	u.order, u.stages = t.order, t.current
	p.account(u, 1)
	p.finish(t, was, len(p.plan.Steps) > steps, alarms)
}

// finish notes what the end of a turn means for others, and for the plan.
func (p *Planner) finish(t *turn, was model.Order, changed bool, alarms []model.Alarm) {
	u := t.unit
	p.weigh(u)
	p.tally(u)
	p.lacking.put(u.index, !u.complete() || t.choice.Misplaced() || slices.ContainsFunc(u.order.Standby, t.choice.Outgoing))
	p.unsettled.put(u.index, p.lacking.has(u.index) || !t.settled() || u.held.on || t.asked.Command != nil)
	p.alarming.put(u.index, len(u.alarms) > 0)
	p.withdrawing.put(u.index, u.overdue != (model.Member{}))
	p.fencing.put(u.index, u.fenced != (model.Member{}))
	t.noteRenewal()
	t.noteTrial()
	t.noteMobility()
	p.plan.AlarmsChanged = p.plan.AlarmsChanged || !slices.Equal(u.alarms, alarms)
	if at := t.next; at.IsZero() {
		p.woken.set(u, at)
	} else {
		p.woken.set(u, p.clock.Add(at.Sub(p.now)))
	}
	if !changed {
		return
	}
	before := was // on the heap only if there is a change
	u.storing, u.before, p.recount = true, &before, true
	p.release(&before)
	p.register(u, &before, true)
	// The next turn may forget what has failed in this one, or find the unit no longer held. A service's survey and maintenance are
	// revised at the end of a turn, so only the next one can act on them.
	u.again = len(t.asked.Clears) > 0 || u.held.on || u.rules.Services != nil
	p.plan.changed = append(p.plan.changed, u)
	p.leaveRoom(u)
}

// urgency says what waits for a changed order.
func urgency(was, now *model.Order) Urgency {
	switch {
	case now.Active == nil || was.Active != nil && was.Active.Epoch == now.Active.Epoch:
		return Upkeep
	case was.Active == nil && was.Previous == nil:
		return Start
	default:
		return Outage
	}
}

// run takes the steps of docs/internals/planner.md, in their order.
func (t *turn) run() {
	t.read()
	t.reviewStandby()
	t.reviewActive()
	t.activateSuccessor()
	t.fillStandbys()
	t.beginMoves()
	t.renewDefinition()
	t.escalate()
	t.conclude()
}

// read notes in the order what wishes and reports say.
func (t *turn) read() {
	t.listen()
	t.confirmStops()
	t.reviewMaintenance()
	t.clear()
	t.forgetFailures()
	t.noteCompleted()
	t.beginAnew()
	t.reviewTrial()
	t.reviewService()
}

// activateSuccessor gives a unit without an active to the next member. Whether it still needs room made for it is found out anew.
func (t *turn) activateSuccessor() {
	o := &t.order
	var room model.Member
	if selection.AwaitsRoom(o) {
		room, o.Target = o.Target, model.Member{}
	}
	if t.choice.LacksActive() && !completed(o, t.rules) {
		t.succeed()
		t.choice.Retried = model.Member{}
	}
	switch gaveUp := room != (model.Member{}) && o.Target == (model.Member{}); {
	case selection.AwaitsRoom(o) && o.Target != room:
		t.step("make room at "+o.Target.String(), t.waits)
	case gaveUp && t.choice.LacksActive():
		t.step("make no room at "+room.String(), "the unit could not use it")
	}
}

func (t *turn) fillStandbys() {
	t.forgetObsolete()
	t.chooseStandby()
	t.shiftStandbys()
}

// beginMoves moves a unit that runs. Each move needs a settled unit, so the first that begins excludes the others.
func (t *turn) beginMoves() {
	t.evenOut()
	t.beginCommand()
	t.leaveUnwritable()
	t.prefer()
}

func (t *turn) renewDefinition() {
	t.renew()
	t.renewStandby()
}

// escalate acts against a holder that does not stop.
func (t *turn) escalate() {
	t.withdraw()
	t.fenceUnstopped()
}

// conclude brings the records in line with the places that have changed, and says what is missing.
func (t *turn) conclude() {
	t.closeSurvey()
	t.reviewMaintenance()
	t.updateClaims()
	t.forgetFailures()
	t.erase()
	t.keep()
	t.alarm()
}

// reviewActive lets a healthy holder be, and takes the activation back from one that does not live up to it.
func (t *turn) reviewActive() {
	o := &t.order
	switch a := o.Active; {
	case a == nil:
	case t.gone(a.Member):
		if o.LostAt.IsZero() {
			o.LostAt, o.Cause = t.now, ""
			t.step("lost "+a.Member.String(), t.describe(a.Member))
		}
	case o.Quiesce && t.unheard(o.Target):
	case t.choice.Pinned == "" && t.sentAway(a.Member) && !(o.Quiesce && t.choice.Fit(o.Target)) && !t.staysOn(a):
		t.moveAway(a, t.whySentAway(a.Member))
	case t.choice.Pinned == "" && t.preemptor(a) != nil:
		t.moveAway(a, t.preemptor(a).name.String()+" has a higher priority, and no member has room for it (preempt)")
	case o.Quiesce && !t.ended(a) && t.startedOtherwise(a): // a new activation, also of the same member, would hide what is still stopping
	case o.Quiesce && t.staysQuiesced(a):
	case o.Quiesce && !restarts(o) && !t.choice.Fit(o.Target) && t.holdsResumption(a):
	case o.Quiesce && !restarts(o) && !t.choice.Fit(o.Target):
		o.Cause = "" // it has come to nothing
		t.activate(a.Member, a, "its successor "+t.call(o.Target)+" cannot take over: "+t.say.unfit(selection.Active, o.Target))
	case o.Quiesce && t.ended(a) && t.catchesUp(a):
	case o.Quiesce && t.ended(a):
		t.recordFailures(a.Member, a.Epoch, true)
		t.activate(o.Target, a, t.call(a.Member)+" has quiesced")
	case o.Quiesce: // its controller has deadlines, and answers quiesced, idle or failed
	case t.faultOf(a).kind != noFault:
		f := t.faultOf(a)
		why := t.say.fault(f, a)
		t.step("release "+a.Member.String(), why)
		t.recordFailures(a.Member, a.Epoch, true)
		if f.kind == unanswered || f.kind == tooSlow {
			t.avoid(model.Failure{Member: a.Member, Epoch: a.Epoch, Err: why, Active: true}, "it has not answered")
		}
		o.Active, o.Previous, o.Cause = nil, t.released(a), model.OneLine(why)
	case !o.LostAt.IsZero():
		o.LostAt = time.Time{}
		t.step("back "+a.Member.String(), "it is in contact again and has not stopped")
	}
}

// moveAway makes a holder that is sent away quiesce for its standby, or else for the next candidate. If there is
// neither, it is to stop, so that it need not wait.
func (t *turn) moveAway(a *model.Activation, why string) {
	need := t.need()
	if !need.Unmet() && t.moveServiceAway(a, why) {
		return
	}
	switch next, found := t.successor(); {
	case found && need.Unmet():
		t.giveBack(a, why+", and "+t.say.need(need))
	case found && t.ended(a):
		t.giveBack(a, why+", and it has stopped")
	case found:
		t.quiesce(next, why)
	case t.removed:
		t.giveBack(a, why)
	default:
		t.giveBack(a, why+", and nobody can take over")
	}
}

// quiesce has the active leave its role for another member, or to start anew.
func (t *turn) quiesce(next model.Member, why string) {
	o := &t.order
	t.endWaits()
	o.Quiesce, o.Target, o.Cause, o.Renews = true, next, model.OneLine(why), false
	t.step("quiesce "+o.Active.Member.String()+" for "+next.String(), why)
}

// activate gives the unit to member, after last (nil when nothing ran). It must be safe to do so.
func (t *turn) activate(member model.Member, last *model.Activation, why string) {
	o := &t.order
	t.endWaits()
	t.standsStill(last, why)
	t.beginTrial(last)
	if restarts(o) && o.Target == member { // what has completed starts again, too
		o.Completed = nil
	}
	next := &model.Activation{Member: member, Epoch: t.nextEpoch(last), Apps: t.works(t.rules.Run), Why: model.OneLine(cmp.Or(o.Cause, why)), Definition: t.rules.Definition}
	next.Addresses = t.rules.addresses
	next.Fast, next.Release = t.startsFast(member, last), t.nextRelease(t.unit, member, last)
	switch {
	case last == nil:
	case last.Member.Name == member.Name: // where it was before, it starts anew: there is no other member to name
		next.Handover = t.handover(last)
	default:
		h := t.formerHolder(last)
		next.Kind, next.From, next.Handover = h.SuccessorKind(t.clock), last.Member.Name, t.handover(last)
	}
	if last != nil && last.Member.Name != member.Name {
		t.keepPlace(last.Member, o.LostAt)
	}
	if o.Quiesce && last != nil {
		next.Loss = handoverLoss(t.copies.progress, last, t.spec.Applications, t.wishes.All())
	}
	next.FenceRequired = t.rules.FenceRequired
	t.noteSuccession(next, last)
	if o.Chosen != member.Name {
		o.Chosen = ""
	}
	quiesced := (o.Quiesce || t.rules.Services != nil && last != nil && t.ended(last)) && last != nil && last.Member != member
	o.Epoch, o.Active, o.Previous, o.Renews = next.Epoch, next, nil, o.Renews && o.Quiesce
	o.Quiesce, o.Target, o.LostAt, o.Cause, o.Last = false, model.Member{}, time.Time{}, "", ""
	o.Standby = slices.DeleteFunc(o.Standby, func(s model.Member) bool { return s.Name == member.Name })
	if quiesced && t.choice.Vacancies() > 0 && t.choice.Accepts(selection.Standby, last.Member).Code == selection.Fit {
		o.Previous = bare(last)
	}
	t.step("activate "+next.String(), why+t.say.positions(member))
}

// standsStill notes since when a unit that was active is not, if it is not known already.
func (t *turn) standsStill(last *model.Activation, why string) {
	if last == nil || t.down != nil {
		return
	}
	since := t.now
	if o := &t.order; o.Quiesce {
		since = t.since(t.quiesces())
	} else if !o.LostAt.IsZero() && o.LostAt.Before(since) {
		since = o.LostAt
	}
	t.down, t.downSince = &model.Moved{Unit: t.name, From: last.Member, Cause: cmp.Or(t.order.Cause, why)}, t.clock.Add(since.Sub(t.now))
}

// runsAgain tells how long the unit stood still.
func (t *turn) runsAgain() {
	if t.down == nil {
		return
	}
	t.down.To, t.down.Kind, t.down.Lasted = t.order.Active.Member, t.order.Active.Kind, t.clock.Sub(t.downSince)
	t.plan.Moved = append(t.plan.Moved, *t.down)
	t.down = nil
}

func (t *turn) step(what, why string) {
	t.plan.Steps = append(t.plan.Steps, model.Step{Unit: t.name, What: what, Why: why})
}

// giveBack takes an activation back without a successor.
func (t *turn) giveBack(a *model.Activation, why string) {
	o := &t.order
	t.recordFailures(a.Member, a.Epoch, true)
	t.endWaits()
	o.Active, o.Previous, o.Quiesce, o.Target, o.Cause = nil, bare(a), false, model.Member{}, model.OneLine(why)
	t.step("release "+a.Member.String(), why)
}
