package planner

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A turn plans one unit. It gathers facts, asks packages promotion, vacancy, selection and pacing, and is the only writer of the order.
// It changes nothing outside itself, so it can also be run for a question.
type turn struct {
	*situation
	*unit
	order record.Order // a copy, which becomes the unit's at the end
	out   outcome

	copies                   // reads the reports and probes
	stopwatch                // times the stages
	asked     pacing.Asked   // what the wishes say of the unit
	choice    selection.Unit // which members may have its places
	say       voice          // puts verdicts into words

	strayed  error // why the group's own placement function was of no use; nil: it was, or was not asked
	explains bool  // a wait is put into words even if no alarm needs them
	surveys  bool  // something waits for the survey
}

func (t *turn) begin(p *situation, u *unit, o record.Order) {
	*t = turn{}
	t.situation, t.unit = p, u
	t.order = o
	t.out.down, t.out.downSince = u.down, u.downSince
	t.out.retryTurn, t.out.retries = u.retryTurn, p.retries
	t.copies = copies{progress{u, &t.order, &p.census}, &t.asked, &t.choice}
	t.stopwatch = stopwatch{wallNow: p.now, monoNow: p.clock, limits: t, earlier: u.stages}
	t.say = voice{copies: &t.copies, wishes: p.wishes}
	t.choice = selection.Unit{Name: u.name, Pool: &u.rules.Pool, Roster: p.roster, Order: &t.order, Now: p.now, Removed: u.removed}
}

// inspect returns a turn that only answers questions about a unit. Its order is never stored.
func (p *situation) inspect(u *unit) *turn {
	t := &turn{}
	t.begin(p, u, u.order)
	return t
}

// run takes the steps of docs/internals/planner.md, in their order.
func (t *turn) run() {
	t.read()
	t.reviewStandby()
	t.await(t.reviewActive())
	t.await(t.activateSuccessor())
	t.await(t.fillStandbys())
	t.beginMoves()
	t.renewStandby()
	t.await(t.escalate())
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
func (t *turn) activateSuccessor() (w wait) {
	o := &t.order
	room := releaseRoom(o)
	if t.phase().lacksActive() && !completed(o, t.rules) {
		w = t.succeed()
	}
	switch gaveUp := room != (model.Member{}) && o.Target == (model.Member{}); {
	case selection.AwaitsRoom(o) && o.Target != room:
		t.step("make room at "+o.Target.String(), w.what)
	case gaveUp && t.phase().lacksActive():
		t.step("make no room at "+room.String(), "the unit could not use it")
	}
	return w
}

func (t *turn) fillStandbys() wait {
	t.forgetObsolete()
	w := t.chooseStandby()
	t.shiftStandbys()
	return w
}

// beginMoves moves a unit that runs. Each move needs a settled unit, so the first that begins excludes the others.
func (t *turn) beginMoves() {
	t.await(t.evenOut())
	t.await(t.beginCommand())
	t.await(t.leaveUnwritable())
	t.await(t.prefer())
	t.await(t.renew())
}

// escalate acts against a holder that does not stop.
func (t *turn) escalate() wait {
	t.withdraw()
	return t.fenceUnstopped()
}

// conclude brings the records in line with the places that have changed, and says what is missing.
func (t *turn) conclude() {
	t.closeSurvey()
	t.reviewMaintenance()
	t.await(t.updateClaims())
	t.forgetFailures()
	t.erase()
	t.keepOutage()
	t.keepStages()
	t.alarm()
	t.await(wait{check: t.nextDeadline()})
	tidy(&t.order)
}

// reviewActive decides what becomes of the present activation.
func (t *turn) reviewActive() wait {
	switch a := t.order.Active; t.phase() {
	case held:
		return t.reviewHeld(a)
	case handingOver:
		return t.reviewHandover(a)
	case lost:
		if becomeLost(&t.order, t.now) {
			t.step("lost "+a.Member.String(), t.describe(a.Member))
		}
	case vacant, ending:
	}
	return wait{}
}

// reviewHeld lets a healthy holder be, and takes the activation back from one that does not live up to it.
func (t *turn) reviewHeld(a *record.Activation) (w wait) {
	stays := true
	if t.choice.Pinned == "" && t.sentAway(a.Member) {
		w, stays = t.staysOn(a)
	}
	if !stays {
		return w.then(t.moveAway(a, t.whySentAway(a.Member)))
	}
	if t.choice.Pinned == "" && t.preemptor(a) != nil {
		return w.then(t.moveAway(a, sayPreempted(t.preemptor(a).name)))
	}
	if f := t.faultOf(a); f.kind != noFault {
		why := t.say.fault(f, a)
		t.step("release "+a.Member.String(), why)
		t.recordFailures(a.Member, a.Epoch, true)
		if f.kind == unanswered || f.kind == tooSlow {
			t.avoid(record.Failure{Member: a.Member, Epoch: a.Epoch, Err: why, Active: true}, "it has not answered")
		}
		becomeEnding(&t.order, t.released(a), why)
	} else if regainContact(&t.order) {
		t.step("back "+a.Member.String(), "it is in contact again and has not stopped")
	}
	return w
}

// reviewHandover waits until the active has quiesced. It then activates the target, or the active again if the target cannot take over.
func (t *turn) reviewHandover(a *record.Activation) wait {
	target := t.order.Target
	switch {
	case t.unheard(target):
		return wait{kind: forActive}
	case t.choice.Pinned == "" && t.sentAway(a.Member) && !t.choice.Fit(target):
		return t.moveAway(a, t.whySentAway(a.Member))
	case t.choice.Pinned == "" && t.preemptor(a) != nil:
		return t.moveAway(a, sayPreempted(t.preemptor(a).name))
	case !t.ended(a): // a new activation, also of the same member, would hide the stop and lack its handover; the controller has deadlines
		return wait{kind: forActive}
	}
	if w := t.awaitOthers(a); w.blocks() {
		return w
	}
	if !restarts(&t.order) && !t.choice.Fit(target) {
		if w := t.holdResumption(a); w.blocks() {
			return w
		}
		t.order.Cause = "" // it has come to nothing
		return t.activate(a.Member, a, "its successor "+t.call(target)+" cannot take over: "+t.say.unfit(selection.Active, target))
	}
	if w := t.awaitCatchUp(a); w.blocks() {
		return w
	}
	t.recordFailures(a.Member, a.Epoch, true)
	return t.activate(target, a, t.call(a.Member)+" has quiesced")
}

// moveAway makes a holder that is sent away quiesce for its standby, or else for the next candidate. If there is
// neither, it is to stop, so that it need not wait.
func (t *turn) moveAway(a *record.Activation, why string) wait {
	need := t.need()
	if !need.Unmet() {
		if w := t.moveServiceAway(a, why); w.blocks() {
			return w
		}
	}
	switch next, found := t.successor(); {
	case found && need.Unmet():
		return t.giveBack(a, why+", and "+t.say.need(need))
	case found && t.ended(a):
		return t.giveBack(a, why+", and it has stopped")
	case found:
		return t.quiesce(next, why)
	case t.removed:
		return t.giveBack(a, why)
	default:
		return t.giveBack(a, why+", and nobody can take over")
	}
}

// quiesce has the active leave its role for another member, or to start anew.
func (t *turn) quiesce(next model.Member, why string) wait {
	o := &t.order
	t.endWaits()
	becomeHandingOver(o, next, why)
	t.step("quiesce "+o.Active.Member.String()+" for "+next.String(), why)
	return acted
}

// activate gives the unit to member, after last (nil when nothing ran). It must be safe to do so.
func (t *turn) activate(member model.Member, last *record.Activation, why string) wait {
	o := &t.order
	t.endWaits()
	t.beginOutage(last, why)
	t.beginTrial(last)
	if restarts(o) && o.Target == member { // what has completed starts again, too
		o.Completed = nil
	}
	next := &record.Activation{Member: member, Epoch: t.nextEpoch(last), Apps: t.works(t.rules.Run), Why: record.OneLine(cmp.Or(o.Cause, why)), Definition: t.rules.Definition}
	next.Addresses = t.rules.addresses
	next.Fast, next.Release = t.startsFast(member, last), t.nextRelease(t.unit, member, last)
	switch {
	case last == nil:
		next.Handover = o.NextHandover()
	case last.Member.Name == member.Name: // where it was before, it starts anew: there is no other member to name
		next.Handover = t.handover(last)
	default:
		h := t.formerHolder(last)
		next.Kind, next.From, next.Handover = h.SuccessorKind(t.clock), last.Member.Name, t.handover(last)
	}
	if last != nil && last.Member.Name != member.Name {
		t.keepPlace(last.Member, o.LostAt)
	}
	if last != nil && (o.Quiesce || t.hasLost(last)) {
		next.Loss = handoverLoss(t.copies.progress, last, t.spec.Applications, t.wishes.All())
	}
	next.FenceRequired = t.rules.FenceRequired
	t.noteSuccession(next, last)
	if o.Chosen != member.Name {
		o.Chosen = ""
	}
	quiesced := (o.Quiesce || t.rules.Services != nil && last != nil && t.ended(last)) && last != nil && last.Member != member
	becomeHeld(o, next)
	o.Standby = slices.DeleteFunc(o.Standby, func(s model.Member) bool { return s.Name == member.Name })
	if quiesced && t.choice.Vacancies() > 0 && t.choice.Accepts(selection.Standby, last.Member).Code == selection.Fit {
		keepPredecessor(o, last)
	}
	t.step("activate "+next.String(), why+t.say.positions(member))
	return acted
}

// beginOutage notes since when a unit that was active is not, if it is not known already. The leader adds the time before it noticed.
func (t *turn) beginOutage(last *record.Activation, why string) {
	if last == nil || t.out.down != nil {
		return
	}
	since := t.now
	if o := &t.order; o.Quiesce {
		since = t.since(t.quiesces())
	} else if !o.LostAt.IsZero() && o.LostAt.Before(since) {
		since = o.LostAt
	}
	t.out.down, t.out.downSince = &model.Moved{Unit: t.name, From: last.Member, Cause: cmp.Or(t.order.Cause, why)}, t.clock.Add(since.Sub(t.now))
}

// keepOutage begins an outage when an activation is taken back, because its successor may have to wait. A stop that is wanted is no outage.
func (t *turn) keepOutage() {
	if t.asked.Halted != nil || t.choice.StaysAway() || completed(&t.order, t.rules) {
		if t.phase().lacksActive() {
			t.out.down = nil
		}
	} else if t.phase() == ending {
		t.beginOutage(t.last(), "")
	}
}

// runsAgain tells how long the outage of the unit has lasted.
func (t *turn) runsAgain() {
	if t.out.down == nil {
		return
	}
	moved := *t.out.down
	moved.To, moved.Kind, moved.Lasted = t.order.Active.Member, t.order.Active.Kind, t.clock.Sub(t.out.downSince)
	t.out.moved, t.out.down = &moved, nil
}

func (t *turn) step(what, why string) {
	t.out.steps = append(t.out.steps, model.Step{Unit: t.name, What: what, Why: why})
}

// giveBack takes an activation back without a successor.
func (t *turn) giveBack(a *record.Activation, why string) wait {
	o := &t.order
	t.recordFailures(a.Member, a.Epoch, true)
	t.endWaits()
	releaseRoom(o)
	if !t.neverRan(a) { // otherwise its handover may still be unused
		a = bare(a)
	}
	becomeEnding(o, a, why)
	t.step("release "+a.Member.String(), why)
	return acted
}
