package usergroups

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
)

const (
	surveyWithin    = time.Second      // for a member to say what it has of the groups
	surveyElections = 4                // election times between two surveys of the cluster's leader
	restartShown    = 10 * time.Second // for how long the restart of a declared group is an alarm
)

// Survey asks the voters of the listed groups what they have of them.
func (s *Set) Survey(ctx context.Context) (all fitness.Quorums) {
	claims := s.Listed()
	if len(claims) == 0 {
		return nil
	}
	members := namesOf(s.cfg.Cluster.View().Voters)
	for _, claim := range claims {
		members = append(members, claim.Voters...)
	}
	answers := s.askMembers(ctx, members)
	for _, claim := range claims {
		if q, exists := fitness.QuorumOf(claim, answers); exists || declares(s.cfg.Declared, claim.Group) {
			all = append(all, q)
		}
	}
	return all
}

// SurveySettled is Survey, but waits some time for changes of voters to end.
func (s *Set) SurveySettled(ctx context.Context, within time.Duration) fitness.Quorums {
	const pause = 100 * time.Millisecond
	for until := time.Now().Add(within); ; time.Sleep(pause) {
		if all := s.Survey(ctx); !all.Changing() || time.Now().After(until) {
			return all
		}
	}
}

// askMembers returns the answers that come in time.
func (s *Set) askMembers(ctx context.Context, names []string) map[string]fitness.Answer {
	ctx, cancel := context.WithTimeout(ctx, surveyWithin)
	defer cancel()
	var (
		asking  sync.WaitGroup
		mu      sync.Mutex
		answers = map[string]fitness.Answer{}
	)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		asking.Go(func() {
			if replicas, err := s.host.Replicas(ctx, name); err == nil {
				mu.Lock()
				defer mu.Unlock()
				answers[name] = fitness.Answer{Replicas: replicas}
			}
		})
	}
	asking.Wait()
	return answers
}

// Watch surveys the groups for Alarms while this member leads the cluster. It returns after Close.
func (s *Set) Watch() {
	var attendance fitness.Attendance
	for !s.isThin {
		select {
		case <-time.After(surveyElections * s.election()):
		case <-s.life.Done():
			return
		}
		var now fitness.Quorums
		if s.cfg.Cluster.View().Phase == genleader.Leading {
			now = s.Survey(s.life)
		}
		attendance = attendance.With(now)
		s.mu.Lock()
		s.alarms = attendance.Alarms()
		s.mu.Unlock()
	}
}

// Alarms are about the groups that lack voters. Only the cluster's leader has them.
func (s *Set) Alarms() []admin.Alarm {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.alarms
}

// Parts describes what this member has of each group that it has tried to open, and that is not retired.
func (s *Set) Parts() map[string]fitness.Group {
	all := map[string]fitness.Group{}
	for name, p := range s.allParts() {
		g := fitness.Group{Err: p.refusal}
		if p.group != nil && p.refusal == nil {
			g = fitness.Group{Err: p.group.Err(), View: p.group.View(), Diverged: p.group.Diverged()}
			g.Stuck, g.Trouble, g.Version = p.group.Stuck(), s.host.Trouble(p.group), p.group.Version()
		}
		g.Err = cmp.Or(s.whyBarred(name), g.Err)
		if declares(s.cfg.Declared, name) && time.Since(p.openedAt) < restartShown {
			g.RestartedAfter = p.former
		}
		if !s.IsRetired(name) {
			all[name] = g
		}
	}
	return all
}

// JudgeOpened says whether this member runs its declared groups, and none has failed.
func (s *Set) JudgeOpened() fitness.Verdict {
	facts := fitness.Opened{Parts: s.Parts()}
	for _, d := range s.cfg.Declared {
		if name := d.Declared().Name(); !s.IsRetired(name) {
			facts.Declared = append(facts.Declared, name)
		}
	}
	return facts.Judge()
}

// JudgeListed says whether this member has opened the listed groups that need it. Only probes ask that: a program may wait until its member
// is ready before it opens a group.
func (s *Set) JudgeListed() fitness.Verdict {
	facts := fitness.Opened{Self: s.self, Spec: s.cfg.Specification().Spec, Parts: s.Parts(), Listed: s.Listed()}
	s.mu.Lock()
	defer s.mu.Unlock()
	facts.WasReady = s.wasReady
	verdict := facts.JudgeListed()
	s.wasReady = s.wasReady || verdict.Code == fitness.Ready
	return verdict
}

// Excuses reports whether this member is ready whatever its replica of a group does. That holds for a retired group, and for one that has
// begun nowhere and waits for other members: in a rollout, those get the release only once this member is ready. The same goes for a
// group that has halted on the others.
func (s *Set) Excuses(name string) bool {
	p, claim := s.part(name), s.claim(name)
	if p.group == nil {
		return false
	}
	foundsAlone := p.group.Config().Open && foundsGroups(s.cfg.Specification().Spec, s.cfg.Cluster.View(), s.self)
	hasBegun := len(claim.Voters) > 0 || p.group.View().Phase != genleader.Gathering
	if claim.Retired || (!hasBegun && !foundsAlone) {
		return true
	}
	isLeaderless := len(claim.Voters) > 0 && p.group.View().Leader.Name == ""
	return isLeaderless && fitness.AwaitsRepair(claim, s.self, s.askMembers(s.life, claim.Voters))
}

// FollowingViews returns this member's view of each running group that follows the specification and is not retired, by name.
func (s *Set) FollowingViews() map[string]genleader.View {
	views := map[string]genleader.View{}
	for name, group := range following(s) {
		views[name] = group.View()
	}
	return views
}

func (s *Set) remindOfVote(group string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.reminded) >= remindAfter {
		s.reminded = time.Now()
		s.cfg.Logger.Warn("this member is removed, and stays until a group votes without it or is retired", slog.String("group", group))
	}
}

// Backup is genleader.Host.Backup.
func (s *Set) Backup(ctx context.Context, name string, fromLeader bool) (genleader.Image, uint64, error) {
	return s.host.Backup(ctx, name, fromLeader)
}
