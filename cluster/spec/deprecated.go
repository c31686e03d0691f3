package spec

import "slices"

// Candidates returns the names under On or Members, best first, and by name within a tier. It does not expand member types.
//
// Deprecated: Use Rules.Tiers, from Spec.Units.
func (g Group) Candidates() []string {
	names := slices.Clone(g.Members)
	for _, tier := range g.On {
		names = append(names, slices.Sorted(slices.Values(tier))...)
	}
	return names
}

// Sparse says whether a returning member of a pair takes the active role back.
//
// Deprecated: Use Rules.Returns, from Spec.Units.
func (g Group) Sparse() bool {
	return (g.Pair != nil || g.Standby > 0) && g.Packed != nil && !*g.Packed
}

// Apps returns the applications that the group's active runs.
//
// Deprecated: Use Rules.Run, from Spec.Units.
func (s *Spec) Apps(g Group) []string {
	_, _ = g.generalize() // of the copy; Validate reports contradictions
	return s.resolve(g.Run)
}

// StandbyApps returns the applications that a standby of the group runs.
//
// Deprecated: Use Rules.Standby, from Spec.Units.
func (s *Spec) StandbyApps(g Group) []string {
	_, _ = g.generalize() // as in Apps
	if g.Standby > 0 && len(g.StandbyRun) == 0 {
		return s.resolve(g.Run)
	}
	return s.resolve(g.StandbyRun)
}
