package genleader

// Phase is where this member stands in its group.
type Phase int

const (
	Gathering  Phase = iota // has no state yet: looks for its group, or waits for all voters to bootstrap it
	Leaderless              // in the group, no leader known
	Following               // follows a leader
	Electing                // has won the election, and is applying the entries of earlier terms
	Leading                 // leads, and has applied everything of earlier leaders
	Departed                // has left, or failed
)

var phaseNames = [...]string{"gathering", "leaderless", "following", "electing", "leading", "departed"}

func (p Phase) String() string { return phaseNames[p] }

// phasesAfter are the phases that may follow each. A member gathers until it has state, from the bootstrap or from a leader.
// It leads by way of electing: first everything of earlier leaders is applied.
var phasesAfter = map[Phase][]Phase{
	Gathering:  {Leaderless, Departed},
	Leaderless: {Following, Electing, Departed},
	Following:  {Leaderless, Electing, Departed},
	Electing:   {Leaderless, Following, Leading, Departed},
	Leading:    {Leaderless, Following, Departed},
	Departed:   {},
}
