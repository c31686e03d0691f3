package turn

// A Way is where a job comes from.
type Way uint8

// The ways of jobs.
const (
	Call    Way = iota
	Cast        // its sender has been told that it is queued
	Durable     // a durable message, which the actor gets as a cast
	Wake        // the durable message that starts a genstatem for its timeouts; the actor does not see it
)

// An Answer is what the actor has said about a job.
type Answer uint8

// The kinds of answers.
const (
	NoAnswer Answer = iota
	Counts          // a reply that is stored with the changes
	Voids           // an error that must leave nothing stored
)

// A Standing is what has become of an open job.
type Standing uint8

// The kinds of Standing.
const (
	Pending   Standing = iota // it may yet be finished
	Concluded                 // it counts once the turn is stored
	Void                      // it has failed: nothing should be stored for it
)

// A Job is one attempt to have an actor handle a message, from when it leaves the queue until it is closed.
type Job struct {
	Way   Way
	HasID bool

	// The shell sets these facts.
	Waiting       bool // it lies in the mailbox
	Ran           bool // its callback or a continuation has run since the last Settle
	Continuations int  // calls of ReenterAfter whose function has yet to run
	Answer        Answer
	Overdue       bool
	Postponed     bool // a genstatem keeps the call for another state
	Interleaves   bool // other calls need not wait for its answer
	MayAnswer     bool // a plain actor has looked at its sender, and so may answer later
	Alone         bool // its turn waits in no batch
	Closed        bool

	// Settle and Committed set these.
	Standing     Standing
	wasPostponed bool
	tainted      bool // it may have caused a change that is not stored yet
	exposed      bool // a change that it may have caused is stored, without its answer
	marked       bool // the store says that the call has begun
}

// An Open is a job of the shell, which embeds a Job.
type Open interface{ Core() *Job }

// Core implements Open.
func (j *Job) Core() *Job { return j }

// IsExposed reports whether a part of the call may be stored, so that its failure is uncertain.
func (j *Job) IsExposed() bool { return j.exposed }

// IsMarked reports whether the store has a marker in the place of the call's reply.
func (j *Job) IsMarked() bool { return j.marked }

// IsUnderWay reports whether the actor has got the job, and the job is not closed.
func (j *Job) IsUnderWay() bool { return !j.Closed && !j.Waiting }

func (j *Job) holdsCalls() bool { return j.Way == Call && !j.Postponed && !j.Interleaves }

// holdsAll is true of a durable message that is half handled: the write of another job would store that half.
func (j *Job) holdsAll() bool { return j.Way == Durable && j.tainted }

// An Entry is what a write has for a job, beside the state and the sends.
type Entry uint8

// The kinds of entries.
const (
	Nothing Entry = iota
	Erasure       // of its durable message
	Reply         // under its id
	Marker        // under its id: the call has begun, and must not be handled again
)

// Entry returns the job's part of the write that follows the verdict Commit.
func (j *Job) Entry() Entry {
	switch {
	case !j.IsUnderWay():
		return Nothing
	case j.Way == Durable && j.Standing == Concluded:
		return Erasure
	case j.HasID && j.Standing == Concluded:
		return Reply
	case j.HasID && j.tainted && !j.marked:
		return Marker
	}
	return Nothing
}

// A Cause says why a job is void.
type Cause uint8

// The causes.
const (
	Refused    Cause = iota // the actor has answered with an error
	ActorEnded              // before it had finished the job
	Ignored                 // a plain actor has handled the call, and cannot answer any more
	TimedOut
)

// Voided returns why a void job has failed, and whether the actor must be stopped because it may go on with the job.
func (j *Job) Voided(a Actor) (why Cause, stop bool) {
	mayGoOn := j.Way == Durable && j.Continuations > 0
	switch {
	case j.Answer == Voids:
		return Refused, mayGoOn
	case a.Ended:
		return ActorEnded, false
	case j.Way == Call && a.Plain && !j.MayAnswer:
		return Ignored, false
	}
	return TimedOut, mayGoOn || j.HasID || j.holdsCalls()
}
