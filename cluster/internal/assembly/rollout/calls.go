package rollout

import (
	"cmp"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// Calls are the recent outcomes of a group's calls and messages on one member.
type Calls struct {
	Total, Failed int
	FailedKeys    int
	FailingFor    time.Duration // for how long the member has had the alarm calls-failing for the group
	Why           string        // the text of that alarm; empty without it

	Counts   outcome.Counts // the outcomes by kind; zero if Why is a changed type, which no former release excuses
	Waiting  int            // calls that have no outcome yet
	Crashes  int            // see outcome.Report
	CrashWhy string
	Onset    Onset // only for a leader behaviour

	StoreFailingFor time.Duration // the time for which requests to the group's store have failed on the member
	StoreWhy        string        // the text of the alarm store-failing; empty without it
}

const (
	leastCrashes = 3 // so many crashes refute a canary

	quietFor  = 15 * time.Second // a canary has to run for so long
	doubtFor  = time.Minute      // and so long if its calls leave a doubt
	searchFor = 45 * time.Second // until then, a process whose canaries say nothing takes further ones
	// hearWithin is how long the alarms of other members take to arrive. They show whether a failure is that of one revision.
	hearWithin = 4 * time.Second
	// judgedWithin is the time after which a process has given back a canary that fails.
	judgedWithin = doubtFor + 3*hearWithin
)

// With adds what one tally of the group has found.
func (c Calls) With(r outcome.Report, now time.Time) Calls {
	v := r.Callers
	c.Counts = c.Counts.Plus(v.Counts)
	c.Total, c.Failed = c.Counts.Total(), c.Counts.Failed()
	c.FailedKeys += v.Keys
	c.Waiting += r.Waiting
	c.Crashes += r.Crashes
	c.CrashWhy = cmp.Or(r.CrashWhy, c.CrashWhy)
	if v.Code == outcome.Failing && now.Sub(v.Since) >= c.FailingFor {
		c.Why, c.FailingFor = v.String(), now.Sub(v.Since)
	}
	return c
}

// Sign returns what other members are told about the calls of a process with a revision.
func (c Calls) Sign(group string, h History) outcome.Sign {
	s := outcome.Sign{Group: group, Crashes: c.Crashes, Blameless: h.excuse(c).Why == "" || c.Counts.AwaitProvider()}
	if c.Why != "" {
		s.Failing = c.Counts
	}
	return s
}

// canaries are the units of one group that a process on trial has taken.
type canaries struct {
	longest, shortest time.Duration // for how long the units have run
	couldGrow         bool          // another unit could move to the process
}

// sayNothing reports whether no call has succeeded, and one bad key would explain that. The group's callers may use other units.
func (c Calls) sayNothing() bool { return c.Total == c.Failed && c.FailedKeys <= 1 && c.Why == "" }

// needMore reports whether the process should take another canary.
func (c Calls) needMore(own canaries) bool {
	isSearching := own.longest >= quietFor && own.longest < searchFor
	return isSearching && own.couldGrow && c.sayNothing()
}

// prove reports whether the calls show that the canaries work.
func (c Calls) prove(own canaries) bool {
	switch {
	case c.Why != "" || c.needMore(own):
		return false
	case c.Total == c.Failed && (c.FailedKeys > 1 || own.shortest < quietFor):
		return false
	case c.Failed > 0 && 10*c.Failed >= c.Total, c.Crashes > 0, c.Total == 0 && c.Waiting > 0:
		return own.longest >= doubtFor
	default:
		return own.longest >= quietFor
	}
}

// refute reports whether an alarm has stood for so long that other members would have reported a shared outage. If most calls only read,
// calls-failing misses that every write fails. Other members then also notice an outage late, so store-failing has to stand for doubtFor.
func (c Calls) refute() bool {
	callsFail := c.Why != "" && c.FailingFor >= hearWithin
	storeFails := c.StoreWhy != "" && c.StoreFailingFor >= doubtFor
	return callsFail || storeFails || c.Crashes >= leastCrashes
}

// refutation says why the calls refute a revision.
func (c Calls) refutation() string {
	return cmp.Or(c.Why, c.StoreWhy, "it keeps crashing: "+c.CrashWhy)
}

// areFailing reports whether calls fail while an alarm stands.
func (c Calls) areFailing() bool { return c.Why != "" || (c.StoreWhy != "" && c.Failed > 0) }
