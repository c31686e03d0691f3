package rollout

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/spec"
)

// waitsRemembered is for how long a call without a reply shows that a behaviour leaves its callers waiting.
const waitsRemembered = 10 * time.Minute

// Replies is what one member knows of whether a leader behaviour replies to its calls. An idle queue looks like a leader that has turned mute.
// So replies are due only during a rollout, and only if all calls were answered before a server had the new revision.
type Replies struct {
	answeredAmong []string  // the revisions that the members had when calls were answered; nil if none were
	waitedAt      time.Time // when a call last had no reply although none was due
	rolloutAt     time.Time // when a server last had a revision beyond answeredAmong
}

// After returns the knowledge with one more look at the member's recent calls.
func (r Replies) After(now time.Time, recent outcome.Counts, s *spec.Spec) Replies {
	if recent[outcome.Deferred] > 0 {
		return Replies{waitedAt: now}
	}
	var revisions []string
	hasNewServer := false
	for _, m := range s.Members {
		revision := m.Labels[RevisionLabel]
		if !slices.Contains(revisions, revision) {
			revisions = append(revisions, revision)
		}
		hasNewServer = hasNewServer || (!s.MemberTypes[m.Type].Thin && !slices.Contains(r.answeredAmong, revision))
	}
	isReplaced := func(revision string) bool { return !slices.Contains(revisions, revision) }
	switch {
	case slices.ContainsFunc(r.answeredAmong, isReplaced):
		return Replies{}
	case r.answeredAmong != nil && hasNewServer:
		r.rolloutAt = now
	case r.answeredAmong == nil && recent[outcome.Answered] > 0 && now.Sub(r.waitedAt) >= waitsRemembered:
		r.answeredAmong = revisions
	}
	return r
}

// AreDue stays true for a while after a rollback, since the calls that the bad revision has taken end only at their deadlines.
func (r Replies) AreDue(now time.Time) bool { return now.Sub(r.rolloutAt) < doubtFor }
