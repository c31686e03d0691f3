package fitness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// unsteadyByRestart is how many surveys a quick restart can disturb: one misses the voter, and the next finds its new incarnation.
const unsteadyByRestart = 2

// Attendance is what a series of surveys has shown of the groups' voters. The zero value has seen no survey.
//
// A voter is steady at a survey if the same incarnation has served at the survey before. It is lacking when it has missed two surveys in a
// row, or has been unsteady for longer than a quick restart explains, and until it is steady again. So a crash loop is found even if each
// survey meets one of its processes alive.
type Attendance struct {
	latest Quorums
	voters map[groupVoter]voterAttendance
}

type groupVoter struct{ group, name string }

type voterAttendance struct {
	serves      bool
	incarnation uint64
	unsteady    int // surveys since the voter was last steady
	isLacking   bool
}

// With adds a survey.
func (a Attendance) With(survey Quorums) Attendance {
	next := Attendance{latest: survey, voters: map[groupVoter]voterAttendance{}}
	for _, q := range survey {
		for _, name := range q.Voters {
			voter := groupVoter{q.Group, name}
			now := voterAttendance{serves: slices.Contains(q.Serving, name), incarnation: q.incarnations[name]}
			if before, isKnown := a.voters[voter]; isKnown {
				now = now.after(before)
			}
			next.voters[voter] = now
		}
	}
	return next
}

func (v voterAttendance) after(before voterAttendance) voterAttendance {
	if v.serves && before.serves && v.incarnation == before.incarnation {
		return v
	}
	missedTwice := !v.serves && !before.serves
	v.unsteady = before.unsteady + 1
	v.isLacking = before.isLacking || missedTwice || v.unsteady > unsteadyByRestart
	return v
}

// Alarms are about the groups that lack voters.
func (a Attendance) Alarms() (alarms []admin.Alarm) {
	for _, q := range a.latest {
		isLacking := func(name string) bool { return a.voters[groupVoter{q.Group, name}].isLacking }
		if !slices.ContainsFunc(q.Voters, isLacking) {
			continue
		}
		serving := slices.DeleteFunc(slices.Clone(q.Serving), isLacking)
		missing := without(q.Voters, serving)
		name := model.AlarmGroupDegraded
		if !q.serves() {
			name = model.AlarmGroupUnavailable
		}
		text := fmt.Sprintf("%s: %d of the %d voters of the group %.64q serve it (not %s)", name, len(serving), len(q.Voters), q.Group, strings.Join(missing, ", "))
		alarm := admin.Alarm{Name: name, Text: text}
		if len(q.Diverged) == len(missing) {
			alarm.Remedy = model.AlarmKindOf(model.AlarmGroupDiverged).Remedy
		}
		alarms = append(alarms, alarm.Declared())
	}
	return alarms
}
