package fitness

import (
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// HangAlarms names the first abandoned tree of each group on one member.
func HangAlarms(hangs []app.Hang) []admin.Alarm {
	return firstOfEachGroup(hangs, model.AlarmActorHung, "was abandoned")
}

// SlowAlarms names the first application of each group on one member whose stop or message takes long.
func SlowAlarms(slow []app.Hang) []admin.Alarm {
	return firstOfEachGroup(slow, model.AlarmActorSlow, "is waited for")
}

func firstOfEachGroup(hangs []app.Hang, name, fate string) (alarms []admin.Alarm) {
	for _, h := range hangs {
		group, _, _ := strings.Cut(h.Instance, "/")
		if !slices.ContainsFunc(alarms, func(a admin.Alarm) bool { return a.Unit == group }) {
			alarms = append(alarms, groupAlarm(name, group, h.Since, h.Why+", and "+fate))
		}
	}
	return alarms
}
