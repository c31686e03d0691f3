package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/model"
)

// alarm says what is missing from the finished order.
func (t *turn) alarm() {
	t.alarmPlacement()
	t.alarmService()
	doubt := t.alarmDoubts()
	t.await(doubt)
	isExcused := doubt.blocks() || t.asked.Halted != nil || t.choice.StaysAway() || completed(&t.order, t.rules)
	if t.phase().lacksActive() {
		if !isExcused {
			t.await(t.outage(t.out.activation))
		}
		return
	}
	w := t.pending(t.out.activation)
	if isExcused {
		w.alarm = ""
	}
	t.await(w)
	if isExcused || w.alarm == NoCandidate {
		return
	}
	if w.kind != forActive {
		t.alarmPlace()
	}
	t.await(t.relapse())
	t.alarmHeld()
	t.await(t.missingStandby())
}

// outage makes an alarm of the wait of a unit that lacks an active. If the unit would need an operator after that wait, the alarm says so.
func (t *turn) outage(w wait) wait {
	if to, manual := t.awaitsCommand(); manual {
		return wait{kind: forActive, alarm: AwaitsCommand, what: t.say.command(to)}
	}
	w.alarm = NotActive
	if w.kind == forProbe {
		return w
	}
	if refused := t.awaitsForce(); len(refused) > 0 {
		return wait{kind: forActive, alarm: NotPromotable, what: t.say.refused(refused)}
	}
	if t.choice.Pinned != "" || selection.AwaitsRoom(&t.order) || t.another(model.Member{}) {
		return w
	}
	if name := t.unheardCandidate(); name != "" {
		until := t.wall(t.members[t.expected[name]].Expected)
		return wait{kind: forActive, alarm: NotActive, what: name + " has yet to answer the new leader", until: until}
	}
	return wait{kind: forActive, alarm: NoCandidate, what: t.say.nobody()}
}

// pending returns what the members of a unit with an active in contact have yet to do. handover is the result of reviewHandover.
func (t *turn) pending(handover wait) wait {
	switch a := t.order.Active; {
	case t.phase() == handingOver:
		return t.inProgress(t.quiesces(), func() string { return cmp.Or(handover.what, t.call(a.Member)+" has yet to quiesce") })
	case t.running(a):
	case t.rules.retries && t.choice.Judge(selection.Active, a.Member).Code == selection.Failed:
		// An alarm that ended with each retry would never reach an operator.
		return wait{kind: forActive, alarm: NoCandidate, what: t.say.nobody()}
	default:
		return t.inProgress(t.starts(), func() string { return t.say.notRunning(a) })
	}
	for _, stage := range t.current {
		if stage.What == ToStandBy {
			return wait{kind: forStandby, what: t.call(stage.Member) + " has yet to stand by"}
		}
	}
	return wait{}
}

// alarmPlace says that a unit runs on a member where it should not stay.
func (t *turn) alarmPlace() {
	switch holder := t.order.Active.Member; {
	case t.isOutdated() && t.choice.Judge(selection.Active, holder).Code == selection.Lacks && !t.another(holder):
		t.raise(Outdated, "it still runs an older definition: "+t.say.nobody())
	case t.choice.Misplaced() && t.another(holder):
		t.raise(NotPreferred, holder.Name+" is no longer a candidate, and stays active until the unit can move")
	case t.choice.Misplaced():
		t.raise(NotPreferred, holder.Name+" is no longer a candidate: "+t.say.nobody())
	case len(t.order.Failures) > 0:
		t.alarmPreference()
	}
}

// alarmHeld says that the active or a standby is kept from leaving its member.
func (t *turn) alarmHeld() {
	o := &t.order
	if t.out.held != "" && !t.out.queued && !t.now.Before(t.since(t.movesLater()).Add(grace)) { // for a queue there is one alarm
		t.raise(Held, string(t.out.held))
	}
	if i := slices.IndexFunc(o.Standby, t.choice.Outgoing); i >= 0 && !t.choice.ReplacementComes(t.assess()) {
		t.raise(Held, fmt.Sprintf("%s stays a standby until a candidate can replace it: the floor is %d", o.Standby[i].Name, t.rules.Floor))
	}
}

// relapseWithin is how long a unit that keeps failing has to run until its alarm ends.
const relapseWithin = 10 * time.Second

// relapse is the alarm for the moments in which a unit runs that fails on one member after the other.
func (t *turn) relapse() (w wait) {
	o := &t.order
	f, hasFailedHere := t.choice.Failure(o.Active.Member.Name)
	isBack := hasFailedHere && f.Active && !f.Lost
	followsFailure := failedAt(o, o.Epoch-1) && t.phase() == held
	if !t.rules.retries || !isBack || !followsFailure {
		return w
	}
	var until time.Time
	if t.running(o.Active) {
		if until = t.since(t.runs()).Add(relapseWithin); !t.now.Before(until) {
			return w
		}
	}
	return wait{alarm: model.AlarmRestartLoop, what: "it has failed, and is tried again although " + f.String(), until: until}
}

func (t *turn) raise(name, why string) {
	alarm := model.Alarm{Unit: t.name, Name: name, Why: why}
	alarm.Running = t.settled() && alarm.Kind().UnitDown
	t.out.alarms = append(t.out.alarms, alarm)
}

// inProgress is the wait for something that takes a moment when all is well: it is an alarm from the grace on.
func (t *turn) inProgress(stage Stage, what func() string) wait {
	switch {
	case !t.now.Before(t.since(stage).Add(grace)):
		return wait{kind: forActive, alarm: NotActive, what: what() + ", " + told(t.deadline(stage))}
	case t.explains:
		return activeAwaits(what())
	}
	return wait{kind: forActive}
}

// alarmPreference says that the group is not where the specification wants it, because it failed there.
func (t *turn) alarmPreference() {
	if !t.choice.Returns() {
		return
	}
	for s := range t.choice.Preferred(t.order.Active.Member.Name) {
		if f, shunned := t.choice.Shunned(s.Up); shunned {
			t.raise(NotPreferred, f.String()+"; next attempt there at "+clock(selection.PreferAgain(f)))
			return
		}
	}
}

// maxWhys is for how many candidates a reason says why each was not chosen.
const maxWhys = 10

// missingStandby is the alarm of an empty standby place. It says which members could stand by if the group had not failed there, and
// for whom a place is kept.
func (t *turn) missingStandby() wait {
	o := &t.order
	if len(o.Standby) >= t.rules.Standbys {
		return wait{}
	}
	w := wait{alarm: RedundancyLost, what: "no standby for " + t.call(o.Active.Member)}
	var whys []string
	for _, f := range o.Failures {
		if f.Member.Name != o.Active.Member.Name && t.up(f.Member.Name) == f.Member && !f.Lost && t.now.Before(f.Until) {
			whys = append(whys, sayAvoided(&f))
			w.check = earlier(w.check, f.Until)
		}
	}
	for _, a := range o.Absent {
		if until, waits := pacing.Within(a.Since, t.rules.ReplaceAfter, t.now); waits {
			whys = append(whys, a.Member+" may come back first (replace_after), "+told(until))
			w.check = earlier(w.check, until)
		}
	}
	if len(whys) > 0 {
		w.what += ": " + strings.Join(whys, ", ")
	}
	return w
}

// An AlarmKind is the name of an alarm, and the group that it is about; none for an alarm of the cluster.
type AlarmKind struct {
	Group, Name string
	Running     bool // see model.Alarm
}

// CountAlarms counts all alarms. It costs time in their number.
func (p *Planner) CountAlarms() map[AlarmKind]int {
	counts := map[AlarmKind]int{}
	count := func(alarms []model.Alarm) {
		for _, a := range alarms {
			counts[AlarmKind{a.Unit.Group, a.Name, a.Running}]++
		}
	}
	count(p.own)
	count(p.spareAlarms())
	for i := p.alarming.from(0); i >= 0; i = p.alarming.from(i + 1) {
		count(p.units[i].alarms)
	}
	return counts
}
