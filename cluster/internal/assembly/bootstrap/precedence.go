package bootstrap

import "time"

const (
	// fewProcesses is how many processes can all ask each other in every round.
	fewProcesses = 7
	// Youth is the time after its start in which a process expects a bootstrap. Other processes wait for it only during that time.
	Youth = 12 * time.Second
)

// A Precedence compares a process that may found with one that asks it. A founder has to ask all others in each round, so of many processes
// that start together only the oldest tries, and the others wait for that one. This only ever delays a bootstrap.
type Precedence struct {
	Listed          int           // the processes that discovery lists
	Age             time.Duration // the time since the start of the process that may found
	Yields          bool          // see Founder.Yields
	IsOlder         bool          // the process that may found has started before the asking one
	OtherIneligible bool          // the asking process may not found
	OtherHasState   bool          // the asking process looks for its own cluster
}

// GoesFirst reports whether the asking process should wait.
func (p Precedence) GoesFirst() bool {
	isTrying := !p.Yields && p.Age < Youth
	otherMayWait := !p.OtherHasState && (p.IsOlder || p.OtherIneligible)
	return p.Listed > fewProcesses && isTrying && otherMayWait
}

// Yields reports whether nobody should wait for the process after its latest round: that had an obstacle, there has been a sign of a cluster, or
// the process has not got the claim.
func (f Founder) Yields() bool { return f.quietSince.IsZero() || f.warned || f.refusal != "" }
