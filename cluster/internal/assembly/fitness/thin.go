package fitness

import (
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// HasThinType reports whether a member is admitted under a thin type. Its process may still have a replica.
func HasThinType(s *store.Specification, name string) bool {
	m := s.Spec.Members[name]
	return m.Admitted && s.Spec.MemberTypes[m.Type].Thin
}

// awaitsServers reports whether all voters are of thin types, and one of them is of openType.
func awaitsServers(s *store.Specification, voters []genleader.Member, openType string) bool {
	lasts := func(m genleader.Member) bool {
		_, listed := s.Spec.Members[m.Name]
		return listed && !HasThinType(s, m.Name)
	}
	isOfType := func(m genleader.Member) bool { return s.Spec.Members[m.Name].Type == openType }
	return !slices.ContainsFunc(voters, lasts) && slices.ContainsFunc(voters, isOfType)
}

// thinVoterAlarms has one if a member votes although its type is thin.
func thinVoterAlarms(s *store.Specification, voters []genleader.Member, name string) []admin.Alarm {
	if !named(voters, name) || !HasThinType(s, name) {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmThinVoter,
		Text: fmt.Sprintf("%s: %s is of the thin type %s, and keeps its replica because no server has taken its vote", model.AlarmThinVoter, name, s.Spec.Members[name].Type),
	}.Declared()}
}

// ReadAlarms takes the result of dicthost.WaitingRead.
func ReadAlarms(self, key string, since time.Time) []admin.Alarm {
	if since.IsZero() {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmReadWaiting, Since: since,
		Text: fmt.Sprintf("%s: %s gets no answer from a server, so a read of %.64q blocks", model.AlarmReadWaiting, self, key),
	}.Declared()}
}

// JudgeThin judges a thin member of a type. It is not ready while only members of thin types vote, so that a platform does not replace
// the last members that have the state.
func JudgeThin(s *store.Specification, voters []genleader.Member, openType string) Verdict {
	if !awaitsServers(s, voters, openType) {
		return Verdict{}
	}
	return notReady(AwaitsServers, "only members of the thin type %s vote, and this one cannot replace them: start the servers", openType)
}
