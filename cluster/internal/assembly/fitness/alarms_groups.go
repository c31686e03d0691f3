package fitness

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// A Group is the state of a Raft group that the program has opened on a member.
type Group struct {
	Err  error // why it has ended there; nil: it runs, or was left
	View genleader.View

	Diverged       error // see genleader.Group.Diverged
	Stuck          error // see genleader.Group.Stuck
	Trouble        error // see genleader.Host.Trouble
	Version        int   // the version of the behaviour
	RestartedAfter error // why it had ended, if it was restarted a moment ago
}

func groupAlarms(groups map[string]Group) (alarms []admin.Alarm) {
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		if alarm, has := groups[name].alarm(name); has {
			alarm.Text = alarm.Name + ": " + alarm.Text
			alarms = append(alarms, alarm.Declared())
		}
	}
	return alarms
}

func (g Group) alarm(name string) (a admin.Alarm, has bool) {
	a.Name = model.AlarmGroupFailing
	switch trouble, hasTrouble := troubleOfGroup(cmp.Or(g.Err, g.RestartedAfter), g.View); {
	case g.Stuck != nil:
		a.Name, a.Text = model.AlarmGroupStuck, fmt.Sprintf("a replica of the group %.64q does not answer: %v", name, g.Stuck)
	case g.Diverged != nil:
		a.Name, a.Text = model.AlarmGroupDiverged, fmt.Sprintf("a replica of the group %.64q has stopped serving: %v", name, g.Diverged)
	case hasTrouble:
		a.Text = fmt.Sprintf("the group %.64q %s", name, trouble)
	case errors.Is(g.Trouble, memory.ErrNearlyFull):
		a.Name, a.Text = model.AlarmMemoryShort, fmt.Sprintf("the group %.64q: %v", name, g.Trouble)
		a.Remedy = "make room with the requests that its WhenFull allows, or restart the servers with more memory or a higher MaxState"
	case g.Trouble != nil:
		a.Text, a.Remedy = fmt.Sprintf("the group %.64q: %v", name, g.Trouble), "release a further version of the function that does not panic"
		if g.Version > 1 {
			a.Remedy = fmt.Sprintf("to return to the former function: gendac group version %s --to %d", name, g.Version-1)
		}
	}
	return a, a.Text != ""
}

// troubleOfGroup leaves out a group without a leader, because every election has that problem for a moment.
func troubleOfGroup(ended error, view genleader.View) (trouble string, has bool) {
	switch {
	case ended != nil:
		return fmt.Sprintf("has ended on this member: %.500v", ended), true
	case view.Problem != "" && view.Leader.Name != "":
		return fmt.Sprintf("has a problem on this member: %.500s", view.Problem), true
	}
	return "", false
}
