package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// What members report periodically is too old to decide by. So a switchover and a failover first have all candidates probed anew.

// A successor has max_lag to reach the final position of the active, within these bounds: the unit has no active meanwhile.
const (
	minCatchUp = 2 * time.Second
	maxCatchUp = 30 * time.Second
)

// probeWithin is how long a member may take to answer a survey: a probe may be under way.
func (cs *copies) probeWithin() (most time.Duration) {
	for _, name := range cs.probed() {
		most = max(most, cs.of.rules.Services.Probes[name].Timeout.Std())
	}
	return 2*min(most, longest) + grace
}

// openSurvey keeps the survey for a purpose open, or begins one.
func (t *turn) openSurvey(kind record.SurveyKind, why string) {
	t.surveys = true
	if s := t.service(); s.Survey.For != kind {
		s.Survey = record.Survey{Number: s.Survey.Number + 1, For: kind}
		t.keepService(s, "probe all candidates", why)
	}
}

// closeSurvey ends one for which nothing has waited in this turn.
func (t *turn) closeSurvey() {
	if len(t.probed()) > 0 && !t.settled() { // the active may have been told to leave its role in this turn
		t.noteMarks()
	}
	if s := t.service(); s.Survey.For != "" && !t.surveys && !t.order.Quiesce {
		s.Survey.For = ""
		t.keepService(s, "end the survey", "nothing waits for it")
	}
}

// answered says whether all probes of a member are as new as the latest survey.
func (cs *copies) answered(member model.Member) bool {
	return !slices.ContainsFunc(cs.probed(), func(name string) bool {
		p := cs.of.probe(member, name)
		return p.Stale || p.Survey < cs.service().Survey.Number
	})
}

// hasAllOf says whether a member has received and replayed the position that another one has reported.
func (cs *copies) hasAllOf(member, from model.Member) bool {
	return !slices.ContainsFunc(cs.probed(), func(name string) bool { return cs.trails(member, from, name) })
}

func (cs *copies) trails(member, from model.Member, application string) bool {
	goal := cs.of.probe(from, application)
	return cs.mark(application).HasPosition && (goal.Stale || !promotion.Includes(promotion.Applied(cs.of.probe(member, application)), goal))
}

// undemotable returns an application of the active that could not hand over promptly. One that takes no writes has nothing to lose by that.
func (cs *copies) undemotable(holder model.Member) (application string, found bool) {
	for _, name := range cs.probed() {
		if p := cs.of.probe(holder, name); p.Undemotable && !p.Unwritable {
			return name, true
		}
	}
	return "", false
}

// awaitPosition keeps an active that is well from being demoted for a member, until the member has reached the position which the active has now.
func (t *turn) awaitPosition(member model.Member) wait {
	holder := t.order.Active.Member
	if len(t.probed()) == 0 || member == holder || t.forces(member) {
		return wait{}
	}
	if retry := t.service().Retry; t.now.Before(retry) && retry.Sub(t.now) <= selection.FirstBackoff && !t.choice.CalledTo(member.Name) {
		why := fmt.Sprintf("the last move of %v had to go back, and the next is not begun before %s", t.name, clock(retry))
		return wait{kind: forMove, what: why, until: retry}
	}
	t.openSurvey(record.BeforeMove, "the unit is about to move")
	name, slow := t.undemotable(holder)
	switch {
	case !t.qualifies(member, false):
		return moveAwaits(t.say.unpromotable(member, false) + ". " + t.say.forceCommand(member.Name))
	case !t.answered(member) || !t.answered(holder):
		return moveAwaits("the probes of " + holder.Name + " and " + member.Name + " have yet to answer")
	case slow:
		return moveAwaits(name + " at " + holder.Name + " cannot be demoted promptly: " + cmp.Or(t.probe(holder, name).Reason, "its probe says so") +
			". " + t.say.forceCommand(member.Name))
	case !t.hasAllOf(member, holder):
		return moveAwaits(t.say.lacksOf(member, holder) + ". " + t.say.forceCommand(member.Name))
	}
	return wait{}
}

// awaitCatchUp holds a switchover whose active has quiesced until its target has the final position, and undoes it if that takes too long.
func (t *turn) awaitCatchUp(a *record.Activation) wait {
	o := &t.order
	if len(t.probed()) == 0 || t.forces(o.Target) {
		return wait{}
	}
	if o.Target == a.Member {
		return t.holdResumption(a)
	}
	if _, failed := t.failed(a.Member, a.Epoch); failed {
		r, _ := t.quit(a)
		return t.giveBack(a, sayQuit(r))
	}
	var why string
	switch name, active := t.mayBeActive(a.Member); {
	case active:
		why = "the probe of " + name + " at " + a.Member.Name + " has yet to show that it is demoted"
	case !t.hasAllOf(o.Target, a.Member):
		why = t.say.lacksOf(o.Target, a.Member)
		t.openSurvey(record.AfterEnd, t.call(a.Member)+" has quiesced")
	case !t.qualifies(o.Target, false):
		why = t.say.unpromotable(o.Target, false)
	default:
		return wait{}
	}
	if stage := (Stage{What: ToCatchUp, Epoch: a.Epoch}); t.stayIn(stage) {
		return activeAwaits(why + " (it goes back at " + clock(t.deadline(stage)) + ")")
	}
	why = "its successor " + t.call(o.Target) + " cannot take over: " + why
	if t.roster.Leavers[a.Member] || t.asked.Halted != nil {
		return t.giveBack(a, why)
	}
	if !t.qualifies(a.Member, true) {
		return t.giveBackToRestart(a, why)
	}
	s := t.service()
	s.Retry, o.Cause = t.now.Add(selection.FirstBackoff), ""
	t.setService(s)
	return t.activate(a.Member, a, why)
}

// mayBeActive returns an application whose probe has yet to show that it has left the active role at a member.
func (cs *copies) mayBeActive(member model.Member) (application string, found bool) {
	for _, name := range cs.probed() {
		if p := cs.of.probe(member, name); p.Stale || p.Role == app.FoundActive {
			return name, true
		}
	}
	return "", false
}

// moveServiceAway is moveAway for a unit with probes. Its result does not block if moveAway has to decide, as when there is no successor.
//
// A running service stays until its successor has caught up. A starting one may finish its start, so that a former active can serve
// again after a switchover that was undone. Neither holds if the member is shutting down.
func (t *turn) moveServiceAway(a *record.Activation, why string) wait {
	if len(t.probed()) == 0 || t.phase() != held {
		return wait{}
	}
	leaves, runs := t.roster.Leavers[a.Member], t.running(a)
	startFailed := t.faultOf(a).kind != noFault || t.over(t.starts())
	if !runs && (leaves || startFailed) {
		return wait{}
	}
	next, found := t.successor()
	for member := range t.allowed() {
		if !found {
			next, found = member, true
		}
	}
	switch {
	case !found:
		return wait{}
	case !runs:
		return wait{kind: forActive}
	case !leaves:
		if w := t.warm(next, why+", and its successor has to stand by first"); w.blocks() {
			return w
		}
	}
	return t.quiesce(next, why)
}

// contenders are the members in contact whose probes have a say in who is the next active.
func (cs *copies) contenders() (members []model.Member) {
	if len(cs.probed()) == 0 {
		return nil
	}
	for seat := range cs.choice.Candidates() {
		name := seat.Name
		listed := func(application string) bool { return slices.Contains(cs.mark(application).Sync, name) }
		if member := cs.who.up(name); member != (model.Member{}) && (cs.shares(name) || cs.doubted() || slices.ContainsFunc(cs.probed(), listed)) {
			members = append(members, member)
		}
	}
	return members
}

// surveyLoss has the candidates of a unit without an active probed. To compare several, that has to be after the last active has ended.
// One alone is asked while its lease runs out, which saves time.
func (t *turn) surveyLoss(ended bool) {
	if len(t.probed()) == 0 || t.order.Epoch == 0 || t.asked.Halted != nil {
		return
	}
	if t.service().Survey.For == record.AfterEnd || ended && len(t.contenders()) > 1 {
		t.openSurvey(record.AfterEnd, "its last active has ended")
	} else {
		t.openSurvey(record.AfterLoss, "it has no active")
	}
}

// awaitProbes blocks while it is too early to choose the next active of a unit whose last one has ended.
func (t *turn) awaitProbes() wait {
	if len(t.probed()) == 0 {
		return wait{}
	}
	t.surveyLoss(true)
	next, found := t.successor()
	if found && t.forces(next) { // the forced copy names the unit's database from now on, and may have been put there a moment ago
		if slices.ContainsFunc(t.probed(), func(name string) bool { return t.mark(name).Database != "" }) {
			return t.awaitAnswer(next)
		}
		return wait{}
	}
	if w := t.awaitRestart(); w.blocks() {
		return w
	}
	next, found = t.successor()
	if len(t.service().Strays) > 0 {
		why := t.say.strayService()
		if found {
			why += ". Once it has stopped: gendac move " + t.name.String() + " " + next.Name + " --force"
		}
		return activeAwaits(why)
	}
	if found && slices.ContainsFunc(t.order.Standby, t.unheard) {
		return activeAwaits("a standby has yet to answer the new leader")
	}
	for _, member := range t.contenders() {
		if w := t.awaitAnswer(member); w.blocks() {
			return w
		}
	}
	if found {
		return wait{}
	}
	return t.wakeStopped()
}

// awaitAnswer blocks while a member has yet to answer the survey, and still has time for that.
func (t *turn) awaitAnswer(member model.Member) wait {
	stage := Stage{What: ToAnswer, Epoch: t.service().Survey.Number, Member: member}
	if t.answered(member) || !t.stayIn(stage) {
		return wait{}
	}
	return wait{kind: forProbe, what: "the probe at " + member.Name + " has yet to answer, " + told(t.deadline(stage))}
}

// hasYetToTell says whether a member will say more about its data: in answer to the survey, or when it is started as a standby.
func (cs *copies) hasYetToTell(member model.Member) bool {
	return cs.asleep(member) || !cs.answered(member)
}

func (cs *copies) asleep(member model.Member) bool {
	v := cs.judge(member, promotion.Failover)
	return v.Code == promotion.NoPosition && cs.of.probe(member, v.app).Role == app.FoundStopped && cs.mayWake(member)
}

// mayWake says whether a member could be started as a standby while the unit has no active.
func (cs *copies) mayWake(member model.Member) bool {
	runs := func(name string) bool { // a command without roles starts nothing there
		return slices.Contains(cs.of.rules.Standby, name) && (slices.Contains(cs.of.rules.Services.Roles, name) || !cs.who.spec.Applications[name].Guarded())
	}
	return cs.of.rules.Standbys > 0 && slices.ContainsFunc(cs.probed(), runs) && cs.choice.FitStandby(member)
}

// wakeStopped starts the stopped services as standbys when nobody can be promoted: one that runs knows its position.
func (t *turn) wakeStopped() (w wait) {
	last := t.last()
	for _, member := range t.contenders() {
		t.wake(member)
		if t.asleep(member) {
			w = wait{kind: forProbe, what: member.Name + " has to start as a standby to tell its position"}
		}
	}
	if t.last() != last {
		return w.then(acted)
	}
	return w
}

// wake starts the service of a member as a standby, if it is stopped.
func (t *turn) wake(member model.Member) {
	o := &t.order
	stopped := slices.ContainsFunc(t.probed(), func(name string) bool {
		p := t.probe(member, name)
		return p.Role == app.FoundStopped && !p.Stale
	})
	_, failed := t.failedStandby(member)
	firstStart := o.Epoch == 0 && !t.comparesCopies()
	if !stopped || failed || firstStart || !t.mayWake(member) || slices.Contains(o.Standby, member) {
		return
	}
	if last := t.last(); last != nil && last.Member == member { // as a standby it would no longer say that it has ended
		t.stop(last, "it has ended")
	}
	o.Standby = append(o.Standby, member)
	t.step("standby "+member.String(), "nobody can be promoted, and it has to run to tell its position")
}
