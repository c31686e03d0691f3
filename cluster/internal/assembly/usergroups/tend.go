package usergroups

import (
	"cmp"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/links/reach"
)

// tend founds a group if this member may, and does a leader's duties to the cluster while this member leads it. It ends with the group.
func (s *Set) tend(name string, p part, changed <-chan struct{}) {
	group := p.group
	if p.followsCandidates && group.Config().Open {
		s.found(name, group, changed)
	}
	var unlinked reach.Unlinked
	var silent silence
	for isListed := false; ; {
		isListed = isListed || s.relist(name) == nil
		hasWork := !isListed || group.Stuck() != nil
		if view := group.View(); view.Phase == genleader.Leading && group.Stuck() == nil {
			isRecorded := s.recordVoters(name, p, view) == nil
			silent = s.reportGone(group, silent)
			s.leaveIfDiverged(name, group)
			hasWork = hasWork || !isRecorded || group.Config().Host != nil
		} else {
			silent = nil
		}
		unlinked = s.yieldIfCut(name, group, unlinked)
		var again <-chan time.Time
		if hasWork {
			again = time.After(s.election())
		}
		select {
		case <-again:
		case <-changed:
		case <-group.Done():
			return
		}
	}
}

// silence has since when members have been silent, as far as a group's leader has seen.
type silence map[string]time.Time

// reportGone tells a group which of the processes that it knows are gone. It takes and returns what the former look has found.
func (s *Set) reportGone(group *genleader.Group, was silence) silence {
	known, cached := s.host.Processes(group), s.processFacts(group)
	silent, silentFor := silence{}, map[string]time.Duration{}
	for _, who := range known {
		if cached.IsSilent(who.Name) {
			silent[who.Name] = cmp.Or(was[who.Name], time.Now())
			silentFor[who.Name] = time.Since(silent[who.Name])
		}
	}
	facts := func() fitness.Processes {
		p := s.processFacts(group)
		p.SilentFor = silentFor
		return p
	}
	for _, e := range confirmedEnds(known, facts, func() error { return s.catchUp(s.life) }) {
		s.host.ReportGone(group, e.who, e.reason)
	}
	return silent
}

type processEnd struct {
	who    genleader.Member
	reason error
}

// confirmedEnds judges processes by records that are newer than their list, since older ones would lack a process that was just admitted.
func confirmedEnds(known []genleader.Member, facts func() fitness.Processes, catchUp func() error) (ends []processEnd) {
	if len(known) == 0 {
		return nil
	}
	cached := facts()
	if !slices.ContainsFunc(known, func(who genleader.Member) bool { return cached.End(who) != nil }) || catchUp() != nil {
		return nil
	}
	fresh := facts()
	for _, who := range known {
		if reason := fresh.End(who); reason != nil {
			ends = append(ends, processEnd{who, reason})
		}
	}
	return ends
}

func (s *Set) processFacts(group *genleader.Group) fitness.Processes {
	return fitness.Processes{
		Specification: s.cfg.Specification(), Published: s.cfg.Records.Membership().Members, Cluster: s.cfg.Cluster.View(), Group: group.View(),
		IsLinked: func(name string) bool {
			_, linked := s.cfg.Locate(name)
			return linked || name == s.self
		},
	}
}

// leaveIfDiverged hands leadership to a voter that can serve thin members and send snapshots.
func (s *Set) leaveIfDiverged(name string, group *genleader.Group) {
	if group.Diverged() != nil && !s.host.TakesOrder(group) {
		s.handOver(name, group, namesOf(group.View().Voters))
	}
}

// handOver makes the first of some members lead that votes and has a sound replica. It reports whether one does.
func (s *Set) handOver(name string, group *genleader.Group, voters []string) bool {
	answers := s.askMembers(s.life, voters)
	for _, voter := range voters {
		if r := answers[voter].Replicas[name]; r.Votes && !r.Diverged && !s.host.TakesOrder(group) && group.TransferLeadership(s.life, voter) == nil {
			return true
		}
	}
	return false
}
