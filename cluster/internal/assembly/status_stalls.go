package assembly

import "github.com/gendac/gendac/cluster/admin"

// stallAlarms come from the group's heartbeats, because the dictionary may not be writable during a stall.
func (k knowledge) stallAlarms() (alarms []admin.Alarm) {
	for _, name := range k.view.Stalled {
		alarms = append(alarms, admin.Alarm{
			Severity: admin.Critical, Name: "disk-stalled",
			Text:   "disk-stalled: the disk of " + name + " has finished no write for two leases, and " + name + " counts for no majority",
			Remedy: "repair that disk; the member recovers when the write returns",
		})
	}
	return alarms
}
