package rollout

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/cluster/store"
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
