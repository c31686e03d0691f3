package planner

import (
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Follow makes the planner plan by another validated specification, with everything that it knows. Units that the specification does not
// have any more, and that the dictionary has orders for, are planned too: they are stopped. It costs time in the number of all units,
// once, and the next plan does too.
func (p *Planner) Follow(s *spec.Spec, units *spec.Units) {
	was := *p
	known := maps.Clone(was.others)
	for _, u := range was.units {
		known[u.name] = u
	}
	*p = *build(s, units, removed(units, known), strangers(s, known))
	p.members, p.unknownSafeAt, p.epochsAbove, p.epochsErased = was.members, was.unknownSafeAt, was.epochsAbove, was.epochsErased
	p.roster.States, p.roster.Leavers, p.lastArrival = was.roster.States, was.roster.Leavers, was.lastArrival
	p.expected, p.hasSilent = was.expected, was.hasSilent
	p.wishes, p.now, p.clock = was.wishes, was.now, was.clock
	p.functions, p.losses, p.history = was.functions, was.losses, was.history
	p.retries, p.offset, p.rechecks = was.retries, was.offset, was.rechecks
	p.losses.stale, p.assumesTrials = true, was.assumesTrials
	news := make([]bool, len(p.roster.Seats))
	for i := range news {
		news[i] = true
	}
	p.meet(news)
	for name, was := range known {
		u := p.named[name]
		if u == nil {
			if was.storing || len(was.reports) > 0 {
				p.others[name] = &unit{name: name, order: was.order, storing: was.storing, reports: was.reports, heap: -1}
			}
			continue
		}
		if was.rules != nil {
			u.former = was.rules.Definition
			if was.rules.Definition.Starts() != u.rules.Definition.Starts() && u.rules.StartsAs(was.rules.Rules) { // a service reloads the difference
				u.former = u.rules.Definition
			}
		}
		u.order, u.storing, u.before, u.reports = was.order, was.storing, was.before, was.reports
		u.stages, u.alarms, u.overdue, u.down, u.downSince = was.stages, was.alarms, was.overdue, was.down, was.downSince
		u.fenced, u.retryTurn = was.fenced, was.retryTurn
		p.fencing.put(u.index, u.fenced != (model.Member{}))
		p.alarming.put(u.index, len(u.alarms) > 0)
		p.unnoted.put(u.index, u.storing)
		p.account(u, 1)
		if u.before != nil {
			p.register(u, u.before, true)
		}
	}
}

// strangers are members that orders name and the specification does not have, by name.
func strangers(s *spec.Spec, known map[model.Unit]*unit) []string {
	found := map[string]bool{}
	for _, u := range known {
		for _, o := range []*record.Order{&u.order, u.before} {
			if o == nil {
				continue
			}
			for name := range names(o) {
				if _, member := s.Members[name]; !member {
					found[name] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// removed makes units of those that have an order and are not among units, by name. They run what their orders name.
func removed(units *spec.Units, known map[model.Unit]*unit) []spec.Unit {
	var all []spec.Unit
	rules := map[string]*spec.Rules{} // those of one group that run the same have them in common
	for _, name := range slices.SortedFunc(maps.Keys(known), model.Unit.Compare) {
		if _, has := units.Find(name); has || !known[name].ordered() {
			continue
		}
		run := known[name].order.Apps()
		key := name.Group + "/" + strings.Join(run, "/")
		if rules[key] == nil {
			rules[key] = &spec.Rules{Group: name.Group, Run: run}
		}
		all = append(all, spec.Unit{Name: name, Rules: rules[key]})
	}
	return all
}

// ordered says whether the dictionary has an order for the unit, or is about to.
func (u *unit) ordered() bool { return !u.order.Empty() }

// erased says whether there is nothing left of a removed unit.
func (u *unit) erased() bool { return u.removed && !u.ordered() }

// other keeps what there is to know of a unit that the specification does not have. One with an order has to be planned, which the next
// plan sees to.
func (p *Planner) other(name model.Unit, learn func(u *unit)) {
	u := p.others[name]
	if u == nil {
		u = &unit{name: name, order: record.Order{Unit: name}, heap: -1}
		p.others[name] = u
	}
	learn(u)
	if u.ordered() {
		p.late = true
	} else if len(u.reports) == 0 && !u.storing {
		delete(p.others, name)
	}
}

// stillRuns are the applications of a removed unit that may run somewhere. What a member that is out of contact has as a standby does not count.
func (c *census) stillRuns(u *unit, o *record.Order) []string {
	if (progress{u, o, c}).phase() != vacant {
		return u.rules.Run
	}
	var names []string
	for _, r := range u.reports {
		if !r.Phase.Over() && !c.gone(r.Member) {
			names = append(names, r.Instance.App)
		}
	}
	return names
}

// stopped says whether nothing of a removed unit runs any more.
func (c *census) stopped(u *unit, o *record.Order) bool {
	return len(o.Standby) == 0 && len(c.stillRuns(u, o)) == 0
}

// erase takes back the order of a removed unit of which nothing runs. Its epoch has to be kept elsewhere first: if the unit comes back, it
// begins above that.
func (t *turn) erase() {
	o := &t.order
	switch {
	case !t.removed || o.Empty() || !t.stopped(t.unit, o):
	case o.Epoch > t.epochsErased:
		t.out.epochsErased = o.Epoch
	case slices.ContainsFunc(t.wishes.All(), func(w model.Wish) bool { return vacancy.Confirms(&w, t.name) }): // the wish reads its result from the order
	default:
		t.order = record.Order{Unit: t.name}
		t.step("erase its order", "it has stopped, and was removed from the specification")
	}
}
