package usergroups

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// KnowsOfDismissal reports whether the voters of a group know that this member is a learner. The member can learn that first, and voters
// that crash then need it once more. A read is the proof: the leader confirms it through a majority, and only with the change on its disk.
// Errors other than a missing leader are those of this replica, whose removal may be their repair.
func KnowsOfDismissal(group *genleader.Group, within time.Duration) bool {
	if !slices.Contains(group.View().Learners, group.Member()) {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	_, err := group.ReadIndex(ctx)
	return !errors.Is(err, genleader.ErrNoLeader)
}

// KnowOfDismissal is KnowsOfDismissal for all groups that follow the specification. It logs a group that does not answer.
func (s *Set) KnowOfDismissal(within time.Duration) bool {
	for name, group := range s.Running() {
		if s.Follows(name) && !s.IsRetired(name) && !KnowsOfDismissal(group, within) {
			s.remindOfVote(name)
			return false
		}
	}
	return true
}
