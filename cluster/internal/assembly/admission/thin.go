package admission

import (
	"fmt"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

// JudgeThin decides whether a process may do without a replica. Outdated are the members that may lead and do not know thin members: under
// such a leader, no thin member would have a lease. A process with a replica is welcome in any type.
func JudgeThin(s *store.Specification, asked store.Admission, outdated []string) Verdict {
	switch {
	case !asked.Thin:
		return Verdict{Code: Admitted}
	case len(outdated) > 0:
		return Verdict{Invalid, fmt.Sprintf("member_types.%s.thin: an older release runs on %s: upgrade all servers first", asked.Type, strings.Join(outdated, ", "))}
	case s.Spec.MemberTypes[asked.Type].Open && !s.Spec.MemberTypes[asked.Type].Thin:
		return Verdict{Invalid, fmt.Sprintf("member_types.%s.thin: it is set in the file of this process, but not in the cluster's %v: apply the file first", asked.Type, s)}
	default:
		return Verdict{Code: Admitted}
	}
}

// Heard returns an answer as the process that has asked must take it. An older leader ignores that a request is thin, and admits a member to
// which it would never grant a lease.
func Heard(asked Request, answer Answer) Answer {
	if asked.Thin && answer.Code == Admitted && !answer.KnowsThin {
		reason := fmt.Sprintf("member_types.%s.thin: the leader runs an older release: upgrade all servers first", asked.Type)
		return Answer{Verdict: Verdict{Invalid, reason}}
	}
	return answer
}
