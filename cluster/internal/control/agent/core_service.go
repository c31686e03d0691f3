package agent

import (
	"fmt"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/promotion"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// notices are what a controller was told last beside its goal.
type notices struct {
	active   app.Peer
	runs     bool
	record   app.Record
	deferred appctrl.DeferRestarts
	maintain appctrl.Maintain
}

type (
	// tellActive makes an active known to the Context of an instance, and if it runs, has a standby follow it.
	tellActive struct {
		instance model.Instance
		active   app.Peer
		runs     bool
	}
	// tellRecord makes the stored facts about its data known to the Context of an instance.
	tellRecord struct {
		instance model.Instance
		record   app.Record
	}
	tellDeferred struct {
		instance model.Instance
		deferred appctrl.DeferRestarts
	}
	tellMaintain struct {
		instance model.Instance
		maintain appctrl.Maintain
	}
	detach struct{ instance model.Instance }
)

func (tellActive) effect()   {}
func (tellRecord) effect()   {}
func (tellDeferred) effect() {}
func (tellMaintain) effect() {}
func (detach) effect()       {}

func (e tellActive) String() string {
	return fmt.Sprintf("tell %v: active %s e%d, runs: %v", e.instance, e.active.Member, e.active.Epoch, e.runs)
}
func (e tellRecord) String() string   { return fmt.Sprintf("tell %v: %+v", e.instance, e.record) }
func (e tellDeferred) String() string { return fmt.Sprintf("tell %v: %v", e.instance, e.deferred) }
func (e tellMaintain) String() string { return fmt.Sprintf("tell %v: %v", e.instance, e.maintain) }
func (e detach) String() string       { return "detach " + e.instance.String() }

// activeOf is who is active by an order, without its host.
func activeOf(o *record.Order) app.Peer {
	if o.Active == nil || !o.LostAt.IsZero() {
		return app.Peer{}
	}
	return app.Peer{Member: o.Active.Member.Name, Epoch: o.Active.Epoch}
}

// record is what the order says about the data of an instance.
func (i *instance) record() app.Record {
	o := i.place.order.Order
	s := serviceOf(o)
	mark := s.Marks[i.name.App]
	return app.Record{HasData: mark.HasData(), Database: mark.Database, Forced: i.place.holds && s.Forced != 0 && s.Forced == i.place.epoch}
}

// inform tells the controller of an instance what has changed of the active and of maintenance. That comes before its goal.
func (a *agent) inform(i *instance) {
	p, o := i.place, i.place.order.Order
	if !i.alive || p.unit.Services == nil && o.Maintenance == nil && i.notices == nil {
		return
	}
	var was, now notices
	if i.notices != nil {
		was = *i.notices
	}
	if p.unit.Services != nil {
		now.active, now.record = activeOf(o), i.record()
		now.runs = now.active.Epoch != 0 && serviceOf(o).Runs == now.active.Epoch && now.active.Member != a.self.Name
	}
	if w := i.watch; w != nil {
		mark, maintained := serviceOf(o).Marks[i.name.App], o.Maintenance.Covers(a.self.Name)
		now.runs = now.runs && promotion.MayFollow(mark, w.found).Code == promotion.Eligible
		standing := promotion.StandingOf(serviceOf(o), a.self.Name)
		now.runs = now.runs && promotion.KeepsHistory(mark, w.found, standing).Code == promotion.Eligible
		now.deferred = appctrl.DeferRestarts{Active: maintained || mark.HasData() || w.floor.peak.Epoch != 0, Standby: maintained}
	}
	if o.Maintenance != nil {
		now.maintain = appctrl.Maintain{Number: o.Maintenance.Number, On: a.mayOutlive(p)}
	}
	if now.record != was.record {
		a.do(tellRecord{i.name, now.record})
	}
	if now.active != was.active || now.runs != was.runs {
		a.do(tellActive{i.name, now.active, now.runs})
	}
	if now.deferred != was.deferred {
		a.do(tellDeferred{i.name, now.deferred})
	}
	if now.maintain != was.maintain {
		a.do(tellMaintain{i.name, now.maintain})
	}
	i.notices = &now
}

// reinform is inform after a change of the probe of an instance.
func (a *agent) reinform(i *instance) {
	if i.watch != nil && !i.place.vacated && !i.place.detached {
		a.inform(i)
	}
}

// mayOutlive says whether the services of a place may go on without this process. An active one may only if the leader counts on that.
func (a *agent) mayOutlive(p *place) bool {
	m := p.order.Maintenance
	return m.Covers(a.self.Name) && (!p.holds && !p.awaited || m.Unguarded == a.self.Name)
}

// detachAll ends the controllers of the units that are in maintenance here. Those are not handed over.
func (a *agent) detachAll() {
	for _, i := range a.instances {
		p := i.place
		if p.order.Order == nil || !p.order.Maintenance.Covers(a.self.Name) {
			continue
		}
		p.detached = true
		a.count(i)
		switch {
		case !i.alive:
		case a.mayOutlive(p):
			a.do(detach{i.name})
		default:
			a.do(shutDown{i.name})
		}
	}
}
