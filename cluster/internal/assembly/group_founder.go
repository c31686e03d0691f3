package assembly

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/admission"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

// In a cluster without named members, a user's group is founded by one candidate of the cluster, alone. The cluster's dictionary is the arbiter.
//
//  1. A process founds only after it has written the group's claim over the revision that it has judged.
//  2. If there was a claim, every member and every voter that the claim names must first have said that it has nothing of the group.
//     A process that is writing a claim, or has won one, says that it has the group.
//  3. The group's leader keeps the voters in the claim up to date.
//  4. A claim is never erased. When a process is forgotten that has ended for certain, the claims of groups whose only vote was in its
//     memory lose their voter.
//
// So a group begins anew if its claimant restarts without having founded it, and when all have closed a group in memory. A voter that is
// lost in silence may have acknowledged writes, and may return: the others wait for it, and log that.

// longestCensusPause bounds the pause after a census that has found an obstacle, in election times.
const longestCensusPause = 8

// signalViews returns a channel that has a token whenever the group's view has changed.
func signalViews(cfg *genleader.Config) <-chan struct{} {
	changed, own := make(chan struct{}, 1), cfg.Event
	cfg.Event = func(event genleader.Event) {
		if _, is := event.(genleader.ViewChanged); is {
			select {
			case changed <- struct{}{}:
			default:
			}
		}
		if own != nil {
			own(event)
		}
	}
	return changed
}

// tendClaim founds a user's group if this member may, and records its voters while this member leads it. It ends with the group.
func (n *Member) tendClaim(name string, group *genleader.Group, changed <-chan struct{}) {
	if group.Config().Open {
		n.foundGroup(name, group, changed)
	}
	for {
		var again <-chan time.Time
		applied := n.records.SpecificationChanged()
		s, view := n.Specification().Spec, group.View()
		claims := s.Nameless() || s.ServerType() != "" // the named members may be about to go, and a group without a claim would be founded again
		if claims && view.Phase == genleader.Leading && n.recordVoters(name, group, view) != nil {
			again = time.After(n.timing().Election)
		}
		select {
		case <-again:
		case <-applied:
		case <-changed:
		case <-group.Done():
			return
		}
	}
}

// foundGroup returns when this member has the group, is to found it, or has closed it.
func (n *Member) foundGroup(name string, group *genleader.Group, changed <-chan struct{}) {
	ctx, cancel := n.lifetime()
	defer cancel()
	pause := n.timing().Election
	censusAt := time.Now().Add(pause) // a group that exists has mostly taken this member in by then
	var reminded time.Time
	for !n.holding(ctx, name).State {
		claim, err := store.FindGroupClaim(n.dict, name)
		switch {
		case err != nil || !foundsGroups(n.Specification().Spec, n.group.View(), n.cfg.Name):
		case claim.Rev == 0:
			n.claimGroup(ctx, group, claim)
		case !time.Now().Before(censusAt):
			obstacle := n.census(ctx, claim)
			if obstacle == "" {
				n.claimGroup(ctx, group, claim)
			} else if time.Since(reminded) >= remindAfter {
				reminded = time.Now()
				n.cfg.Logger.Warn("waits to join a group", slog.String("group", name), slog.String("reason", obstacle))
			}
			pause = min(2*pause, longestCensusPause*n.timing().Election)
			censusAt = time.Now().Add(pause)
		}
		select {
		case <-time.After(n.timing().Election):
		case <-changed:
		case <-group.Done():
			return
		}
	}
}

// foundsGroups reports whether a member may found a user's group: it votes, or lacks a vote only because the voters are kept odd. That bounds
// how many members take a census.
func foundsGroups(s *spec.Spec, cluster genleader.View, name string) bool {
	seatIsFree := len(cluster.Voters) < s.Electorate.MaxVoters
	return named(cluster.Voters, name) || (seatIsFree && named(cluster.Learners, name) && slices.Contains(s.Candidates(), name))
}

// census asks who has a claimed group, and returns the first obstacle to bootstrapping it anew.
func (n *Member) census(ctx context.Context, claim store.GroupClaim) (obstacle string) {
	if !n.UpToDate(ctx, petitionWithin) {
		return "the cluster has no leader"
	}
	members := n.Specification().Spec.Members
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(members)), func(name string) bool { return slices.Contains(claim.Voters, name) })
	question := n.request()
	question.Group = claim.Group
	for _, name := range slices.Concat(claim.Voters, others) {
		var holding admission.Holding
		if name == n.cfg.Name {
			holding = n.holding(ctx, claim.Group)
		} else if m, listed := members[name]; listed {
			answer, _ := n.petitionAt(ctx, m.Addr, question) // no answer is an obstacle
			holding = answer.Holding
		}
		if obstacle := admission.Obstacle(claim, name, holding); obstacle != "" {
			return obstacle
		}
	}
	return ""
}

// holding says what this member has of a user's group.
func (n *Member) holding(ctx context.Context, name string) admission.Holding {
	n.groupsMu.Lock()
	group, follows := n.groups[name], n.roster.following[name]
	n.groupsMu.Unlock()
	h := admission.Holding{Member: n.cfg.Name, Disk: n.store != nil}
	if group == nil {
		return h
	}
	select {
	case <-group.Done():
		return h
	default:
	}
	in, err := group.Inspect(ctx) // unlike View, it waits until what was stored is taken up
	if err != nil {
		return admission.Holding{}
	}
	h.Open, h.State = true, follows.claiming || follows.founds || in.Phase != genleader.Gathering
	return h
}

// claimGroup writes this process into a claim, and founds the group if that succeeds.
func (n *Member) claimGroup(ctx context.Context, group *genleader.Group, claim store.GroupClaim) {
	note := func(claiming, founds bool) {
		n.groupsMu.Lock()
		defer n.groupsMu.Unlock()
		if n.groups[claim.Group] == group {
			follows := n.roster.following[claim.Group]
			follows.claiming, follows.founds = claiming, founds
			n.roster.following[claim.Group] = follows
			n.nominate(group, founds)
		}
	}
	note(true, false)
	claim.Voters, claim.Kept, claim.Writer = []string{n.cfg.Name}, group.Config().Storage != nil, n.member()
	note(false, n.writeClaim(ctx, claim) == nil)
}

// recordVoters brings the claim to a group that this member leads up to date.
func (n *Member) recordVoters(name string, group *genleader.Group, view genleader.View) error {
	claim, err := store.FindGroupClaim(n.dict, name)
	var voters []string
	for _, m := range view.Voters {
		voters = append(voters, m.Name)
	}
	if err != nil || (slices.Equal(claim.Voters, voters) && claim.Writer == n.member()) {
		return err
	}
	claim.Voters, claim.Kept, claim.Writer = voters, group.Config().Storage != nil, n.member()
	return n.writeClaim(context.Background(), claim)
}

// claimsEndedWith returns the records that take a process out of the claims to the groups which have ended with it.
func (n *Member) claimsEndedWith(ended model.Member) []store.Record {
	var released []store.Record
	for _, claim := range store.GroupClaims(n.dict) {
		if claim.EndsWith(ended) {
			claim.Voters = nil
			released = append(released, claim.Record())
		}
	}
	return released
}

func (n *Member) writeClaim(ctx context.Context, claim store.GroupClaim) error {
	ctx, cancel := context.WithTimeout(ctx, petitionWithin)
	defer cancel()
	return store.Write(ctx, n.dict, []store.Record{claim.Record()})[0].Err
}
