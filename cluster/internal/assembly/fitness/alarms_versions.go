package fitness

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// versionAlarms report records that this member cannot read, and members that lack a feature in use. Each member computes them itself,
// because the leader may be the one that is too old.
func (f Facts) versionAlarms(wishes func() []store.Wish) []admin.Alarm {
	return append(unreadableAlarms(f.Self, f.Records), f.OutdatedAlarms(wishes)...)
}

func unreadableAlarms(self string, records *store.View) []admin.Alarm {
	bad := records.Unreadable
	if len(bad) == 0 {
		return nil
	}
	text := self + ": " + record.OneLine(bad[slices.Min(slices.Collect(maps.Keys(bad)))].Error())
	if len(bad) > 1 {
		text += fmt.Sprintf("; and %d more, see its log", len(bad)-1)
	}
	return []admin.Alarm{versionAlarm(model.AlarmRecordUnreadable, text, "upgrade this member if a newer release wrote the record; otherwise restore a backup")}
}

// OutdatedAlarms report the members that lack a feature in use.
func (f Facts) OutdatedAlarms(wishes func() []store.Wish) (alarms []admin.Alarm) {
	for _, gap := range feature.Outdated(f.Specification.Spec, f.Records, wishes) {
		alarms = append(alarms, versionAlarm(model.AlarmMemberOutdated, gap.String()+", which the cluster uses", "upgrade that member, or stop using the feature"))
	}
	return alarms
}

func versionAlarm(name, text, remedy string) admin.Alarm {
	return admin.Alarm{Name: name, Text: name + ": " + text, Remedy: remedy}.Declared()
}
