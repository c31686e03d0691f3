package admin

import "time"

// A Status is what one member knows at one instant. Members, groups and instances are in a stable order: members and
// instances by name, groups as the spec lists them. On a member that does not lead, instances of other members may be
// missing or late. If the member knows no leader, everything except its own instances is old: states and phases are then
// unknown, and Last has the latest ones.
type Status struct {
	Cluster     string `json:"cluster"`
	Spec        string `json:"spec,omitempty"` // digest of the specification of the member that answers
	Member      string `json:"member"`         // the member that answers
	Incarnation uint64 `json:"incarnation"`    // of the member that answers; every process start has its own

	Leader string `json:"leader"` // empty while nobody leads
	Term   uint64 `json:"term"`   // of the election; it never decreases
	Role   string `json:"role"`   // of the member that answers, in the election: leader, follower, candidate
	Lease  int64  `json:"lease_ms"`
	// AsOf says how fresh Members, Groups and the instances of others are: they contain everything that was written
	// before it. It does not change while there is no leader, and is absent until the member that answers has known one.
	AsOf time.Time `json:"as_of,omitzero"`
	// Changing says that the voters are being changed: until that is done, a majority of the former voters is needed,
	// too.
	Changing bool `json:"changing,omitempty"`

	Commit  uint64 `json:"commit"`  // latest entry of the log that a majority is known to have
	Applied uint64 `json:"applied"` // latest entry that the member that answers has applied

	Discovery Discovery  `json:"discovery"`
	Members   []Member   `json:"members"`
	Groups    []Group    `json:"groups"`
	Instances []Instance `json:"instances"`
	Alarms    []string   `json:"alarms"` // one line each; empty if there are none
}

// A Discovery says where the member's list of addresses comes from and whether it is up to date.
type Discovery struct {
	Kind   string `json:"kind"`   // static, memory, "consul ADDR"
	Source string `json:"source"` // connected or unreachable; unreachable keeps the last list
	Err    string `json:"err,omitempty"`
}

// A Member is one line of the membership.
type Member struct {
	Name        string `json:"name"`
	Addr        string `json:"addr"`
	Incarnation uint64 `json:"incarnation"`    // zero until first seen
	State       string `json:"state"`          // up, suspect, dead, left, unknown
	Last        string `json:"last,omitempty"` // the last State that a leader told, while it is unknown
	Voter       bool   `json:"voter"`
	Learner     bool   `json:"learner,omitempty"` // has the log and a lease, and no vote
	Witness     bool   `json:"witness"`           // votes and runs nothing
	// Unlisted says that this member votes or has the log, although the specification of the member that answers does not
	// name it.
	Unlisted bool   `json:"unlisted,omitempty"`
	Spec     string `json:"spec,omitempty"` // digest of its own specification, as it said

	// What only the leader knows of others: Log is how far the member has the log, Sending is probe, replicate or snapshot,
	// Heard is how many milliseconds ago it was heard. Elsewhere they are absent.
	Log     uint64 `json:"log,omitempty"`
	Sending string `json:"sending,omitempty"`
	Heard   int64  `json:"heard_ms,omitempty"`

	Program string `json:"program,omitempty"` // its version, as it said
	// Since is when it came to be in its State or, if that was before the member that answers has seen it, when the process started that is up.
	Since  time.Time `json:"since,omitzero"`
	Linked bool      `json:"linked,omitempty"` // there is a link to it from the member that answers

	Type   string `json:"type,omitempty"`
	Labels string `json:"labels,omitempty"` // NAME=VALUE, sorted, with commas between them
}

// A Group is where one group of the spec is meant to run.
type Group struct {
	Name        string    `json:"name"`
	Active      string    `json:"active"`                // member; empty while nobody is meant to act, as the last leader wanted it
	Lost        string    `json:"lost,omitempty"`        // member that was active and is gone, until another is
	ActiveSince time.Time `json:"active_since,omitzero"` // when it came to run as active, by its own clock
	Epoch       uint64    `json:"epoch"`                 // highest ever given; it only rises
	Start       string    `json:"start"`                 // why the active started: normal, failover(a1), takeover(a1), restart
	Standby     []string  `json:"standby"`
	Phase       string    `json:"phase"` // of that instance on the active which has come least far
}

// An Instance is one copy of an application on one member, as that member reported it.
type Instance struct {
	Name   string `json:"name"` // group/app
	Member string `json:"member"`
	Role   string `json:"role"`           // active, standby
	Phase  string `json:"phase"`          // idle, starting, running, quiescing, quiesced, stopping, failed, completed, unknown
	Last   string `json:"last,omitempty"` // the last Phase that its member told, while it is unknown
	Epoch  uint64 `json:"epoch"`
	Start  string `json:"start"`
	Err    string `json:"err,omitempty"`
	Lag    int64  `json:"lag_ms,omitempty"` // of a standby: how much of the active's latest work it lacks, about

	Found     string `json:"found,omitempty"`     // by its probe: stopped, standby, active, unknown; empty without a probe
	Position  string `json:"position,omitempty"`  // in decimal, up to 10 s old; empty if the probe tells none
	Objection string `json:"objection,omitempty"` // why it is unknown, or must not be promoted
	Replayed  string `json:"replayed,omitempty"`  // of a standby that has yet to apply some of its log: up to where it has
	Sync      string `json:"sync,omitempty"`      // of a synchronous active: the members with all its writes, joined by commas, or "-"
	Note      string `json:"note,omitempty"`      // what else its probe says, such as a pending restart
}

// Group finds a group by its name.
func (s Status) Group(name string) (Group, bool) {
	for _, g := range s.Groups {
		if g.Name == name {
			return g, true
		}
	}
	return Group{}, false
}

// Instance finds the copy of an instance that a member reported.
func (s Status) Instance(name, member string) (Instance, bool) {
	for _, i := range s.Instances {
		if i.Name == name && i.Member == member {
			return i, true
		}
	}
	return Instance{}, false
}
