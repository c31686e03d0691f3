package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

// The files excuses*.go have what the judge of liveness excuses. Each excuse needs a cause that has happened, and holds only for the
// units and the time of that cause. Keep the tables in docs/internals/simulator.md in step with them.

// competes says whether a unit may lack a place because other units have it.
func competes(u spec.Unit) bool {
	follows := u.AtStandby != "" || u.AtSpares != ""
	return len(u.Uses) > 0 || u.Exclusive || u.OneRole || follows
}

// tierOf returns the tier of a member among the candidates of a unit, from 0; -1 if it is no candidate.
func tierOf(u spec.Unit, member string) int {
	return slices.IndexFunc(u.Tiers, func(tier spec.Tier) bool { return slices.Contains(tier, member) })
}

// prerequisites returns the groups that have to run before a unit starts.
func prerequisites(u spec.Unit) []string {
	groups := slices.Clone(u.After)
	for _, need := range u.Needs {
		groups = append(groups, need.Group)
	}
	return groups
}

// isHalted says whether a halt or a mode concerns a unit in a period, or a unit that it needs.
func (r *run) isHalted(units *spec.Units, u spec.Unit, from, to time.Duration) bool {
	return r.causes.has(cause{halted, "", u.Name.String(), from, to}) || slices.ContainsFunc(u.Needs, func(need spec.Need) bool {
		return slices.ContainsFunc(units.All, func(needed spec.Unit) bool {
			return needed.Group == need.Group && (!need.Same || needed.Name.Copy == u.Name.Copy) && r.isHalted(units, needed, from, to)
		})
	})
}
