package assembly

import (
	"slices"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/alarmshare"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/model"
)

// An AlarmCarrier is a Transport that takes alarms to other members.
type AlarmCarrier = alarmshare.Carrier

// shareAlarms reports this member's alarms until it ends.
func (n *Member) shareAlarms() {
	carrier, can := n.transport.(AlarmCarrier)
	if !can {
		return
	}
	look := func() ([]admin.Alarm, []outcome.Sign) {
		records := n.records.View(model.Unit{}) // no unit has this name, so no orders are copied
		f := n.findings(&records)
		return f.Shared(), n.trial.signs(f.Entities)
	}
	n.exchange.Run(n.ended, carrier, look, func() alarmshare.Peers {
		return alarmshare.Peers{Specification: n.Specification(), Leader: n.group.View().Leader.Name}
	})
}

// HearAlarms takes the report that an AlarmCarrier has brought. It does not block.
func (n *Member) HearAlarms(frame []byte) {
	carrier, _ := n.transport.(AlarmCarrier)
	n.exchange.Hear(frame, carrier, n.IsMember)
}

// MemberAlarms returns the alarms of the whole cluster that are not the leader's, each as often as members have raised it. It asks no
// actor, and its cost does not grow with the units.
func (n *Member) MemberAlarms() []admin.Alarm {
	records := n.records.View(model.Unit{})
	f := n.findings(&records)
	arisen := slices.Concat(f.Shared(), n.exchange.Heard())
	if !slices.ContainsFunc(arisen, func(a admin.Alarm) bool { return a.Name == model.AlarmFileNotApplied }) {
		arisen = append(arisen, n.files.alarms(f.Specification, &records)...)
	}
	used, limit := n.dict.View().Bytes()
	return slices.Concat(arisen, f.OutdatedAlarms(n.records.Wishes), fitness.StallAlarms(f.View), pauseNotices(n.records.Wishes()), fitness.DictionaryAlarms(used, limit, "the status says what fills it"))
}
