package turn

// An Actor is what the shell knows of an actor between two of its messages.
type Actor struct {
	Writes      bool // its record differs from the stored one
	Sends       bool // it has sent or cancelled durable messages that are not stored
	Deletes     bool // it has asked for the deletion of its key
	OwesReplies bool // it has answered calls to its PID, and the answers are held back
	SawOther    bool // since the last Settle it has handled a continuation, or a message that is no job
	Plain       bool // it answers only with Respond of Proto.Actor
	Ended       bool
	Failed      bool // it has ended with an error
}

func (a Actor) hasChanges() bool { return a.Writes || a.Sends || a.Deletes }

// A Verdict is what to do with the changes of a turn.
type Verdict uint8

// The verdicts. Void jobs are closed after each of them.
const (
	Commit Verdict = iota
	Defer          // until a job is finished
	Drop           // the changes, the actor and all its jobs
)

// Settle sets the standing of the open jobs, and decides about the actor's changes. The changes of a durable message are stored with its
// erasure or not at all. Those of a call are stored with its answer or not at all, as long as nothing else depends on them.
func Settle[J Open](a Actor, open []J) Verdict {
	var calls, messages tally
	concluded := a.OwesReplies
	for _, o := range open {
		j := o.Core()
		if !j.IsUnderWay() {
			continue
		}
		switch j.Way {
		case Call:
			j.assessCall(a)
			calls.add(j)
		case Durable, Wake:
			j.assessMessage(a)
			messages.add(j)
		case Cast:
			j.Standing = Concluded
		}
		j.Ran = false
		concluded = concluded || j.Standing == Concluded
	}
	mustStore := a.Ended || a.Sends || a.Deletes // an answer may depend on a durable message
	switch {
	case messages.taintedVoid, messages.taintedPending && calls.taintedVoid:
		return Drop
	case messages.taintedPending:
		return Defer
	case concluded:
		return Commit
	case calls.taintedVoid:
		return Drop
	case calls.taintedPending && !mustStore:
		return Defer
	}
	return Commit
}

// A tally says whether jobs that are not concluded may have caused changes.
type tally struct{ taintedVoid, taintedPending bool }

func (t *tally) add(j *Job) {
	t.taintedVoid = t.taintedVoid || (j.tainted && j.Standing == Void)
	t.taintedPending = t.taintedPending || (j.tainted && j.Standing == Pending)
}

// assessCall can rule a call out as the cause of a change only if other jobs alone have run: a timer may be working for any open call.
func (j *Job) assessCall(a Actor) {
	isAnswered := j.Answer != NoAnswer
	mayBeCause := j.Ran || isAnswered || j.wasPostponed || a.SawOther
	j.wasPostponed = j.Postponed
	if a.hasChanges() && mayBeCause && !j.Postponed {
		j.tainted = true
	}
	cannotAnswer := (a.Ended && !j.Postponed) || (a.Plain && !j.MayAnswer)
	switch {
	case j.Answer == Counts:
		j.Standing = Concluded
	case isAnswered || cannotAnswer || j.Overdue:
		j.Standing = Void
	default:
		j.Standing = Pending
	}
}

// assessMessage counts a timeout that has ended its genstatem as handled, if it has changed the record.
func (j *Job) assessMessage(a Actor) {
	hasCrashed := a.Failed && (j.Way == Durable || !a.Writes)
	if hasCrashed || (j.Ran && a.hasChanges()) {
		j.tainted = true
	}
	switch {
	case hasCrashed || j.Answer == Voids:
		j.Standing = Void
	case j.Continuations == 0:
		j.Standing = Concluded
	case a.Ended || j.Overdue:
		j.Standing = Void
	default:
		j.Standing = Pending
	}
}

// Committed notes that the write of a Commit is stored.
func Committed[J Open](a Actor, open []J) {
	for _, o := range open {
		j := o.Core()
		if j.Way == Call && j.IsUnderWay() && j.Standing != Concluded && !j.Postponed {
			j.marked = j.marked || j.tainted
			j.exposed = j.exposed || a.hasChanges()
			j.tainted = false
		}
	}
}
