package genleader

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Member is one process of a group. Incarnation is new at each start of the process and rises with time.
type Member struct {
	Name        string
	Incarnation uint64
}

func (m Member) String() string { return m.Name + "@" + strconv.FormatUint(m.Incarnation, 10) }

// A State is what the leader knows of a member's process.
type State int

func (s State) String() string { return [...]string{"unknown", "up", "suspect", "dead", "left"}[s] }

// A MemberStatus is the leader's view of one member. From SafeAt on nothing of that incarnation holds a lease any more,
// whoever granted it; it is zero for a member that is up, and while the leader knows no timing (Config.AwaitTiming).
type MemberStatus struct {
	Member
	State  State
	SafeAt time.Time
	Ended  bool // nothing of it runs any more: see Hub.ProvenEnd
}

// A View is what this member knows of its group. Members and ForeignSafeAt are the leader's: ForeignSafeAt is the
// SafeAt of every incarnation that has no status there. Voters is the electorate as last applied here, and
// Learners are the other members: they have the log and leases too. Both are in order of their names. Of a group that has
// ended here it says only that, with why as its Problem if it failed.
type View struct {
	Phase         Phase
	Term          uint64
	Leader        Member
	Voters        []Member
	Learners      []Member
	Changing      bool // the voters are being changed, and a majority of those from before must still agree, too
	Members       []MemberStatus
	ForeignSafeAt time.Time
	Problem       string
	LogLoss       LogLoss // of the log; only without a leader
	// Thin are the members outside Raft, in order of their names: see Config.Thin. Only the leader shows them.
	Thin []Member
	// Stalled names the members whose storage has finished no write for two leases, sorted. They count for no majority.
	Stalled []string
	// Bootstrapped is when this group began: when the latest of its first voters was started, by the clock of that one. Terms,
	// indexes and whatever counts from them are above its milliseconds since 1970. Zero: not known here.
	Bootstrapped time.Time
}

func (v View) equal(o View) bool {
	return v.Phase == o.Phase && v.Term == o.Term && v.Leader == o.Leader && v.Problem == o.Problem && v.Changing == o.Changing && v.Bootstrapped.Equal(o.Bootstrapped) &&
		v.ForeignSafeAt.Equal(o.ForeignSafeAt) && v.LogLoss.equal(o.LogLoss) && slices.Equal(v.Voters, o.Voters) && slices.Equal(v.Learners, o.Learners) &&
		slices.Equal(v.Stalled, o.Stalled) && slices.Equal(v.Thin, o.Thin) &&
		slices.EqualFunc(v.Members, o.Members, func(a, b MemberStatus) bool {
			return a.Member == b.Member && a.State == b.State && a.SafeAt.Equal(b.SafeAt) && a.Ended == b.Ended
		})
}

func (v View) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%v term=%d leader=%v", v.Phase, v.Term, v.Leader)
	for _, s := range v.Members {
		fmt.Fprintf(&b, " %v=%v", s.Member, s.State)
	}
	if v.Problem != "" {
		b.WriteString(" problem=" + v.Problem)
	}
	return b.String()
}

// A LogLoss says that no leader can come, because so many voters were restarted without the log that those who may still have it
// are no majority. It is the same on every member that is linked to a survivor. All names are sorted but those of the
// survivors. The zero value says that there is no such loss, or that none is known.
type LogLoss struct {
	Voters    int        // that there are
	Survivors []Survivor // who still has the log, whole or not; the one whose log is furthest comes first
	Stateless []string   // voters that were restarted and have lost the log
	Missing   []string   // voters that the survivor has no link to: they may have more of the log
}

// A Survivor is a member that has the log.
type Survivor struct {
	Name    string
	Durable bool // it keeps the log through a restart
}

const (
	StateUnknown State = iota // who was asked does not lead
	Up                        // answers, and holds a lease
	Suspect                   // silent, stalled, or not yet holding a lease
	Dead                      // its process is known to be gone
	Left                      // it stopped everything and said goodbye
)

// Any says whether there is a loss.
func (l LogLoss) Any() bool { return l.Voters > 0 }

// String says what is lost, in one line.
func (l LogLoss) String() string {
	if !l.Any() {
		return ""
	}
	var have []string
	for _, s := range l.Survivors {
		have = append(have, s.Name)
	}
	text := fmt.Sprintf("no leader can come: %d of %d voters were restarted and have lost the log (%s); it is left on %s",
		len(l.Stateless), l.Voters, strings.Join(l.Stateless, ", "), strings.Join(have, ", "))
	if len(l.Missing) > 0 {
		text += "; no link to " + strings.Join(l.Missing, ", ")
	}
	return text
}

func (l LogLoss) equal(o LogLoss) bool {
	return l.Voters == o.Voters && slices.Equal(l.Survivors, o.Survivors) && slices.Equal(l.Stateless, o.Stateless) && slices.Equal(l.Missing, o.Missing)
}

// An Inspection is what this member knows of its group at one instant, for operators and tests. Everything in it is this
// member's own knowledge: on one that is cut off it is old.
type Inspection struct {
	Self Member
	View // role, term, leader, voters, and on a leader the status of each member

	Commit       uint64 // latest entry that a majority is known to have
	Applied      uint64 // latest entry that this member has applied
	LastIndex    uint64 // latest entry of this member's log; what is later than Commit may still be replaced
	LogEntries   int    // held in memory
	LogBytes     int    // of these, counting 128 for each beside its own
	Snapshot     uint64 // index before the first of these: a member that is behind it needs a snapshot
	Hibernating  bool   // nothing is sent or waited for; then LeaderHeard and LastContact are from before
	PendingCalls int    // of this member's own callers
	Dropped      uint64 // frames and casts for which there was no room or no leader, since the start
	Leases       bool   // this member holds a lease
	LeaseUntil   time.Time
	LeaderHeard  time.Time // when a leader was heard last; zero on a leader
	Peers        []Peer    // everybody else of the electorate, by raft id, and then the thin members
	Delays       Delays
	// Strained is when most members last answered this leader much later than their links allow. Work that can wait should wait then. It is
	// zero on other members, in a group without leases, and in one of up to eight replicas.
	Strained time.Time
}

// A Peer is one other member as seen from here. Match to SafeAt are a leader's knowledge and zero elsewhere.
type Peer struct {
	Member
	Linked      bool      // there is a link to it
	HasLeft     bool      // the member's process has said goodbye
	LastContact time.Time // when it was heard last; on others than the leader only the leader has one

	Match    uint64 // it is known to have the log up to here
	Next     uint64 // what it is sent next
	Inflight int    // messages with entries that it has not answered
	Progress Progress
	Leased   bool // it held a lease when it was heard last
	State    State
	SafeAt   time.Time // see MemberStatus
}

// Progress is how a leader sends its log to a member.
type Progress int

const (
	Unknown      Progress = iota // this member does not lead
	Probing                      // finds out where the member's log ends
	Replicating                  // sends entries as they come
	Snapshotting                 // waits for it to take a snapshot
)

func (p Progress) String() string {
	return [...]string{"unknown", "probe", "replicate", "snapshot"}[p]
}

// String is one line for a log.
func (i Inspection) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%v %v commit=%d applied=%d last=%d held=%d (%d bytes) snapshot=%d calls=%d", i.Self, i.View, i.Commit,
		i.Applied, i.LastIndex, i.LogEntries, i.LogBytes, i.Snapshot, i.PendingCalls)
	for _, p := range i.Peers {
		fmt.Fprintf(&b, " [%v linked=%v match=%d next=%d %v]", p.Member, p.Linked, p.Match, p.Next, p.Progress)
	}
	return b.String()
}
