package admission

import (
	"fmt"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

// JudgeThin decides whether a process may do without a replica. A process with a replica is welcome in any type.
func JudgeThin(s *store.Specification, asked store.Admission) Verdict {
	switch {
	case !asked.Thin:
		return Verdict{Code: Admitted}
	case s.Spec.MemberTypes[asked.Type].Open && !s.Spec.MemberTypes[asked.Type].Thin:
		return Verdict{Invalid, fmt.Sprintf("member_types.%s.thin: it is set in the file of this process, but not in the cluster's %v: apply the file first", asked.Type, s)}
	default:
		return Verdict{Code: Admitted}
	}
}
