package fitness

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/member"
)

// Facts are what the alarms of one member are made from.
type Facts struct {
	Self           string
	Specification  *store.Specification
	Records        *store.View
	View           genleader.View // of the cluster's own group
	ProblemSince   time.Time      // when View.Problem began
	Discovery      member.View
	DiscoverySince time.Time // when Discovery.Err began
	Entities       []entityhost.GroupStats
	Groups         map[string]Group // the program's Raft groups, by name

	Rivals  []admin.Alarm // about members of a second cluster
	Older   []admin.Alarm // about members of a release before 0.8
	Cuts    []admin.Alarm // about running members that cannot be reached
	Quorums []admin.Alarm // from Quorums.Alarms, on the leader
	Loops   []admin.Alarm // the results of Restarts.Loops and HangAlarms
	Host    []admin.Alarm // raised by what hosts the member
	Trial   []admin.Alarm // about the member's revision
	Move    []admin.Alarm // from MoveAlarms, on the leader
	File    []admin.Alarm // about a file that is not applied
}

// Findings returns the alarms that arise on the member.
func (f Facts) Findings() []admin.Alarm {
	found := slices.Concat(
		f.Rivals, f.Older, f.Cuts, f.Loops, DiscoveryAlarms(f.Discovery, f.DiscoverySince), f.Host, thinVoterAlarms(f.Specification, f.View.Voters, f.Self), f.Trial,
		entityAlarms(f.Entities), groupAlarms(f.Groups), f.Quorums, unreadableAlarms(f.Self, f.Records), f.Move, f.File,
	)
	if f.View.Problem != "" && !f.View.LogLoss.Any() { // every member has the alarm of a loss
		found = append(found, ProblemAlarm(f.View, f.ProblemSince))
	}
	return found
}

// Shared returns the findings that other members show. That a member is without a leader is left out: every election causes it for a moment.
func (f Facts) Shared() []admin.Alarm {
	if f.View.Leader.Name == "" {
		f.View.Problem = ""
	}
	return f.Findings()
}

// A Cluster is what a status shows besides the findings of its member.
type Cluster struct {
	Admission   []admin.Alarm // that the process waits to be admitted
	Alarms      []admin.Alarm // of the cluster's own group, and of the leader
	Wishes      func() []store.Wish
	Used, Limit uint64 // bytes of the dictionary
	Contents    string // what fills the dictionary
}

// Status returns the alarms of the member's status, in their order, without those that other members report.
func (f Facts) Status(c Cluster) []admin.Alarm {
	return slices.Concat(
		f.Rivals, f.Older, c.Admission, f.versionAlarms(c.Wishes), c.Alarms, f.Cuts, DiscoveryAlarms(f.Discovery, f.DiscoverySince), f.Host, entityAlarms(f.Entities),
		thinVoterAlarms(f.Specification, f.View.Voters, f.Self), f.Trial, f.File, groupAlarms(f.Groups), f.Quorums, DictionaryAlarms(c.Used, c.Limit, c.Contents), f.Loops,
	)
}
