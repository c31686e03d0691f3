package usergroups

import (
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/reach"
	"github.com/gendac/gendac/cluster/model"
)

// yieldIfCut hands a group whose leader some thin members cannot reach to the cluster's leader, which reaches every member that is up.
// If that fails, there is an alarm. It takes and returns what the former look has found.
func (s *Set) yieldIfCut(name string, group *genleader.Group, was reach.Unlinked) reach.Unlinked {
	cluster, now := s.cfg.Cluster.View(), time.Now()
	var unlinked reach.Unlinked
	if group.Config().Host != nil && group.View().Phase == genleader.Leading && cluster.Phase == genleader.Following {
		unlinked = was.After(s.unlinkedThin(), now)
	}
	lossNoticedAfter := s.cfg.Specification().Spec.Timing.StartAfter.Std()
	alarms := unlinked.Alarms(s.self, name, now.Add(-lossNoticedAfter-reach.Patience))
	if len(alarms) > 0 && s.handOver(name, group, []string{cluster.Leader.Name}) {
		alarms, unlinked = nil, nil
	}
	s.setCutAlarms(name, alarms)
	return unlinked
}

// unlinkedThin returns the thin members that are up, and have no link to this one.
func (s *Set) unlinkedThin() (names []string) {
	spec := s.cfg.Specification().Spec
	for _, m := range s.cfg.Records.Membership().Members {
		if m.State != model.Up || !spec.MemberTypes[spec.Members[m.Member.Name].Type].Thin || m.Member.Name == s.self {
			continue
		}
		if _, isLinked := s.cfg.Locate(m.Member.Name); !isLinked {
			names = append(names, m.Member.Name)
		}
	}
	return names
}

func (s *Set) setCutAlarms(name string, alarms []admin.Alarm) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.parts[name]
	p.cutAlarms = alarms
	s.parts[name] = p
}

// CutAlarms are about the groups that this member leads although thin members cannot reach it.
func (s *Set) CutAlarms() (alarms []admin.Alarm) {
	parts := s.allParts()
	for _, name := range slices.Sorted(maps.Keys(parts)) {
		if p := parts[name]; len(p.cutAlarms) > 0 && runs(p.group) && !s.IsRetired(name) {
			alarms = append(alarms, p.cutAlarms...)
		}
	}
	return alarms
}
