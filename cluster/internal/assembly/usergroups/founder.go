package usergroups

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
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

// remindAfter is the time between two lines of the log about an obstacle.
const remindAfter = 10 * time.Second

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

// witnessesLast lets a group of named members begin without the witnesses, which may run a program that does not have it.
func witnessesLast(cfg *genleader.Config, s *spec.Spec) {
	var others []string
	cfg.Optional = nil
	for _, name := range cfg.Candidates {
		if s.Members[name].Witness {
			cfg.Optional = append(cfg.Optional, name)
		} else {
			others = append(others, name)
		}
	}
	cfg.Candidates = append(others, cfg.Optional...)
}

// found returns when this member has the group, is to found it, or has closed it.
func (s *Set) found(name string, group *genleader.Group, changed <-chan struct{}) {
	ctx := s.life
	pause := s.election()
	censusAt := time.Now().Add(pause) // a group that exists has mostly taken this member in by then
	var reminded time.Time
	for !s.Holding(ctx, name).State {
		claim, err := store.FindGroupClaim(s.cfg.Dict, name)
		switch {
		case err != nil || !foundsGroups(s.cfg.Specification().Spec, s.cfg.Cluster.View(), s.self):
		case claim.Rev == 0:
			s.claimGroup(ctx, group, claim)
		case !time.Now().Before(censusAt):
			obstacle := s.census(ctx, claim)
			if obstacle == "" {
				s.claimGroup(ctx, group, claim)
			} else if time.Since(reminded) >= remindAfter {
				reminded = time.Now()
				s.cfg.Logger.Warn("waits to join a group", slog.String("group", name), slog.String("reason", obstacle))
			}
			pause = min(2*pause, longestCensusPause*s.election())
			censusAt = time.Now().Add(pause)
		}
		select {
		case <-time.After(s.election()):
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
	return slices.Contains(namesOf(cluster.Voters), name) || (seatIsFree && slices.Contains(namesOf(cluster.Learners), name) && slices.Contains(s.Candidates(), name))
}

// census asks who has a claimed group, and returns the first obstacle to bootstrapping it anew.
func (s *Set) census(ctx context.Context, claim store.GroupClaim) (obstacle string) {
	if s.catchUp(ctx) != nil {
		return "the cluster has no leader"
	}
	members := s.cfg.Specification().Spec.Members
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(members)), func(name string) bool { return slices.Contains(claim.Voters, name) })
	for _, name := range slices.Concat(claim.Voters, others) {
		var holding admission.Holding
		if name == s.self {
			holding = s.Holding(ctx, claim.Group)
		} else if m, listed := members[name]; listed {
			holding = s.cfg.AskHolding(ctx, m.Addr, claim.Group)
		}
		if obstacle := admission.Obstacle(claim, name, holding); obstacle != "" {
			return obstacle
		}
	}
	return ""
}

// Holding says what this member has of a user's group.
func (s *Set) Holding(ctx context.Context, name string) admission.Holding {
	p := s.part(name)
	h := admission.Holding{Member: s.self, Disk: s.cfg.OpenStorage != nil}
	if s.isThin || !runs(p.group) {
		return h
	}
	in, err := p.group.Inspect(ctx) // unlike View, it waits until what was stored is taken up
	if err != nil {
		return admission.Holding{}
	}
	h.Open, h.State = true, p.claiming || p.founds || in.Phase != genleader.Gathering
	return h
}

// claimGroup writes this process into a claim, and founds the group if that succeeds.
func (s *Set) claimGroup(ctx context.Context, group *genleader.Group, claim store.GroupClaim) {
	note := func(claiming, founds bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if p := s.parts[claim.Group]; p.group == group {
			p.claiming, p.founds = claiming, founds
			s.parts[claim.Group] = p
			s.cfg.Nominate(group, founds)
		}
	}
	note(true, false)
	claim.Voters, claim.Kept, claim.Writer = []string{s.self}, group.Config().Storage != nil, model.Member(s.cfg.Cluster.Member())
	note(false, s.writeClaim(ctx, claim) == nil)
}
