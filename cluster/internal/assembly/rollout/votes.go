package rollout

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

// Seniority sorts the candidates of a cluster without servers by the starts of their processes, the oldest first, and reports whether
// they have several revisions. Free votes should then go by this order alone, because a rollback ends all new processes at once.
func Seniority(candidates []string, admitted store.Admissions) (ranked []string, isRollout bool) {
	ranked = slices.SortedStableFunc(slices.Values(candidates), func(a, b string) int {
		return cmp.Compare(admitted.ByName[a].Member.Incarnation, admitted.ByName[b].Member.Incarnation)
	})
	revision := func(name string) string { return admitted.ByName[name].Labels[RevisionLabel] }
	return ranked, slices.ContainsFunc(ranked, func(name string) bool { return revision(name) != revision(ranked[0]) })
}

// MaxVoters returns how many members may vote in a group that has some voters now. Without servers, the electorate does not grow in a
// rollout beyond the size in which the oldest revision has the majority.
func MaxVoters(s *store.Specification, voters int) int {
	const quorate = 3
	most := s.Spec.Electorate.MaxVoters
	if !s.Spec.Nameless() || s.Spec.HasServers() {
		return most
	}
	ranked, isRollout := Seniority(s.Spec.Candidates(), s.Admissions)
	if !isRollout {
		return most
	}
	oldest := s.Admissions.ByName[ranked[0]].Labels[RevisionLabel]
	seniors := slices.DeleteFunc(ranked, func(name string) bool { return s.Admissions.ByName[name].Labels[RevisionLabel] != oldest })
	return min(most, max(quorate, voters|1, 2*len(seniors)-1))
}
