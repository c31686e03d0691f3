package assembly

import (
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// stallAlarms come from the group's heartbeats, because the dictionary may not be writable during a stall.
func (k knowledge) stallAlarms() (alarms []admin.Alarm) {
	for _, name := range k.view.Stalled {
		alarms = append(alarms, admin.Alarm{
			Name:   model.AlarmDiskStalled,
			Text:   "disk-stalled: the disk of " + name + " has completed no write for two lease periods, and " + name + " does not count towards a majority",
			Remedy: "repair that disk; the member recovers when the write returns",
		}.Declared())
	}
	return alarms
}
