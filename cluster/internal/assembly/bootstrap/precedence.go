package bootstrap

import "time"

const (
	// fewProcesses is how many processes can all ask each other in every round.
	fewProcesses = 7
	// precedesFor is for how many times Listen a process goes first. It may be unable to found, for a reason that the others do not have.
	precedesFor = 3
)

// A Precedence compares a process that may found with one that asks it. A founder has to ask all others in each round, so of many processes
// that start together only the oldest tries, and the others wait for that one. This only ever delays a bootstrap.
type Precedence struct {
	Listed          int           // the processes that discovery lists
	Age             time.Duration // of the process that may found
	Yields          bool          // it waits for another founder itself, or IsPreceded
	IsOlder         bool          // it has started before the asking process
	OtherIneligible bool          // the asking process may not found
	OtherHasState   bool          // the asking process looks for its own cluster
}

// GoesFirst reports whether the asking process should wait.
func (p Precedence) GoesFirst() bool {
	isTrying := !p.Yields && p.Age < precedesFor*Listen(Unproven)
	otherMayWait := !p.OtherHasState && (p.IsOlder || p.OtherIneligible)
	return p.Listed > fewProcesses && isTrying && otherMayWait
}

// IsPreceded reports whether the process has seen a sign of a cluster, or has not got the claim.
func (f Founder) IsPreceded() bool { return f.warned || f.refusal != "" }
