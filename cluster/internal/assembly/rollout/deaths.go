package rollout

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// An Attempt is the record of a process on trial. The process erases it when it passes or stops in order, so it outlasts only a death.
type Attempt struct {
	Member   model.Member
	Revision string
}

// MaxDeaths is how many processes of a revision may die on trial until it takes no further canary. One death may be that of a machine.
const MaxDeaths = 2

// IsStale reports whether the member of an attempt is forgotten, or has another revision by now.
func (a Attempt) IsStale(s *spec.Spec) bool {
	return s.Members[a.Member.Name].Labels[RevisionLabel] != a.Revision
}

// Deaths returns the names of the processes that were lost on trial, by revision.
func Deaths(attempts []Attempt, s *spec.Spec, members []record.MemberStatus) map[string][]string {
	deaths := map[string][]string{}
	for _, a := range attempts {
		isWell := func(m record.MemberStatus) bool {
			return m.Member == a.Member && (m.State == model.Up || m.State == model.Left)
		}
		if !a.IsStale(s) && !slices.ContainsFunc(members, isWell) {
			deaths[a.Revision] = append(deaths[a.Revision], a.Member.Name)
		}
	}
	return deaths
}
