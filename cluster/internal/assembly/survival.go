package assembly

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// survivalWork bounds the forecasts of one survey of losses, as the sum of their units and members: each plans the whole cluster.
const survivalWork = 60_000

// A failure is members that may be lost together.
type failure struct {
	admin.Survival
	members []string
	peers   int // members or domains of its kind that could vote, itself included
}

// failures are each value of a failure-domain label, and then each of the members that are up. A domain with all members is left out:
// no cluster survives that.
func failures(s *spec.Spec, up []string) (all []failure) {
	candidates := s.Candidates()
	for _, label := range s.FailureDomains() {
		values, voting := map[string]bool{}, map[string]bool{}
		for name, m := range s.Members {
			values[m.Labels[label]] = true
			if slices.Contains(candidates, name) {
				voting[cmp.Or(m.Labels[label], "="+name)] = true // a member without the label is lost alone
			}
		}
		for _, value := range slices.Sorted(maps.Keys(values)) {
			if members := labelled(s, label, value); len(members) > 0 && len(members) < len(s.Members) {
				all = append(all, failure{admin.Survival{Label: label, Value: value}, members, len(voting)})
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Members)) {
		if slices.Contains(up, name) {
			all = append(all, failure{admin.Survival{Member: name}, []string{name}, len(candidates)})
		}
	}
	return all
}

// survival says of each failure whether the cluster survives it: now, or once next has been carried out.
func (f *forecaster) survival(ctx context.Context, next *store.Specification) (all []admin.Survival) {
	if deadline, has := ctx.Deadline(); has { // the caller is to get what is known by then, also of two surveys
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/3)
		defer cancel()
	}
	by := cmp.Or(next, f.spec)
	majority := leader.MajorityOf(f.spec, f.view, f.records, next)
	what := leader.Supposition{Specification: next, Afterwards: true, Within: admin.Ahead}
	down := map[model.Unit]bool{} // without any loss
	for _, a := range f.foresee(what).Alarms {
		down[a.Unit] = down[a.Unit] || a.UnitDown()
	}
	cost := len(by.Units.All) + len(by.Spec.Members)
	if next != nil {
		cost *= 2
	}
	work := 0
	for _, lost := range failures(by.Spec, f.up()) {
		s := lost.Survival
		switch left := majority.Without(lost.members); {
		case left.Lost():
			s.Loses, s.Why, s.Planned = admin.LossOfMajority, left.String(), lost.peers < 3 || by.Spec.Voters() < 3
		case work > survivalWork || ctx.Err() != nil:
			s.Unknown = true
		default:
			work += cost
			what.Lost = lost.members
			s = lost.units(by.Units, f.foresee(what).Alarms, down)
		}
		all = append(all, f.groups.Survival(s, lost.members))
	}
	return all
}

// up returns the members that the leader has last published as up.
func (f *forecaster) up() (names []string) {
	if f.records.Membership == nil {
		return nil
	}
	for _, m := range f.records.Membership.Members {
		if m.State == model.Up {
			names = append(names, m.Member.Name)
		}
	}
	return names
}

// units counts the units that are down by the alarms after the failure, and are not without it. It names the first that the
// specification means to keep running.
func (f failure) units(units *spec.Units, alarms []model.Alarm, down map[model.Unit]bool) admin.Survival {
	s, counted, strands := f.Survival, map[model.Unit]bool{}, map[*spec.Rules]bool{}
	for _, a := range alarms {
		u, known := units.Find(a.Unit)
		itsOwn := slices.Contains(f.members, a.Unit.Copy) && known && f.hasAll(u.Tiers) // of a group with one unit for each member
		if !known || !a.UnitDown() || down[a.Unit] || counted[a.Unit] || itsOwn {
			continue
		}
		counted[a.Unit] = true
		planned, asked := strands[u.Rules]
		if !asked {
			planned = f.strands(units, u)
			strands[u.Rules] = planned
		}
		if s.Units == 0 || (s.Planned && !planned) {
			s.Loses, s.Why, s.Planned = admin.LossOfUnit, a.Unit.String()+": "+a.Why, planned
		}
		s.Units++
	}
	return s
}

func (f failure) hasAll(tiers []spec.Tier) bool {
	return !slices.ContainsFunc(slices.Concat(tiers...), func(name string) bool { return !slices.Contains(f.members, name) })
}

// strands reports whether the specification itself keeps a unit from going on elsewhere within the time of a forecast. A required
// fence counts as that, since a forecast runs none.
func (f failure) strands(units *spec.Units, u spec.Unit) bool {
	if u.Manual || u.FenceRequired || u.FailoverDelay.Std() >= admin.Ahead || f.hasAll(u.Tiers) {
		return true
	}
	return slices.ContainsFunc(u.Needs, func(n spec.Need) bool {
		i := slices.IndexFunc(units.All, func(other spec.Unit) bool { return other.Name.Group == n.Group })
		return i >= 0 && f.strands(units, units.All[i])
	})
}
