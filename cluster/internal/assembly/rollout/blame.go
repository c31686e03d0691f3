package rollout

import (
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// A Complaint is the alarm calls-failing or store-failing of another member.
type Complaint struct {
	Member, Group string
	Blameless     bool // see outcome.Sign
}

// peerSigns are what the other members show about one group now.
type peerSigns struct {
	otherServes     bool   // a member of another revision runs a unit
	otherFails      bool   // a member of another revision complains
	provenTwinFails bool   // a proven member of this revision complains
	failingTwin     string // a member of this revision that complains during a rollout

	former baseline
}

// A baseline is how the callers of a group fare without the revision on trial.
type baseline struct {
	failing outcome.Counts // zero unless calls fail
	crashes bool
}

func (w peerSigns) showOutage() bool { return w.otherFails || (w.provenTwinFails && !w.otherServes) }

// A Blame says whether a process holds its revision responsible for the failures of a group.
type Blame uint8

// The kinds of blame.
const (
	Unblamed Blame = iota
	Refuted        // the revision has failed, and its canaries return
	Excused        // another revision has failed right afterwards, so the trial waits for the end of the outage
	Retried        // the revision is on trial again, and has to show calls that succeed
)

// A History is what a process on trial remembers about one group, because alarms leave a member with its units.
//
// On the process itself, a bad release and an outage of a shared database look alike. These rules tell them apart:
//
//  1. A failure refutes nothing while another revision complains. If no other revision runs a unit, a proven twin's complaint counts too.
//  2. Any other lasting failure refutes the revision. If another revision then complains within doubtFor, the revision is excused.
//  3. If the store has failed while no other revision ran a unit, the outage may have ended before the canaries were back. So the first
//     such refutation lasts only for doubtFor.
//  4. Failures and crashes do not count while callers fare no worse than on the former revision.
type History struct {
	Blame Blame

	former          baseline
	refutedBy       Calls     // why the revision was refuted
	failedAt        time.Time // when the process has last had a failure that refutes
	ledSince        time.Time // the time when the process began to lead the group, if that is a leader behaviour
	servedSince     time.Time // the time since which this revision has had a unit of the group; zero: it has none
	outageAt        time.Time // when a complaint has last shown an outage
	hasStoreFailed  bool      // the process has had store-failing
	haveCallsFailed bool      // calls have failed under an alarm, so their absence proves nothing
	getsSecondTry   bool      // rule 3 applies to the refutation
}

// after returns the history with one more look at the group.
func (h History) after(now time.Time, calls Calls, w peerSigns) History {
	if w.showOutage() {
		h.outageAt = now
	}
	h.hasStoreFailed = h.hasStoreFailed || calls.StoreWhy != ""
	if w.otherServes || w.former.failing.Total() > 0 { // otherwise the canary has taken the evidence away
		h.former.failing = w.former.failing
	}
	h.former.crashes = h.former.crashes || w.former.crashes
	calls = h.excuse(calls)
	h.haveCallsFailed = h.haveCallsFailed || calls.areFailing()
	isForgiven := h.refutedBy.refute() && !h.excuse(h.refutedBy).refute()
	hasJustFailed := now.Sub(h.failedAt) < doubtFor
	mayRetry := h.Blame == Excused || (h.Blame == Refuted && h.getsSecondTry)
	switch {
	case isForgiven && (hasJustFailed || h.Blame == Excused):
		h.Blame, h.refutedBy = Unblamed, Calls{}
	case h.Blame == Refuted && hasJustFailed && w.otherFails:
		h.Blame = Excused
	case h.isOutage(now): // nothing can be learnt about the revision
	case calls.refute():
		if h.Blame != Refuted {
			h.refutedBy = calls
			h.getsSecondTry = h.Blame == Unblamed && h.hasStoreFailed && !w.otherServes
		}
		h.Blame, h.failedAt = Refuted, now
	case mayRetry && !hasJustFailed:
		h.Blame = Retried
	}
	return h
}

// serving returns the history with whether this revision has a unit of the group.
func (h History) serving(now time.Time, hasUnit bool) History {
	if !hasUnit {
		h.servedSince = time.Time{}
	} else if h.servedSince.IsZero() {
		h.servedSince = now
	}
	return h
}

// despiteCrashes returns for how long a unit counts as having run. Crashes that rule 4 forgives do not start that time anew.
func (h History) despiteCrashes(now time.Time, ranFor time.Duration) time.Duration {
	if !h.former.crashes || h.servedSince.IsZero() {
		return ranFor
	}
	return max(ranFor, now.Sub(h.servedSince))
}

// excuse returns calls without what rule 4 forgives. Behind a store that fails, no code has run, so nothing can be compared.
func (h History) excuse(c Calls) Calls {
	if h.former.crashes {
		c.Crashes = 0
	}
	if !h.hasStoreFailed && c.Counts.NoWorseThan(h.former.failing) {
		c.Failed, c.FailedKeys = 0, 0
		c.Why = ""
	}
	return c
}

// isOutage reports whether other members have lately shown an outage. A canary has few calls, so its alarm outlasts theirs.
func (h History) isOutage(now time.Time) bool { return now.Sub(h.outageAt) < doubtFor }
