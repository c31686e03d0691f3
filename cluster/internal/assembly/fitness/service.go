package fitness

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// Service is what ok-to-stop knows about the members that fail to serve a group.
type Service struct {
	Specification *store.Specification
	Groups        []admin.Group
	Alarms        []admin.Alarm  // the alarms of all members
	Signs         []outcome.Sign // every member's reports on its calls
	Approved      string         // the revision that an operator has approved, or ""
}

// LostWith returns the groups that need a member because another one fails to serve them. A member that fails itself may always stop, so
// that a bad release can be undone.
func (s Service) LostWith(member string) (losses []admin.Loss) {
	failing := map[string]admin.Alarm{}
	for _, a := range s.Alarms {
		switch {
		case !model.AlarmKindOf(a.Name).StopsRollout || a.Unit == "":
		case a.Member == member:
			return nil
		case s.needs(member, a):
			failing[a.Unit] = a
		}
	}
	for _, group := range slices.Sorted(maps.Keys(failing)) {
		if a := failing[group]; s.couldReplace(member, a) {
			why := fmt.Sprintf("a member that can serve %s, while %s cannot: %s", group, a.Member, a.Text)
			losses = append(losses, admin.Loss{Of: admin.LossOfUnit, Unit: group, Why: why})
		}
	}
	return losses
}

// couldReplace reports whether a member could take over the group from the member that has an alarm. A leader behaviour has no
// candidates, so there the member's type decides.
func (s Service) couldReplace(member string, a admin.Alarm) bool {
	for _, rules := range s.Specification.Units.Groups() {
		if rules.Group == a.Unit {
			return isCandidate(member, rules)
		}
	}
	members := s.Specification.Spec.Members
	return a.Name == model.AlarmTrialFailed && members[member].Type == members[a.Member].Type
}

// needs reports whether a member would serve better than the one that has an alarm.
func (s Service) needs(member string, a admin.Alarm) bool {
	if a.Name == model.AlarmTypeChanged || a.Name == model.AlarmStoreUnopened {
		return true // a process with this alarm is not ready, whatever is approved
	}
	revisionOf := func(name string) string { return s.Specification.Spec.Members[name].Labels[model.RevisionLabel] }
	serves := slices.ContainsFunc(s.Groups, func(g admin.Group) bool {
		group, _, _ := strings.Cut(g.Name, "/")
		return group == a.Unit && g.Active == member
	})
	sign, _ := SignOf(a, s.Signs)
	isReplaced := s.Approved != "" && s.Approved != revisionOf(member)
	isOverruled := isReplaced && (revisionOf(a.Member) == s.Approved || revisionOf(a.Member) == revisionOf(member))
	wouldFailToo := revisionOf(member) != "" && revisionOf(member) == revisionOf(a.Member) && !serves
	return !sign.Blameless && !isOverruled && !wouldFailToo
}

// SignOf returns the sign that belongs to an alarm calls-failing.
func SignOf(a admin.Alarm, signs []outcome.Sign) (outcome.Sign, bool) {
	at := slices.IndexFunc(signs, func(s outcome.Sign) bool { return s.Member == a.Member && s.Group == a.Unit && !s.IsLeader })
	if at < 0 || a.Name != model.AlarmCallsFailing {
		return outcome.Sign{}, false
	}
	return signs[at], true
}

func isCandidate(member string, rules *spec.Rules) bool {
	return slices.Contains(slices.Concat(rules.Tiers...), member)
}
