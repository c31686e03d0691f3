package recorder

import (
	"cmp"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/model"
)

// unnamedAlarm is the label of an alarm that has only a text.
const unnamedAlarm = "unnamed"

// An Alarm is one that a member has raised. Group and Name may be empty.
type Alarm struct{ Group, Name, Severity string }

// An alarmSeries is one series of gendac_alarm.
type alarmSeries struct {
	Alarm
	running bool
}

// collectAlarms reports the alarms of all members, and those of the leader if this member leads.
func (r *Recorder) collectAlarms(report reporter, view *genleader.View) {
	counts := map[alarmSeries]int{}
	if r.from.MemberAlarms != nil {
		for _, a := range r.from.MemberAlarms() {
			counts[alarmSeries{Alarm: Alarm{r.units.label(a.Group), cmp.Or(a.Name, unnamedAlarm), a.Severity}}]++
		}
	}
	for name, isRaised := range map[string]bool{
		model.AlarmMemberProblem: view.Problem != "" && view.Leader.Name != "", // without a leader, that is the problem
		model.AlarmDiscovery:     r.from.Discovery().Err != nil,
		model.AlarmServices:      r.from.Published() != nil,
	} {
		if own := (alarmSeries{Alarm: Alarm{Name: name, Severity: r.from.Severity(name)}}); isRaised {
			counts[own] = max(counts[own], 1)
		}
	}
	if view.Phase == genleader.Leading && r.sampled.inspection.Term == view.Term {
		for kind, count := range r.sampled.alarms {
			counts[alarmSeries{Alarm{r.units.label(kind.Group), kind.Name, r.from.Severity(kind.Name)}, kind.Running}] += count
		}
	}
	for series, count := range counts {
		labels := []string{"group", series.Group, "name", series.Name, "severity", series.Severity}
		if series.running {
			labels = append(labels, "running", "true")
		}
		report("alarm", float64(count), labels...)
	}
}
