package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// That a changed definition starts does not show that it works. So a rollout waits until its first standby, and then its first active, has
// run for min_healthy. The trial of an active is in its order, where every member sees it. A new leader counts the time anew.

// evidence is how far the present definitions have been tried in one role.
type evidence struct{ trying, proven set }

// pending says whether a definition is being tried in a group, and has not proved itself there.
func (e evidence) pending(group span) bool { return e.trying.in(group) >= 0 && e.proven.in(group) < 0 }

type trials struct{ actives, standbys evidence }

func newTrials(units int) trials {
	return trials{actives: evidence{newSet(units), newSet(units)}, standbys: evidence{newSet(units), newSet(units)}}
}

// beginTrial is for an activation after last, if its definition may not have run in the unit.
func (t *turn) beginTrial(last *record.Activation) {
	o := &t.order
	followsOutdated := o.TrialPutOff || o.Renews && o.Quiesce
	untried := last == nil || t.differs(last.Definition) || followsOutdated
	o.TrialPutOff = false
	if untried && t.history.applied && t.rules.MinHealthy > 0 && !t.assumesTrials && o.Trial.Definition != t.rules.Definition {
		o.Trial = record.Trial{Definition: t.rules.Definition}
	}
}

// reviewTrial ends the trial of the unit, or notes its first failure.
func (t *turn) reviewTrial() {
	o := &t.order
	switch {
	case o.Trial.Definition == "":
	case o.Trial.Definition != t.rules.Definition || t.isOutdated():
		o.TrialPutOff = true // the activation proves nothing, also if a rollback brings its definition back
		o.Trial = record.Trial{}
		t.step("end its trial", "it does not run by the present definition")
	case t.assumesTrials:
	case t.settled() && !t.now.Before(t.healthyAt(t.runs())):
		o.Trial = record.Trial{}
		t.step("end its trial", "it has been healthy for "+t.rules.MinHealthy.String())
	case o.Trial.Err == "" && o.Active != nil:
		if o.Trial.Err = t.crash(o.Active); o.Trial.Err != "" {
			t.step("stop the rollout", o.Trial.Err)
		}
	}
}

// crash says which application of an activation has failed, or is being restarted after a crash; empty if none.
func (p progress) crash(a *record.Activation) string {
	for _, name := range p.works(p.of.runOf(a)) {
		r, answered := p.of.report(a.Member, name, a.Epoch)
		if answered && !p.of.differs(r.Definition) && (r.Phase == record.Failed || r.Crashed || r.RestartsInPlace()) {
			return r.Instance.String() + " at " + a.Member.Name + ": " + record.OneLine(r.Err)
		}
	}
	return ""
}

// healthyAt is when the unit has been in a stage for min_healthy.
func (t *turn) healthyAt(stage Stage) time.Time { return t.since(stage).Add(t.rules.MinHealthy.Std()) }

// note notes at the end of a turn what the unit shows about its present definition, and returns when its trial is over.
func (tr *trials) note(t *turn) (end time.Time) {
	if t.assumesTrials {
		return end
	}
	o, runs := &t.order, t.settled()
	if runs && o.Trial.Definition != "" {
		end = t.healthyAt(t.runs())
	}
	if !t.history.applied {
		return end
	}
	proven := runs && o.Trial.Definition == "" && o.Active.Definition == t.rules.Definition && !t.isOutdated()
	// To a new leader all other members are silent, and that must not let a rollout pass a trial.
	wasRunning := o.Active != nil && !o.Quiesce && t.running(o.Active)
	mayStillRun := wasRunning && (!t.gone(o.Active.Member) || t.mayAnswer(o.Active.Member))
	tr.actives.trying.put(t.index, o.Trial.Definition != "" && mayStillRun)
	tr.actives.proven.put(t.index, proven)
	stands := t.isRenewed(o.Renewal.Member) && t.ready(o.Renewal.Member) && mayStillRun
	tr.standbys.trying.put(t.index, stands)
	if !proven && runs && stands {
		healthy := t.healthyAt(standsBy(o.Renewal.Member))
		proven = !t.now.Before(healthy)
		end = firstAfter(t.now, end, healthy)
	}
	tr.standbys.proven.put(t.index, proven)
	return end
}

// noteRestart starts the time of running anew when an active restarted so quickly that no report in between was seen.
func (u *unit) noteRestart(was, is *record.Report) {
	if u.order.Trial.Definition != "" && !was.Since.Equal(is.Since) {
		u.stages = slices.DeleteFunc(slices.Clone(u.stages), func(s Stage) bool { return s.What == ToRun })
	}
}

// assumeTrials tells how trials stand, and then plans as if those that have not failed succeed.
func (p *Planner) assumeTrials(o *Outlook) {
	p.trials = newTrials(len(p.units))
	p.assumesTrials = true
	for _, u := range p.units[:p.kept] {
		p.noteRenewal(u)
		if u.failedTrial() {
			o.Failed = append(o.Failed, model.Alarm{Unit: u.name, Name: Outdated, Why: "its new definition has failed: " + u.order.Trial.Err})
		}
	}
	o.Failed = append(p.stoppedRollouts(), o.Failed...)
	for _, u := range p.units {
		if u.order.Trial.Definition != "" && !u.failedTrial() {
			o.OnTrial, u.order.Trial = append(o.OnTrial, u.name), record.Trial{}
		}
	}
}

func (u *unit) failedTrial() bool {
	return u.order.Trial.Err != "" && u.order.Trial.Definition == u.rules.Definition
}
