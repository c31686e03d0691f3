package fitness

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/shell"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// An Obstacle keeps a new process from serving a group: its store does not open, or its types do not fit the stored ones.
type Obstacle struct {
	Group string
	Err   error
	Since time.Time
}

// Verdict says that the process is not ready.
func (o Obstacle) Verdict() Verdict { return notReady(Unprepared, "%s: %w", o.Group, o.Err) }

// Alarm names the obstacle.
func (o Obstacle) Alarm() admin.Alarm {
	name := model.AlarmStoreUnopened
	if errors.Is(o.Err, shape.ErrChanged) {
		name = model.AlarmTypeChanged
	}
	return groupAlarm(name, o.Group, o.Since, o.Err.Error())
}

func groupAlarm(name, group string, since time.Time, text string) admin.Alarm {
	text = name + ": " + strings.Join(strings.Fields(text), " ")
	if group != "" {
		text = group + ": " + text
	}
	return admin.Alarm{Name: name, Unit: group, Since: since, Text: text}.Declared()
}

// callAlarms are about what the callers of a group get on one member.
func callAlarms(g entityhost.GroupStats) (alarms []admin.Alarm) {
	add := func(name string, t entityhost.Trouble) {
		if !t.Since.IsZero() {
			alarms = append(alarms, groupAlarm(name, g.Group, t.Since, t.Why))
		}
	}
	add(model.AlarmCallsFailing, g.CallsFailing)
	add(model.AlarmKeyFailing, g.KeyFailing)
	add(model.AlarmStateDrifts, g.StateDrifts)
	add(model.AlarmStateTooNew, g.StateTooNew)
	add(model.AlarmTypeChanged, g.TypeChanged)
	return alarms
}

// Tallied is what the calls to an app actor or to a leader behaviour have come to on one member.
type Tallied struct {
	outcome.Subject
	Group  string
	Report outcome.Report
}

// CallAlarms has one alarm for each group whose calls fail. It takes the tallies in the order of their groups.
func CallAlarms(all []Tallied) (alarms []admin.Alarm) {
	failing := slices.DeleteFunc(slices.Clone(all), func(t Tallied) bool { return t.Report.All.Code != outcome.Failing })
	for _, t := range slices.CompactFunc(failing, func(a, b Tallied) bool { return a.Group == b.Group && a.Leader == b.Leader }) {
		name := model.AlarmCallsFailing
		if t.Leader != "" && t.Report.Callers.Code != outcome.Failing {
			name = model.AlarmCallsUnanswered
		}
		alarm := groupAlarm(name, cmp.Or(t.Instance, t.Leader), t.Report.All.Since, t.Report.All.String())
		alarm.Unit = t.Group
		if t.Leader != "" {
			alarm.Unit = "" // a leader behaviour has no units, and may have the name of a group that has
		}
		alarms = append(alarms, alarm)
	}
	return alarms
}

// TrialAlarm says that a revision has failed. The group is empty if the failure is not that of one.
func TrialAlarm(revision, group, why string, since time.Time) admin.Alarm {
	text := fmt.Sprintf("%s: revision %s has failed its trial: %.500s", model.AlarmTrialFailed, revision, strings.Join(strings.Fields(why), " "))
	return admin.Alarm{Name: model.AlarmTrialFailed, Unit: group, Since: since, Text: text, Remedy: "roll back, or roll out a corrected revision; if this one is good, run gendac approve " + shell.Quote(revision)}.Declared()
}

// DeathAlarms take the names of the processes that were lost on trial, by revision.
func DeathAlarms(deaths map[string][]string, units *spec.Units) (alarms []admin.Alarm) {
	for _, revision := range slices.Sorted(maps.Keys(deaths)) {
		member := deaths[revision][0]
		var groups []string
		for _, rules := range units.Groups() {
			if isCandidate(member, rules) {
				groups = append(groups, rules.Group)
			}
		}
		why := "the process of " + member + " was lost before it was proven"
		if len(groups) > 0 {
			why += " for " + strings.Join(groups, ", ")
		}
		alarms = append(alarms, TrialAlarm(revision, "", why, time.Time{}))
	}
	return alarms
}
