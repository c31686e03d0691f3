package feature

import (
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/spec"
)

// Features that are neither a field nor a kind of wish. A name has no spaces, and never changes once it is released.
const (
	// Migration is a move of entities between stores. A unit without it would neither pause nor follow.
	Migration = "entity-migration"
	// LiveTiming is changing the timing of leases and elections with a new version of the specification.
	LiveTiming = "live-timing"
	// FenceMember is ${member} in a fence command. A leader without it would fence a machine of that very name.
	FenceMember = "fence-member"
	// SlowMonitor is a check whose timeout is longer than its interval.
	SlowMonitor = "slow-monitor"
	// LabelPrefix is a label of a named member with a prefix, such as topology.kubernetes.io/zone.
	LabelPrefix = "label-prefix"
	// AlarmReports is sending a member's own alarms to the others, and showing theirs.
	AlarmReports = "alarm-reports"
	// GroupSurvey is saying what the member has of the program's Raft groups.
	GroupSurvey = "group-survey"
)

// Thin is the field that makes a type thin. A leader without it grants such members no lease.
const Thin = "member_types.thin"

// named are those that this program announces.
var named = []string{Migration, LiveTiming, FenceMember, SlowMonitor, LabelPrefix, AlarmReports, GroupSurvey}

// addValues adds the features that show in the value of a field.
func (s set) addValues(of *spec.Spec) {
	for _, g := range of.Groups {
		if slices.ContainsFunc(g.Fence, func(arg string) bool { return strings.Contains(arg, spec.FenceMember) }) {
			s[FenceMember] = true
		}
	}
	for _, m := range of.Members {
		for label := range m.Labels {
			if !m.Admitted && strings.Contains(label, "/") {
				s[LabelPrefix] = true
			}
		}
	}
	for _, a := range of.Applications {
		if a.Check != nil && a.Check.Timeout > a.Check.Interval {
			s[SlowMonitor] = true
		}
	}
}
