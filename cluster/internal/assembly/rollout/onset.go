package rollout

import (
	"slices"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/spec"
)

// An Onset is the moment at which one member's calls to a leader behaviour began to fail as badly as they do now. Only one revision leads at a
// time, so its callers cannot be compared with those of another. But a revision that came after the onset has made nothing worse.
type Onset struct {
	counts    outcome.Counts
	Revisions []string // the revisions that the cluster's members had; nil while the calls do not fail
}

// After returns the onset with one more verdict on the calls.
func (o Onset) After(v outcome.Verdict, members map[string]spec.Member) Onset {
	switch {
	case v.Code != outcome.Failing:
		return Onset{}
	case v.Counts.NoWorseThan(o.counts):
		return o
	}
	var revisions []string
	for _, m := range members {
		revisions = append(revisions, m.Labels[RevisionLabel])
	}
	slices.Sort(revisions)
	return Onset{counts: v.Counts, Revisions: slices.Clone(slices.Compact(revisions))}
}

// precedes reports whether the calls of a sign have failed as badly before a revision had a process.
func precedes(s outcome.Sign, revision string) bool {
	return len(s.Onset) > 0 && !slices.Contains(s.Onset, revision)
}
