package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A service with data is not restarted by its controller: the data may be gone, or older. The controller reports the crash and counts it,
// and the unit goes the way of a failover, in which the member that crashed comes first if its copy is intact.

// noteCrash remembers that the active asks to be restarted in place. Its report says so only until the activation is taken back.
func (t *turn) noteCrash() {
	a, s := t.order.Active, t.service()
	if t.phase() != held || s.Restart.Epoch == a.Epoch {
		return
	}
	for _, name := range t.probed() {
		if r, answered := t.report(a.Member, name, a.Epoch); answered && r.Crashed {
			s.Restart = record.Crash{
				Member: a.Member, Epoch: a.Epoch, App: name, Err: record.OneLine(r.Err),
				Ran: s.Runs == a.Epoch, Again: a.Kind == app.Restart,
			}
			t.keepService(s, "restart it on "+a.Member.String()+" if its data allows", r.Instance.String()+" has ended: "+s.Restart.Err)
			return
		}
	}
}

// awaitRestart has the choice of the next active wait for the member on which the service has crashed.
func (t *turn) awaitRestart() wait {
	crash := t.service().Restart
	member := crash.Member
	if crash.Epoch == 0 {
		return wait{}
	}
	if t.maintained(member.Name) != nil && !crash.Planned {
		return wait{kind: forProbe, what: t.say.restart()}
	}
	if !t.choice.Fit(member) {
		t.dropRestart(member.Name + " cannot be active")
		return wait{}
	}
	heir, lossless := t.losslessSuccessor(member)
	verdict := t.judge(member, promotion.Failover)
	recovers := verdict.app != "" && promotion.MayYetTell(verdict.Verdict, t.probe(member, verdict.app))
	stage := Stage{What: ToRecover, Epoch: crash.Epoch}
	deadline := t.deadline(stage)
	if lossless {
		deadline = t.since(stage).Add(t.startTimeout())
	}
	switch failure, failed := t.failedStart(crash); {
	case lossless && failed:
		t.giveUpRestart(crash, failure, heir.Name+" has all its writes")
		return wait{}
	case !recovers:
		return wait{}
	case !t.now.Before(deadline):
		t.giveUpRestart(crash, "its probe does not tell its position: "+t.probe(member, verdict.app).String(), "it has had its time to recover")
		return wait{}
	}
	t.wake(member)
	t.remember(stage)
	return wait{kind: forProbe, what: crash.App + " recovers on " + member.Name + ", " + told(deadline), until: deadline}
}

// failedStart returns why a start has failed since the service last ran: as the active, or as a standby that is to tell its position.
func (cs *copies) failedStart(crash record.Crash) (why string, failed bool) {
	if !crash.Ran {
		return crash.Err, crash.Err != ""
	}
	r, _ := cs.of.report(crash.Member, crash.App, 0)
	stands := slices.Contains(cs.by.Standby, crash.Member) && r.Role == app.Standby
	return record.OneLine(r.Err), stands && r.Err != ""
}

// startTimeout is the longest time that one start of a probed application may take.
func (cs *copies) startTimeout() (most time.Duration) {
	for _, name := range cs.probed() {
		most = max(most, cs.who.spec.Applications[name].StartTimeout.Std())
	}
	return min(most, longest)
}

// losslessSuccessor returns another member that may take over, and has every write that the holder has acknowledged.
func (t *turn) losslessSuccessor(holder model.Member) (model.Member, bool) {
	if t.rules.FailoverDelay != 0 { // the specification asks for patience with this member
		return model.Member{}, false
	}
	for member := range t.successors() {
		loses := func(name string) bool { return !t.record(name).LosesNothing(t.copyAt(member, name)) }
		replicated := slices.DeleteFunc(slices.Clone(t.probed()), func(name string) bool { return !t.replicates(name) })
		if member != holder && len(replicated) > 0 && !slices.ContainsFunc(replicated, loses) {
			return member, true
		}
	}
	return model.Member{}, false
}

func (t *turn) giveUpRestart(crash record.Crash, failure, why string) {
	instance := model.Instance{Unit: t.name, App: crash.App}
	t.avoid(record.Failure{Member: crash.Member, Epoch: crash.Epoch, Instance: instance, Err: failure, Active: true, Definition: t.rules.Definition}, why)
	t.dropRestart(failure)
	if slices.Contains(t.order.Standby, crash.Member) && !t.choice.FitStandby(crash.Member) { // it was started to tell its position
		t.dropStandby(crash.Member, t.say.unfit(selection.Standby, crash.Member))
		t.keepPlace(crash.Member, t.now)
	}
}

func (t *turn) dropRestart(why string) {
	s := t.service()
	member := s.Restart.Member
	s.Restart = record.Crash{}
	t.keepService(s, "restart it on "+member.String()+" no more", why)
}

// restartsIntact says whether the service has crashed on a member, and has lost nothing of what it was seen to have.
func (cs *copies) restartsIntact(member model.Member) bool {
	return cs.service().Restart.Member == member && !slices.ContainsFunc(cs.probed(), func(name string) bool {
		p := cs.of.probe(member, name)
		return p.HasPosition && !promotion.Intact(cs.mark(name), p)
	})
}

// holdResumption keeps an active that has quiesced from being activated again before its data has been judged. If that is not
// eligible as it is, the unit goes on as after a crash.
func (t *turn) holdResumption(a *record.Activation) wait {
	hasData := slices.ContainsFunc(t.probed(), func(name string) bool { return t.mark(name).HasData() })
	if !hasData || t.forces(a.Member) {
		return wait{}
	}
	name, active := t.mayBeActive(a.Member)
	switch stage := (Stage{What: ToAnswer, Member: a.Member}); {
	case active && t.stayIn(stage):
		return activeAwaits("the probe of " + name + " at " + a.Member.Name + " has yet to answer")
	case active || !t.qualifies(a.Member, true):
		return t.giveBackToRestart(a, "its data has to be judged first")
	}
	return wait{}
}

// giveBackToRestart takes an activation back that has quiesced, and has its member come first again.
func (t *turn) giveBackToRestart(a *record.Activation, why string) wait {
	s := t.service()
	s.Restart = record.Crash{Member: a.Member, Epoch: a.Epoch, App: t.probed()[0], Err: record.OneLine(why), Ran: true, Planned: true}
	t.setService(s)
	return t.giveBack(a, why)
}

// stoppedInMaintenance says whether a standby has ended, and is not restarted because its member is in maintenance.
func (cs *copies) stoppedInMaintenance(member model.Member) bool {
	return cs.by.Maintenance.Covers(member.Name) && slices.ContainsFunc(cs.of.reports, func(r record.Report) bool { return r.Member == member && r.Crashed })
}

// foundStopped says whether the probes at the member of the last activation show that its services have left their role. A later process
// of that member can say so only of services with probes, and is asked only when the unit cannot go on there.
func (cs *copies) foundStopped(a *record.Activation) bool {
	member := cs.who.up(a.Member.Name)
	inRole := func(name string) bool { return !promotion.Final(cs.of.probe(member, name)) }
	if !cs.choice.LacksActive() || len(cs.probed()) == 0 || slices.ContainsFunc(cs.probed(), inRole) {
		return false
	}
	if member == a.Member {
		return cs.service().Restart.Epoch == a.Epoch && cs.ended(a)
	}
	unprobed := func(name string) bool {
		return cs.who.spec.Applications[name].Guarded() && !slices.Contains(cs.probed(), name)
	}
	v := cs.judge(member, promotion.Failover)
	refused := !v.eligible() && !promotion.MayYetTell(v.Verdict, cs.of.probe(member, v.app))
	return (refused || !cs.choice.Fit(member)) && !slices.ContainsFunc(cs.of.rules.Run, unprobed)
}
