package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A standby goes on by the definition that it has, and takes over by that, until it is told to start anew. In each unit one does at a time,
// so that the others stay warm. In each group that happens to a tenth of the units at a time. If the present definition has failed in a
// group, no other standby of it is renewed.

// isRenewed says whether a standby is told to start by the present definition.
func (u *unit) isRenewed(member model.Member) bool {
	return u.order.Renewal == record.Renewal{Member: member, Definition: u.rules.Definition}
}

// renewStandby has a standby start by the changed definition if it is the unit's turn, and else notes whether it could.
func (t *turn) renewStandby() {
	member, may := t.agedStandby()
	if may && t.rearms {
		t.order.Renewal, may = record.Renewal{Member: member, Definition: t.rules.Definition}, false
		t.step("renew standby "+member.String(), "its definition has changed")
	}
	t.out.aging = may
	renewal := t.order.Renewal
	t.out.rearming = slices.Contains(t.order.Standby, renewal.Member) && renewal.Definition == t.rules.Definition && !t.ready(renewal.Member)
}

// agedStandby is who is the next to start anew: the last that would take over. While another one has yet to stand by, nobody is.
func (p progress) agedStandby() (next model.Member, found bool) {
	if !p.settled() || p.of.removed {
		return next, false
	}
	for _, member := range p.by.Standby {
		if !p.ready(member) {
			return next, false
		}
		if !p.isCurrent(member) {
			next, found = member, true
		}
	}
	return next, found
}

// rearm has the next standbys start by their changed definitions, once everything else is planned. It costs time in the number of groups
// with such units, and in those that are chosen.
func (p *Planner) rearm() {
	if p.due(0) >= 0 {
		return
	}
	for i := p.aging.from(0); i >= 0; {
		of := p.spans[p.units[i].name.Group]
		room := p.renewal(of).StandbyRoom()
		for ; room > 0 && i >= 0 && i < of.end; i = p.aging.from(i + 1) {
			if u := p.units[i]; !u.storing {
				u.rearms = true
				p.touched.put(i, true)
				room--
			}
		}
		i = p.aging.from(of.end)
	}
}
