package agent

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The controllers of an ordered unit ask for a turn before they enter or leave a role.
//
//  1. An instance starts when all earlier ones run in the role that the order gives them, and no later one is in its role.
//  2. An instance stops when no later one is in any role.
//  3. A later instance that is in the way and has no reason to stop is told to yield: it stops, and asks to start again.
//
// No controller enters a role without a turn, so a report that is late can only make an instance wait longer.

// A progress is what the controller of an instance in an ordered unit has reported last.
type progress struct {
	phase    record.Phase
	role     app.Role
	epoch    uint64
	waits    appctrl.Wait
	ticket   uint32
	admitted uint32 // the latest ticket that was given its turn
	yielding bool   // it was told to yield since this report
}

type (
	admit struct {
		instance model.Instance
		ticket   uint32
	}
	yield struct {
		instance model.Instance
		to       string
	}
)

func (admit) effect() {}
func (yield) effect() {}

func (e admit) String() string { return fmt.Sprintf("admit %v %d", e.instance, e.ticket) }
func (e yield) String() string { return fmt.Sprintf("%v yields for %s", e.instance, e.to) }

// orderOf returns the instance's place in its unit; nil if that is not ordered.
func (a *agent) orderOf(i *instance) *app.Order {
	p := i.place
	at := slices.Index(p.unit.Run, i.name.App)
	if !p.unit.Ordered || at < 0 {
		return nil
	}
	return new(p.unit.OrderOf(at, func(name string) spec.Application { return a.advised(p.defined[name]) }))
}

// noteProgress keeps what a controller has reported, if its unit is ordered.
func (i *instance) noteProgress(ev reported) {
	if !i.place.unit.Ordered {
		return
	}
	now := progress{phase: ev.report.Phase, role: ev.report.Role, epoch: ev.report.Epoch, waits: ev.waits, ticket: ev.ticket}
	if i.progress != nil {
		now.admitted = i.progress.admitted
	}
	if now.ticket == now.admitted {
		now.waits = 0
	}
	i.progress = &now
}

// giveTurns admits the instances of a place whose turn has come.
func (a *agent) giveTurns(p *place) {
	if p == nil || !p.unit.Ordered {
		return
	}
	var line []*instance
	for _, name := range p.unit.Run {
		line = append(line, a.instance(model.Instance{Unit: p.unit.Name, App: name}))
	}
	for at, i := range line {
		if i.progress == nil || i.progress.waits == 0 {
			continue
		}
		free := a.clearWay(i, line[at+1:])
		if i.progress.waits == appctrl.ToStart && slices.ContainsFunc(line[:at], a.holdsUpLater) {
			free = false
		}
		if free {
			i.progress.waits, i.progress.admitted = 0, i.progress.ticket
			a.do(admit{i.name, i.progress.ticket})
		}
	}
}

// clearWay says whether no later instance is in the way of one that waits. Those that are, and run, are told to yield.
func (a *agent) clearWay(first *instance, later []*instance) bool {
	free := true
	for _, i := range later {
		if !a.inRole(i) || (first.progress.waits == appctrl.ToStart && i.progress.role != first.progress.role) {
			continue
		}
		free = false
		if i.progress.phase == record.Running && !i.progress.yielding {
			i.progress.yielding = true
			a.do(yield{i.name, first.name.App})
		}
	}
	return free
}

// inRole says whether an instance is entering, in or leaving a role. One that is quiesced and about to end has yet to get its Stop.
func (a *agent) inRole(i *instance) bool {
	if i.progress == nil || i.progress.waits == appctrl.ToStart {
		return false
	}
	if i.progress.phase == record.Quiesced {
		return i.goal.Want == appctrl.Absent || a.phase == stopping || i.place.renewing || i.place.vacated
	}
	return i.progress.phase == record.Running || passing(i.progress.phase)
}

// holdsUpLater says whether an instance is not yet where the order wants it.
func (a *agent) holdsUpLater(i *instance) bool {
	goal, at := a.goal(i, i.place.order.Order), i.progress
	switch {
	case goal.Want != appctrl.Active && goal.Want != appctrl.Standby:
		return a.inRole(i)
	case at == nil || at.role != roleOf(goal) || at.epoch != goal.Epoch:
		return true
	}
	return at.phase != record.Running && at.phase != record.Completed
}
