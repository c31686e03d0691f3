package fitness

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// Opened is which of the program's Raft groups a member runs, and which it should. Retired groups are left out.
type Opened struct {
	Self     string
	Spec     *spec.Spec
	Parts    map[string]Group // the groups that the member has tried to open
	Declared []string
	Listed   []store.GroupClaim
	WasReady bool // this process has passed JudgeListed before
}

// Judge says whether the member runs its declared groups, and none has failed.
func (o Opened) Judge() Verdict {
	for _, name := range slices.Sorted(maps.Keys(o.Parts)) {
		if err := cmp.Or(o.Parts[name].Err, o.Parts[name].Stuck); err != nil {
			return notReady(NotJoined, "group %s has failed on this member: %s", name, err.Error())
		}
	}
	for _, name := range o.Declared {
		if _, isOpen := o.Parts[name]; !isOpen {
			return notReady(NotJoined, "group %s is not open yet", name)
		}
	}
	return Verdict{}
}

// JudgeListed says whether the member has opened the listed groups that need it. A process that was ready stays so when another member
// begins a group.
func (o Opened) JudgeListed() Verdict {
	for _, claim := range o.Listed {
		if _, isOpen := o.Parts[claim.Group]; !isOpen && !o.WasReady && o.isNeededBy(claim) {
			return notReady(NotJoined, "group %[1]s needs this member's vote, and the program has not opened it: open it at the start, or run: gendac group retire %[1]s", claim.Group)
		}
	}
	return Verdict{}
}

// isNeededBy reports whether the member votes in a stored group, or may be there to replace a voter.
func (o Opened) isNeededBy(claim store.GroupClaim) bool {
	mayBeHeir := !claim.OwnCandidates && o.Spec.Members[o.Self].Admitted && slices.Contains(o.Spec.Candidates(), o.Self)
	return claim.Kept && (mayBeHeir || slices.Contains(claim.Voters, o.Self))
}

// AwaitsRepair reports whether a voter with the log of a stored group can have no leader, because the group has halted on other members that
// run. Those get the release that mends it only once this one is ready.
func AwaitsRepair(claim store.GroupClaim, self string, answers map[string]Answer) bool {
	halted := 0
	for _, name := range claim.Voters {
		if answers[name].Replicas[claim.Group].Halted {
			halted++
		}
	}
	own := answers[self].Replicas[claim.Group]
	return claim.Kept && own.Votes && !own.Diverged && 2*halted >= len(claim.Voters)
}
