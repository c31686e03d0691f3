package assembly

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/feature"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

// versionAlarms report records that this member cannot read, and members that lack a feature in use. Each member computes them itself,
// because the leader may be the one that is too old.
func (k knowledge) versionAlarms(wishes func() []store.Wish) (alarms []admin.Alarm) {
	raise := func(name, text, remedy string) {
		alarms = append(alarms, admin.Alarm{Name: name, Text: name + ": " + text, Remedy: remedy}.Declared())
	}
	if bad := k.records.Unreadable; len(bad) > 0 {
		text := k.self.Name + ": " + model.OneLine(bad[slices.Min(slices.Collect(maps.Keys(bad)))].Error())
		if len(bad) > 1 {
			text += fmt.Sprintf("; and %d more, see its log", len(bad)-1)
		}
		raise(model.AlarmRecordUnreadable, text, "upgrade this member if a newer release wrote the record; otherwise restore a backup")
	}
	for _, gap := range feature.Outdated(k.specification.Spec, &k.records, wishes) {
		raise(model.AlarmMemberOutdated, gap.String()+", which the cluster uses", "upgrade that member, or stop using the feature")
	}
	return alarms
}
