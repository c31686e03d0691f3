package usergroups

import (
	"context"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// Listed returns the claims of the groups that the cluster counts: all that have begun and are not retired.
func (s *Set) Listed() []store.GroupClaim {
	return slices.DeleteFunc(store.GroupClaims(s.cfg.Dict), func(c store.GroupClaim) bool { return c.Retired || len(c.Voters) == 0 })
}

// claim returns the zero claim for one that is not readable, of which the cluster has an alarm.
func (s *Set) claim(name string) store.GroupClaim {
	claim, _ := store.FindGroupClaim(s.cfg.Dict, name)
	return claim
}

// IsRetired reports whether an operator has retired a group.
func (s *Set) IsRetired(name string) bool { return s.claim(name).Retired }

// servers returns the members that may lead a group.
func (s *Set) servers(name string) []string {
	names := slices.Concat(s.claim(name).Voters, namesOf(s.cfg.Cluster.View().Voters))
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Retire takes a group off the list. Its claim stays, without the voters that the cluster has forgotten: so the group can begin anew, but not
// beside a member that has its state.
func (s *Set) Retire(ctx context.Context, name string) error {
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	claim, members := s.claim(name), s.cfg.Specification().Spec.Members
	if claim.Rev == 0 {
		return notListed(name)
	}
	claim.Retired = true
	claim.Voters = slices.DeleteFunc(claim.Voters, func(voter string) bool { _, is := members[voter]; return !is })
	return s.writeClaim(ctx, claim)
}

// relist undoes a retirement from before this member has opened a group. The restart of a replica that has failed undoes none.
func (s *Set) relist(name string) error {
	if s.part(name).former != nil {
		return nil
	}
	if err := s.catchUp(s.life); err != nil {
		return err
	}
	claim := s.claim(name)
	if !claim.Retired {
		return nil
	}
	claim.Retired = false
	return s.writeClaim(s.life, claim)
}

// recordVoters brings the claim to a group that this member leads up to date.
func (s *Set) recordVoters(name string, p part, view genleader.View) error {
	claim, err := store.FindGroupClaim(s.cfg.Dict, name)
	voters, self := namesOf(view.Voters), model.Member(s.cfg.Cluster.Member())
	if err != nil || (slices.Equal(claim.Voters, voters) && claim.Writer == self) {
		return err
	}
	claim.Voters, claim.Kept, claim.Writer, claim.OwnCandidates = voters, p.group.Config().Storage != nil, self, !p.followsCandidates
	return s.writeClaim(s.life, claim)
}

// ClaimsEndedWith returns the records that take a process out of the claims to the groups which have ended with it.
func (s *Set) ClaimsEndedWith(ended model.Member) (released []store.Record) {
	for _, claim := range store.GroupClaims(s.cfg.Dict) {
		if claim.EndsWith(ended) {
			claim.Voters = nil
			released = append(released, claim.Record())
		}
	}
	return released
}

func (s *Set) writeClaim(ctx context.Context, claim store.GroupClaim) error {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	return store.Write(ctx, s.cfg.Dict, []store.Record{claim.Record()})[0].Err
}
