package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/pacing"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/planner/internal/selection"
)

// alarm says what is missing from the finished order.
func (t *turn) alarm() {
	o := &t.order
	t.alarmPlacement()
	t.alarmService()
	if t.alarmDoubts() {
		return
	}
	switch {
	case t.asked.Halted != nil, t.choice.StaysAway(), completed(o, t.rules): // it is as it should be
		return
	case o.Active == nil || t.gone(o.Active.Member):
		if to, manual := t.awaitsCommand(); manual {
			t.raise(AwaitsCommand, t.say.command(to))
		} else if refused := t.awaitsForce(); len(refused) > 0 && !t.probes {
			t.raise(NotPromotable, t.say.refused(refused))
		} else if t.probes || t.choice.Pinned != "" {
			t.raise(NotActive, t.waits)
		} else if _, found := t.successor(); !found && !selection.AwaitsRoom(o) {
			t.alarmNobody()
		} else {
			t.raise(NotActive, t.waits)
		}
		return
	case o.Quiesce:
		t.alarmProgress(t.quiesces(), func() string { return cmp.Or(t.waits, t.call(o.Active.Member)+" has yet to quiesce") })
	case !t.running(o.Active) && t.rules.retries && t.choice.Judge(selection.Active, o.Active.Member).Code == selection.Failed:
		t.raise(NoCandidate, t.say.nobody()) // an alarm that ended with each retry would never reach an operator
		return
	case !t.running(o.Active):
		t.alarmProgress(t.starts(), func() string { return t.say.notRunning(o.Active) })
	case t.isOutdated() && t.choice.Judge(selection.Active, o.Active.Member).Code == selection.Lacks && !t.another(o.Active.Member):
		t.raise(Outdated, "it still runs an older definition: "+t.say.nobody())
	case t.choice.Misplaced() && t.another(o.Active.Member):
		t.raise(NotPreferred, o.Active.Member.Name+" is no longer a candidate, and stays active until the unit can move")
	case t.choice.Misplaced():
		t.raise(NotPreferred, o.Active.Member.Name+" is no longer a candidate: "+t.say.nobody())
	case len(o.Failures) > 0:
		t.alarmPreference()
	}
	t.alarmRelapse()
	if t.held.on && !t.queued.has(t.index) && !t.now.Before(t.since(t.movesLater()).Add(grace)) { // for a queue there is one alarm
		t.raise(Held, t.held.why)
	}
	if i := slices.IndexFunc(o.Standby, t.choice.Outgoing); i >= 0 && !t.choice.ReplacementComes(t.assess()) {
		t.raise(Held, fmt.Sprintf("%s stays a standby until a candidate can replace it: the floor is %d", o.Standby[i].Name, t.rules.Floor))
	}
	if len(o.Standby) < t.rules.Standbys {
		t.raise(RedundancyLost, "no standby for "+t.call(o.Active.Member)+t.whyNoStandby(o))
	}
}

// relapseWithin is how long a unit that keeps failing has to run until its alarm ends.
const relapseWithin = 10 * time.Second

// alarmRelapse covers the moments in which a unit runs that fails on one member after the other.
func (t *turn) alarmRelapse() {
	o := &t.order
	f, hasFailedHere := t.choice.Failure(o.Active.Member.Name)
	isBack := hasFailedHere && f.Active && !f.Lost
	followsFailure := failedAt(o, o.Epoch-1) && !o.Quiesce
	if !t.rules.retries || !isBack || !followsFailure {
		return
	}
	if until := t.since(t.runs()).Add(relapseWithin); t.now.Before(until) {
		t.raise(model.AlarmRestartLoop, "it has failed, and is tried again although "+f.String())
		if t.running(o.Active) {
			t.wakeAt(until)
		}
	}
}

// alarmNobody is for a unit without a successor. That needs an operator only when a new leader has heard from all who can answer.
func (t *turn) alarmNobody() {
	if name := t.unheardCandidate(); name != "" {
		t.raise(NotActive, name+" has yet to answer the new leader")
	} else {
		t.raise(NoCandidate, t.say.nobody())
	}
}

func (t *turn) raise(name, why string) {
	alarm := model.Alarm{Unit: t.name, Name: name, Why: why}
	if active := t.order.Active; alarm.Kind().UnitDown && active != nil {
		alarm.Running = !t.gone(active.Member) && !t.order.Quiesce && t.running(active)
	}
	t.alarms = append(t.alarms, alarm)
}

// alarmProgress is for what takes a moment when all is well: it is an alarm from the grace on.
func (t *turn) alarmProgress(stage Stage, what func() string) {
	if !t.now.Before(t.since(stage).Add(grace)) {
		t.raise(NotActive, what()+", "+told(t.deadline(stage)))
	}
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

// whyNoStandby says which members could stand by if the group had not failed there, and for whom a place is kept. It asks for a turn when
// one of these reasons ends.
func (t *turn) whyNoStandby(o *model.Order) string {
	var whys []string
	for _, f := range o.Failures {
		if f.Member.Name != o.Active.Member.Name && t.up(f.Member.Name) == f.Member && !f.Lost && t.now.Before(f.Until) {
			whys = append(whys, sayAvoided(&f))
			t.wakeAt(f.Until)
		}
	}
	for _, a := range o.Absent {
		if until, waits := pacing.Within(a.Since, t.rules.ReplaceAfter, t.now); waits {
			whys = append(whys, a.Member+" may come back first (replace_after), "+told(until))
			t.wakeAt(until)
		}
	}
	if len(whys) == 0 {
		return ""
	}
	return ": " + strings.Join(whys, ", ")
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
