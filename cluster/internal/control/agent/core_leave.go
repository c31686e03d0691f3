package agent

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// MajorityGone tells an agent after Stop that no leader can name successors, so it waits for no handover.
type MajorityGone struct{}

func (MajorityGone) event() {}

// depart tells the leader that this member is about to leave, and serves on meanwhile: what is active here is handed over as
// in a switchover.
func (a *agent) depart(ev stop) {
	a.phase = leaving
	a.patience, a.drain = ev.patience, ev.drain
	if a.living == 0 {
		return
	}
	a.outbox.putFirst(&a.leave, store.LeavingRecord(a.self))
	a.detachAll()
	a.do(hurry{leaving, a.patience})
}

func (a *agent) shutDown() {
	a.phase, a.hasWaitedForDrain = stopping, false
	a.leave.over = true // if it has not got through it does not matter any more
	for _, i := range a.instances {
		if i.alive {
			a.do(shutDown{i.name})
		}
	}
	a.do(hurry{stopping, a.patience})
}

// giveUp ends a phase whose time is over, unless it has ended by itself.
func (a *agent) giveUp(ev giveUp) {
	switch {
	case ev.during != a.phase:
	case a.drain > 0 && !a.hasWaitedForDrain && slices.ContainsFunc(a.instances, (*instance).isLeavingRole):
		a.hasWaitedForDrain = true
		a.do(hurry{ev.during, a.drain})
	case ev.during == leaving:
		a.shutDown()
	case ev.lingers:
		a.do(hurry{ev.during, tellPatience})
	default:
		a.finish()
	}
}

func (i *instance) isLeavingRole() bool {
	return i.alive && i.said() && (i.slot.report.Phase == record.Quiescing || i.slot.report.Phase == record.Stopping)
}

// finish ends it. Nobody needs to have heard the last reports, but what still runs makes another end of it.
func (a *agent) finish() {
	if a.phase == stopped {
		return
	}
	a.phase = stopped
	var left []model.Instance
	for _, i := range a.instances {
		if i.alive {
			left = append(left, i.name)
		}
		if isUnsent := !a.outbox.idle() && i.place.order.Epoch <= i.offered.epoch; isUnsent && i.offered.size > 0 {
			a.do(dropHandover{i.name, i.offered.size})
		}
	}
	a.do(quit{left})
}
