package planner

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Make returns what the units of s are to do from now on: the plan of a Planner that is told everything at once. It changes
// nothing that it is given. s must have been validated, and the incarnations of one member must rise with time. The order of
// members, reports and orders in a view does not matter.
//
// The result is to be stored before anyone acts on it; Make returns no Steps for the same view with the result's orders and stages.
func Make(s *spec.Spec, v View, now time.Time) Whole {
	p := New(s, s.Units())
	p.Look(v)
	return p.whole(p.Plan(now))
}

// whole completes a plan with everything that it has not changed.
func (p *Planner) whole(plan Plan) Whole {
	whole := Whole{Steps: plan.Steps, Withdraw: plan.Withdraw, Fences: plan.Fences, Wishes: plan.Wishes, Alarms: p.everyAlarm()}
	if plan.Wake > 0 {
		whole.Wake = p.now.Add(plan.Wake)
	}
	for _, u := range p.inOrder() {
		if u.erased() {
			continue
		}
		if u.removed && u.order.Epoch > p.epochsErased && p.stopped(u, &u.order) {
			whole.EpochsErased = max(whole.EpochsErased, u.order.Epoch)
		}
		whole.Orders = append(whole.Orders, u.order)
		if len(u.stages) > 0 {
			if whole.Stages == nil {
				whole.Stages = map[model.Unit][]Stage{}
			}
			whole.Stages[u.name] = u.stages
		}
	}
	return whole
}

// inOrder are the units in the order of the specification.
func (p *Planner) inOrder() []*unit {
	return slices.SortedFunc(slices.Values(p.units), func(a, b *unit) int { return a.place - b.place })
}

// everyAlarm has those of the cluster, and then those of each unit.
func (p *Planner) everyAlarm() []model.Alarm {
	all := slices.Concat(p.own, p.spareAlarms())
	for _, u := range p.inOrder() {
		if !u.erased() {
			all = append(all, u.alarms...)
		}
	}
	return all
}

// Look tells a new planner everything that a view has.
func (p *Planner) Look(v View) {
	p.Use(v.Functions)
	for _, member := range v.Leaving {
		p.roster.Leavers[member] = true
	}
	p.Members(v.Facts)
	for _, w := range v.Wishes {
		p.Wish(w)
	}
	known := func(name model.Unit) *unit { return cmp.Or(p.named[name], p.others[name]) }
	for _, o := range v.Orders {
		if u := known(o.Unit); u == nil || o.Epoch >= u.order.Epoch {
			p.Order(o)
		}
	}
	for _, r := range v.Reports {
		u := known(r.Instance.Unit)
		if u != nil {
			if was, said := u.report(r.Member, r.Instance.App, 0); said && was.Phase != record.Unreported && compare(r, was) <= 0 {
				continue
			}
		}
		p.Report(r)
	}
	if p.late {
		p.Follow(p.spec, p.wanted)
	}
	for name, stages := range v.Stages {
		if u := known(name); u != nil {
			u.stages = stages
		}
	}
}
