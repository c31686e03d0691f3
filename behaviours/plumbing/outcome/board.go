package outcome

import (
	"sync"
	"sync/atomic"
	"time"
)

// A Subject is the code that gets the calls of a tally. One of its fields is set.
type Subject struct {
	Instance string // an app actor on this member, as GROUP/APPLICATION or GROUP/COPY/APPLICATION
	Leader   string // a leader behaviour, whose calls are counted on the caller's member
}

// A Board has the tallies of one member's app actors and leader behaviours. Code that gets no calls has none.
type Board struct {
	tallies    sync.Map // the *Tally of each Subject
	skipped    atomic.Int64
	repliesDue sync.Map // a bool for each leader behaviour: see ExpectReplies
}

// ExpectReplies says whether a leader behaviour is known to owe a reply to each call. If not, a call without one may wait at an idle queue.
func (b *Board) ExpectReplies(leader string, areDue bool) { b.repliesDue.Store(leader, areDue) }

// KindWithoutReply returns the outcome of a call that a leader behaviour has handled, and has left without a reply.
func (b *Board) KindWithoutReply(leader string) Kind {
	stored, _ := b.repliesDue.Load(leader)
	if areDue, _ := stored.(bool); areDue {
		return Unanswered
	}
	return Deferred
}

// A Counter finds the tally of one subject quickly.
type Counter struct {
	Board   *Board
	Subject Subject

	latest atomic.Pointer[Tally]
}

// Tally returns the subject's tally. Do not keep it beyond one call.
func (c *Counter) Tally() *Tally {
	if t := c.latest.Load(); t != nil && !t.dropped.Load() {
		return t
	}
	t, _ := c.Board.tallies.LoadOrStore(c.Subject, &Tally{board: c.Board})
	c.latest.Store(t.(*Tally))
	return t.(*Tally)
}

// Crashed counts a crash of an app actor, which need not have failed a call.
func (b *Board) Crashed(instance, why string) {
	t := (&Counter{Board: b, Subject: Subject{Instance: instance}}).Tally()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.hasCrashed, t.report.CrashWhy = true, why
}

// Close closes a sample of each tally, calls found with its report, and forgets those that have nothing to report.
func (b *Board) Close(now time.Time, found func(s Subject, r Report, hasChanged bool)) {
	for subject, each := range b.tallies.Range {
		t := each.(*Tally)
		_, hasChanged := t.Close(now)
		r := t.Report()
		found(subject.(Subject), r, hasChanged)
		if r.All.Counts.Total() == 0 && r.Waiting+r.Crashes == 0 {
			b.tallies.Delete(subject)
			t.dropped.Store(true)
		}
	}
}

// A Sign is what a member tells the others about a group whose calls fail or crash there, so that revisions can be compared. Members of
// different releases exchange it, so the kinds keep their numbers.
type Sign struct {
	Member   string `json:"-"`
	Group    string `json:"group"`
	IsLeader bool   `json:"leader,omitempty"` // the group is a leader behaviour
	// Failing has the counts of Report.Callers if that verdict is Failing, and is otherwise zero.
	Failing Counts `json:"failing,omitzero"`
	Crashes int    `json:"crashes,omitempty"`
	// Late has the counts of Report.Callers if any call to a leader behaviour has gone unanswered.
	// One member may make too few calls for a verdict.
	Late Counts `json:"late,omitzero"`
	// Onset has the revisions that the cluster had when the calls to a leader behaviour began to fail as badly as in Failing.
	Onset []string `json:"onset,omitempty"`
	// Blameless says that the member's alarm calls-failing is no reason to stop a rollout.
	Blameless bool `json:"blameless,omitempty"`
}
