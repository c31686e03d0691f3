package assembly

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// groupAlarms are about the Raft groups that the program has opened on this member.
func (n *Member) groupAlarms() (alarms []admin.Alarm) {
	n.groupsMu.Lock()
	groups := maps.Clone(n.groups)
	n.groupsMu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		if trouble, has := troubleOfGroup(groups[name].Err(), groups[name].View()); has {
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
