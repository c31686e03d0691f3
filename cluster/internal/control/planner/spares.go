package planner

import (
	"fmt"

	"github.com/gendac/gendac/cluster/model"
)

// countSpares raises an alarm for each group that has fewer spares than it wants, if anything has changed. Groups of a higher priority get
// theirs first. It costs time in the candidates of the groups that want some.
func (p *Planner) countSpares() {
	if !p.recount {
		return
	}
	p.recount = false
	for i, got := range p.roster.Spares(pools(p.sparing)) {
		r, alarm := p.sparing[i], model.Alarm{}
		if got < r.Spares.Min {
			alarm = model.Alarm{Unit: model.Unit{Group: r.Group}, Name: FewSpares, Why: fmt.Sprintf("%d of %d spares are left", got, r.Spares.Min)}
		}
		p.plan.AlarmsChanged = p.plan.AlarmsChanged || alarm != r.alarm
		r.alarm = alarm
	}
}

// spareAlarms are those of groups.
func (p *Planner) spareAlarms() (alarms []model.Alarm) {
	for _, r := range p.sparing {
		if r.alarm != (model.Alarm{}) {
			alarms = append(alarms, r.alarm)
		}
	}
	return alarms
}
