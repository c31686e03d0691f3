package fitness

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// An Answer is what a member says that it has of the program's Raft groups.
type Answer struct {
	Replicas map[string]genleader.Replica
}

// A Quorum is the voters of one Raft group of the program.
type Quorum struct {
	Group    string
	Voters   []string
	Serving  []string // the voters that run the group and have its state
	Diverged []string // the voters that run it with another state
	Behind   []string // the voters that run it, and have not caught up since their start
	Leader   string   // empty: none has answered
	Term     uint64
	Changing bool
	IsChosen bool // the program has named the candidates

	incarnations map[string]uint64 // by serving voter
}

// QuorumOf counts the voters of a listed group. The group exists unless all voters have closed it, or it was in memory and no voter has it.
func QuorumOf(claim store.GroupClaim, answers map[string]Answer) (q Quorum, exists bool) {
	q = Quorum{Group: claim.Group, Voters: claim.Voters, IsChosen: claim.OwnCandidates, incarnations: map[string]uint64{}}
	for _, name := range slices.Sorted(maps.Keys(answers)) {
		if r := answers[name].Replicas[q.Group]; r.Leads && r.Term > q.Term {
			q.Voters, q.Leader, q.Term, q.Changing = r.Voters, name, r.Term, r.Changing
		}
	}
	leader := answers[q.Leader].Replicas[q.Group]
	for _, name := range q.Voters {
		r := answers[name].Replicas[q.Group]
		switch {
		case r.Diverged:
			q.Diverged = append(q.Diverged, name)
		case r.Votes && r.Starting && r.Applied < leader.Applied: // the next entry may end its process
			q.Behind = append(q.Behind, name)
		case r.Votes:
			q.Serving = append(q.Serving, name)
			q.incarnations[name] = r.Incarnation
		}
		exists = exists || r.Votes || (claim.Kept && !r.Left)
	}
	return q, exists
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

// voting returns the voters that run the group. A replica that has diverged or is behind still votes.
func (q Quorum) voting() []string { return slices.Concat(q.Serving, q.Diverged, q.Behind) }

// serves reports whether the group serves now.
func (q Quorum) serves() bool { return len(q.Serving) > 0 && 2*len(q.voting()) > len(q.Voters) }

// survives reports whether the group would serve without some members. It does not count on a replica that is behind.
func (q Quorum) survives(lost ...string) bool {
	serving := len(without(q.Serving, lost))
	return serving > 0 && 2*(serving+len(without(q.Diverged, lost))) > len(q.Voters)
}

// needs reports whether a member must not stop. A member that does not run the group may always stop, since its restart is the repair. One
// that only votes may stop if a majority keeps voting.
func (q Quorum) needs(member string) bool {
	switch {
	case slices.Contains(q.Serving, member):
		return 2*(len(q.Serving)-1) <= len(q.Voters)
	case slices.Contains(q.voting(), member):
		return 2*(len(q.voting())-1) <= len(q.Voters)
	default:
		return false
	}
}

func (q Quorum) describe(lost ...string) string {
	left := without(q.Serving, lost)
	text := fmt.Sprintf("the Raft group %.64q: %d of its %d voters would serve it (not %s)", q.Group, len(left), len(q.Voters), strings.Join(without(q.Voters, left), ", "))
	if len(q.Voters) == 2 && len(q.Serving) == 2 && !q.IsChosen {
		text += "; for a third voter, run the program on another member, such as a witness"
	}
	if len(q.Diverged) > 0 {
		text += fmt.Sprintf("; to mend the replicas that differ: gendac group adopt %s --from MEMBER", q.Group)
	}
	return text
}

// outlasts reports whether the group can take the votes from some members, and serves afterwards.
func (q Quorum) outlasts(removed []string) bool {
	after := q
	after.Voters = without(q.Voters, removed)
	switch {
	case len(after.Voters) == len(q.Voters):
		return true
	case q.IsChosen: // its voters do not follow the specification
		return q.survives(removed...)
	default:
		return q.serves() && after.survives(removed...)
	}
}

// Quorums are those of all listed groups.
type Quorums []Quorum

// Changing reports whether some group is between two sets of voters.
func (all Quorums) Changing() bool {
	return slices.ContainsFunc(all, func(q Quorum) bool { return q.Changing })
}

// Losses returns the groups that need a member.
func (all Quorums) Losses(member string) (losses []admin.Loss) {
	for _, q := range all {
		switch {
		case q.needs(member):
			losses = append(losses, admin.Loss{Of: admin.LossOfMajority, Why: "the majority of " + q.describe(member)})
		case q.Changing && q.serves():
			losses = append(losses, admin.Loss{Of: admin.LossOfMajority, Why: fmt.Sprintf("the majority of the Raft group %.64q: its voters are being changed", q.Group)})
		}
	}
	return losses
}

// CheckRemoval returns admin.ErrLosesMajority if a group needs members that are to be removed.
func (all Quorums) CheckRemoval(removed []string) error {
	for _, q := range all {
		if !q.outlasts(removed) {
			return fmt.Errorf("%w: %s: first let more of its voters serve it, or give it up with: gendac group retire %s", admin.ErrLosesMajority, q.describe(removed...), q.Group)
		}
	}
	return nil
}

// Foresee returns an alarm for each group that would not serve without some members.
func (all Quorums) Foresee(lost []string) (alarms []model.Alarm) {
	for _, q := range all {
		if !q.survives(lost...) {
			alarms = append(alarms, model.Alarm{Name: model.AlarmGroupUnavailable, Why: q.describe(lost...)})
		}
	}
	return alarms
}

// Survival adds the groups that serve now, and would not without some members, to the units that are lost with these.
func (all Quorums) Survival(s admin.Survival, lost []string) admin.Survival {
	for _, q := range all {
		if s.Loses == admin.LossOfMajority || !q.serves() || q.survives(lost...) {
			continue
		}
		if s.Units == 0 || (s.Planned && !q.IsChosen) {
			s.Loses, s.Why, s.Planned, s.Unknown = admin.LossOfUnit, q.describe(lost...), q.IsChosen, false
		}
		s.Units++
	}
	return s
}
