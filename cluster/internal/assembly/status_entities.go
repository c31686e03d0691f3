package assembly

import (
	"fmt"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// entityAlarms are about the entities of this member: at most one of each kind for a group, which names its oldest case.
func (n *Member) entityAlarms() (alarms []admin.Alarm) {
	for _, g := range entity.Stats(n.cfg.System) {
		if oldest := g.OldestFailing; g.Failing > 0 {
			alarms = append(alarms, admin.Alarm{
				Name: model.AlarmMessageFailing, Unit: g.Group, Since: oldest.Since,
				Text: fmt.Sprintf("%s: %s: %d durable messages keep failing; the oldest is to %.64q %s",
					g.Group, model.AlarmMessageFailing, g.Failing, oldest.Key, oldest.Why),
				Remedy: "correct the receiver or its store; the message is tried again at least once a minute",
			}.Declared())
		}
		if oldest := g.OldestStuck; g.Stuck > 0 {
			alarms = append(alarms, admin.Alarm{
				Name: model.AlarmEntityStuck, Unit: g.Group, Since: oldest.Since,
				Text: fmt.Sprintf("%s: %s: %d abandoned actors are still in a callback; the oldest has the key %.64q",
					g.Group, model.AlarmEntityStuck, g.Stuck, oldest.Key),
				Remedy: "find what the callback waits for, and give that a deadline; a restart of the member ends it",
			}.Declared())
		}
	}
	return alarms
}
