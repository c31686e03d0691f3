package fitness

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// A Group is the state of a Raft group that the program has opened on a member.
type Group struct {
	Err  error // why it has ended there; nil: it runs, or was left
	View genleader.View

	Diverged       error // see genleader.Group.Diverged
	RestartedAfter error // why it had ended, if it was restarted a moment ago
}

func groupAlarms(groups map[string]Group) (alarms []admin.Alarm) {
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		g := groups[name]
		if g.Diverged != nil {
			text := fmt.Sprintf("%s: a replica of the group %.64q has stopped serving: %v", model.AlarmGroupDiverged, name, g.Diverged)
			alarms = append(alarms, admin.Alarm{Name: model.AlarmGroupDiverged, Text: text}.Declared())
		} else if trouble, has := troubleOfGroup(cmp.Or(g.Err, g.RestartedAfter), g.View); has {
			text := fmt.Sprintf("%s: the group %.64q %s", model.AlarmGroupFailing, name, trouble)
			alarms = append(alarms, admin.Alarm{Name: model.AlarmGroupFailing, Text: text}.Declared())
		}
	}
	return alarms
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
