package usergroups

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// VotersKnowOfDemotion reports whether the voters of a group know that this member has become a learner. If they crash before they do, they
// need its vote once more. A successful read is the proof, because the leader confirms reads only with the change on its disk.
//
// A replica that is stuck or has diverged cannot read. It is not held, since its removal may be the repair.
func VotersKnowOfDemotion(group *genleader.Group, within time.Duration) bool {
	if !slices.Contains(group.View().Learners, group.Member()) {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	_, err := group.ReadIndex(ctx)
	return !errors.Is(err, genleader.ErrNoLeader) && !errors.Is(err, genleader.ErrOverloaded)
}

// following returns the running groups that follow the specification and are not retired, by name.
func following(s *Set) map[string]*genleader.Group {
	groups := s.Running()
	maps.DeleteFunc(groups, func(name string, _ *genleader.Group) bool { return !s.Follows(name) || s.IsRetired(name) })
	return groups
}

// Dismisses reports whether all groups that follow the specification let this member go, which that has removed. It logs a group that
// does not.
func (s *Set) Dismisses(letsGo func(*genleader.Group) bool) bool {
	for name, group := range following(s) {
		if !letsGo(group) {
			s.remindOfVote(name)
			return false
		}
	}
	return true
}

// VotesWithout reports whether a group votes without this member, as far as this member knows.
func VotesWithout(group *genleader.Group) bool {
	view := group.View()
	return !view.Changing && !slices.Contains(view.Voters, group.Member())
}
