package assembly

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// checkRemoval refuses a version that removes members which the others need for a majority, of the cluster or of one of the program's groups.
func checkRemoval(ctx context.Context, status func() admin.Status, groups *usergroups.Set, was, next *spec.Spec) error {
	removed := slices.DeleteFunc(was.Candidates(), func(name string) bool { _, stays := next.Members[name]; return stays })
	if len(removed) == 0 {
		return nil
	}
	if err := majorityWithout(settled(ctx, status), removed, next); err != nil {
		return err
	}
	return groups.Survey(ctx).CheckRemoval(removed)
}

// checkAdmitted refuses a version that takes the name of an admitted member, or the votes of all members at once.
func checkAdmitted(was, next *spec.Spec) error {
	switch {
	case was.HasServers() && !next.HasServers():
		return fmt.Errorf("%w: member_types.%s.votes: a cluster that has servers cannot go back to having none", admin.ErrFixed, was.ServerType())
	case was.Nameless() && !next.Nameless():
		return fmt.Errorf("%w: members: named members cannot be added to a cluster that has none; for permanent voters, give a member type votes: true", admin.ErrFixed)
	case !was.Nameless() && next.Nameless() && !was.HasServers():
		return fmt.Errorf("%w: members: the named members vote. First apply a version that has them and a member type with votes: true, "+
			"and start its servers; then remove the named members", admin.ErrFixed)
	}
	for _, name := range slices.Sorted(maps.Keys(was.Members)) {
		if m := was.Members[name]; m.Admitted && next.MemberTypes[m.Type].Open && !next.Members[name].Admitted {
			return fmt.Errorf("%w: %q is the name of an admitted member: choose another, or stop that member first", admin.ErrBadRequest, name)
		}
	}
	return nil
}

// majorityWithout returns nil if more than half of the voters that next lists are up, or if no voter that is up is removed.
func majorityWithout(s admin.Status, removed []string, next *spec.Spec) error {
	if s.Leader == "" {
		return fmt.Errorf("%w: it is not known whether a majority would remain", admin.ErrNoLeader)
	}
	var needed, away []string
	remain := 0
	for _, m := range s.Members {
		_, stays := next.Members[m.Name]
		switch up := m.State == model.Up.String(); {
		case m.Voter && stays:
			if remain++; !up {
				away = append(away, m.Name+" is "+m.State)
			}
		case m.Voter && up && slices.Contains(removed, m.Name):
			needed = append(needed, m.Name)
		}
	}
	switch without := strings.Join(needed, ", "); {
	case len(needed) == 0 || 2*len(away) < remain:
		return nil
	case remain == 0:
		return fmt.Errorf("%w: without %s no voter is left: first add the new members, and wait until they vote", admin.ErrLosesMajority, without)
	default:
		return fmt.Errorf("%w: without %s, %d of %d voters would be up (%s): first start or remove those that are down",
			admin.ErrLosesMajority, without, remain-len(away), remain, strings.Join(away, ", "))
	}
}
