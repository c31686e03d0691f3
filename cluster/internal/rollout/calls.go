package rollout

import "time"

// Calls are the recent outcomes of a group's calls and messages on one member.
type Calls struct {
	Total, Failed int
	FailingFor    time.Duration // for how long the member has had the alarm calls-failing for the group
	Why           string        // the text of that alarm; empty without it
}

const (
	enoughCalls = 100              // so many outcomes prove a canary
	quietFor    = 15 * time.Second // a canary with fewer has to run for so long
	doubtFor    = time.Minute      // and so long if a tenth of them fail, without an alarm
	// hearWithin is how long the alarms of other members take to arrive. They show whether a failure is that of one revision.
	hearWithin = 4 * time.Second
	// judgedWithin is the time after which a process has given back a canary that fails.
	judgedWithin = doubtFor + 3*hearWithin
)

// prove reports whether the calls show that a canary works, which has run for some time.
func (c Calls) prove(ranFor time.Duration) bool {
	switch {
	case c.Why != "":
		return false
	case c.Failed > 0 && 10*c.Failed >= c.Total:
		return ranFor >= doubtFor
	default:
		return c.Total >= enoughCalls || ranFor >= quietFor
	}
}

// A Complaint is an alarm of another member that the calls of a group fail there.
type Complaint struct{ Member, Group string }
