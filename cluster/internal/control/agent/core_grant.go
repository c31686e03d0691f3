package agent

import (
	"slices"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// An activation and the definition of a place may come from different versions of the specification. The leader knows only what the
// activation names, so nothing else may be taken under it.

// matches says whether the place has an application of an activation, and would take no address for it that the activation lacks.
func (p *place) matches(a *record.Activation, name string) bool {
	if !slices.Contains(p.unit.Run, name) {
		return false
	}
	vip := p.defined[name].VIP
	if vip == nil || a.Definition == "" || a.Definition.Starts() == p.unit.Definition.Starts() { // earlier releases name no addresses
		return true
	}
	prefix, _ := vip.Prefix() // the specification is valid
	return slices.Contains(a.Addresses, prefix.Addr().String())
}

// declines reports an instance as idle if it cannot start as its activation says. The leader then gives out a new one.
func (a *agent) declines(i *instance, o *record.Order) bool {
	name, active := i.name.App, o.Active
	if !i.place.holds || !slices.Contains(active.Apps, name) || slices.Contains(o.Completed, name) || i.place.matches(active, name) {
		return false
	}
	if i.told && i.goal.Epoch == active.Epoch && i.goal.Want != appctrl.Absent {
		return false // it has started under this activation
	}
	if i.spent < active.Epoch {
		i.spent = active.Epoch
		a.say(i, &record.Report{Member: a.self, Instance: i.name, Phase: record.Idle, Epoch: active.Epoch, Err: "the specification changed before it started"})
	}
	return true
}
