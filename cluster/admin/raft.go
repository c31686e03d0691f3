package admin

import "time"

// A RaftGroup is one member's view of a Raft group: the cluster's own, or one that a program has opened. It is unrelated to the
// groups of the specification.
type RaftGroup struct {
	Name   string `json:"name"`
	Member string `json:"member"` // the member that answers
	Role   string `json:"role"`   // of the member that answers: leader, follower, leaderless, gathering, departed, failed
	Leader string `json:"leader"` // empty while the member that answers knows none
	Term   uint64 `json:"term"`   // of the election; it never decreases
	Busy   bool   `json:"busy"`   // it did not describe itself in time: the figures from Commit to LeaderHeard are missing

	Commit      uint64 `json:"commit"`      // latest entry of the log that a majority is known to have
	Applied     uint64 `json:"applied"`     // latest entry that the member that answers has applied
	Last        uint64 `json:"last"`        // latest entry of its log; what is later than Commit may still be replaced
	LogEntries  int    `json:"log_entries"` // that it holds in memory
	LogBytes    int    `json:"log_bytes"`   // of these
	Snapshot    uint64 `json:"snapshot"`    // members whose log ends before this entry are sent a snapshot
	Hibernating bool   `json:"hibernating"` // the group is idle, and sends no heartbeats
	Calls       int    `json:"calls"`       // of callers on the member that answers, under way
	Dropped     uint64 `json:"dropped"`     // frames and casts for which it had no room, since the start
	Kept        bool   `json:"kept"`        // the answering member keeps the log on disk
	Leases      bool   `json:"leases"`      // the group grants leases
	Lease       int64  `json:"lease_ms"`    // time left of the answering member's lease

	// Version is that of the behaviour in effect, and LatestVersion the highest that the answering member has. Both are zero without versions.
	Version       int `json:"version,omitempty"`
	LatestVersion int `json:"latest_version,omitempty"`

	// These fields are set for a group of package replicated whose function takes its entry.
	Time       time.Time   `json:"time,omitzero"`     // the group's time, if the answering member knows it
	Waiters    int         `json:"waiters,omitempty"` // calls that wait for an answer, or have not confirmed it
	Timers     int         `json:"timers,omitempty"`
	NextTimers []RaftTimer `json:"next_timers,omitempty"` // the earliest ten

	// LeaderHeard is how many milliseconds ago a leader was heard; absent on the leader, and if there was none.
	LeaderHeard *int64 `json:"leader_heard_ms,omitempty"`

	Members  []RaftMember `json:"members"`  // by name, the one that answers among them
	Problems []string     `json:"problems"` // one line each; empty if there are none
}

// A RaftTimer is a pending timer of a RaftGroup.
type RaftTimer struct {
	Name string    `json:"name"`
	At   time.Time `json:"at"` // when the timer is due, in the group's time
}

// A RaftMember is one member of a RaftGroup, as the one that answers sees it.
type RaftMember struct {
	Name        string `json:"name"`
	Incarnation uint64 `json:"incarnation"`
	Voter       bool   `json:"voter"`
	Learner     bool   `json:"learner"` // has the log, and no vote
	Witness     bool   `json:"witness"` // votes, and leads only while nobody else can
	Linked      bool   `json:"linked"`  // there is a link to it; false of the one that answers

	// Heard is how many milliseconds ago the member was heard; only a leader hears others than its leader.
	Heard *int64 `json:"heard_ms,omitempty"`
	// Log is how far it has the log. The leader knows that of everybody, others only of themselves.
	Log uint64 `json:"log,omitempty"`

	// What only the leader knows of others: elsewhere it is absent.
	State    string `json:"state,omitempty"`    // up, suspect, dead, left
	Sending  string `json:"sending,omitempty"`  // probe, replicate or snapshot
	Next     uint64 `json:"next,omitempty"`     // the entry that it is sent next
	Inflight int    `json:"inflight,omitempty"` // messages with entries that it has not answered
	Leased   bool   `json:"leased,omitempty"`   // it held a lease when it was heard last
}

// A Transfer is a change of leadership that was confirmed. If From leads already it is Leader too.
type Transfer struct {
	Group  string `json:"group"`
	From   string `json:"from"`   // who led before as far as the member that answers knew; empty for nobody
	Leader string `json:"leader"` // who leads now
	Term   uint64 `json:"term"`
}
