package admission

import (
	"maps"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// quorate is the least number of voters that bears a loss.
const quorate = 3

// keepsSeat reports whether a server that is away stays a member. With a vote it does, unless it has been away for the forget_after of its
// type, and enough voters remain without it.
func keepsSeat(s *store.Specification, a store.Admission, p Presence) bool {
	t := s.Spec.MemberTypes[a.Type]
	return t.Votes && p.Votes && (p.LostFor < t.Forgets().Std() || p.Voters <= quorate)
}

// Counted returns the specification by which a request for a name is judged. It lacks the servers that are kept only for their votes, and the
// members that are kept only for a wish: they must not keep their replacements out.
func Counted(s *store.Specification, name string, presences map[string]Presence) *store.Specification {
	counted := *s
	counted.Admissions.ByName = maps.Clone(s.Admissions.ByName)
	maps.DeleteFunc(counted.Admissions.ByName, func(other string, a store.Admission) bool {
		t, p := s.Spec.MemberTypes[a.Type], presences[other]
		if !t.Votes {
			return p.State == model.Left && p.IsWished
		}
		return other != name && (p.State == model.Left || p.LostFor >= t.Forgets().Std())
	})
	return &counted
}
