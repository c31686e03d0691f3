package fitness

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

// An Answer is what a member says that it has of the program's Raft groups.
type Answer struct {
	Replicas map[string]genleader.Replica
	IsOlder  bool // the member's release cannot answer, so the member counts wherever it is listed
}

// A Quorum is the voters of one Raft group of the program.
type Quorum struct {
	Group    string
	Voters   []string
	Serving  []string // the voters that run the group and have its state
	Diverged []string // the voters that run it with another state
	Lacking  []string // the voters that an alarm names: see Quorums.After
	Leader   string   // empty: none has answered
	Term     uint64
	Changing bool
	IsChosen bool // the program has named the candidates
}

// QuorumOf counts the voters of a listed group. The group exists unless all voters have closed it, or it was in memory and no voter has it.
func QuorumOf(claim store.GroupClaim, answers map[string]Answer) (q Quorum, exists bool) {
	q = Quorum{Group: claim.Group, Voters: claim.Voters, IsChosen: claim.OwnCandidates}
	for _, name := range slices.Sorted(maps.Keys(answers)) {
		if r := answers[name].Replicas[q.Group]; r.Leads && r.Term > q.Term {
			q.Voters, q.Leader, q.Term, q.Changing = r.Voters, name, r.Term, r.Changing
		}
	}
	for _, name := range q.Voters {
		r := answers[name].Replicas[q.Group]
		switch {
		case r.Diverged:
			q.Diverged = append(q.Diverged, name)
		case r.Votes || answers[name].IsOlder:
			q.Serving = append(q.Serving, name)
		}
		exists = exists || r.Votes || (claim.Kept && !r.Left)
	}
	return q, exists
}

func without(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(others, name) })
}

// survives reports whether the group would serve without some members. A replica that has diverged still votes.
func (q Quorum) survives(lost ...string) bool {
	serving := len(without(q.Serving, lost))
	return serving > 0 && 2*(serving+len(without(q.Diverged, lost))) > len(q.Voters)
}

// needs reports whether a member must not stop. A member that does not run the group may always stop, since its restart is the repair. One
// whose replica has diverged may stop if a majority keeps voting, which choosing a state takes.
func (q Quorum) needs(member string) bool {
	switch {
	case slices.Contains(q.Diverged, member):
		return 2*(len(q.Serving)+len(q.Diverged)-1) <= len(q.Voters)
	case slices.Contains(q.Serving, member):
		return 2*(len(q.Serving)-1) <= len(q.Voters)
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
		return q.survives() && after.survives(removed...)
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
		case q.Changing && q.survives():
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
		if s.Loses == admin.LossOfMajority || !q.survives() || q.survives(lost...) {
			continue
		}
		if s.Units == 0 || (s.Planned && !q.IsChosen) {
			s.Loses, s.Why, s.Planned, s.Unknown = admin.LossOfUnit, q.describe(lost...), q.IsChosen, false
		}
		s.Units++
	}
	return s
}

// After fills in Lacking, given its own result for the survey before. A voter is added when it has missed two surveys in a row, so a quick
// restart raises no alarm. It is removed when it has served at two in a row, so a moment of service in a crash loop ends no alarm.
func (all Quorums) After(before Quorums) Quorums {
	all = slices.Clone(all)
	for i, q := range all {
		at := slices.IndexFunc(before, func(was Quorum) bool { return was.Group == q.Group })
		if at < 0 {
			continue
		}
		for _, voter := range q.Voters {
			serves, served := slices.Contains(q.Serving, voter), slices.Contains(before[at].Serving, voter)
			lacks := !serves
			if serves != served { // the two surveys disagree, so the voter's entry in Lacking stays as it was
				lacks = slices.Contains(before[at].Lacking, voter)
			}
			if lacks {
				all[i].Lacking = append(all[i].Lacking, voter)
			}
		}
	}
	return all
}

// Alarms are about the groups that lack voters.
func (all Quorums) Alarms() (alarms []admin.Alarm) {
	for _, q := range all {
		if len(q.Lacking) == 0 {
			continue
		}
		serving := without(q.Serving, q.Lacking)
		missing := without(q.Voters, serving)
		name := model.AlarmGroupDegraded
		if !q.survives() {
			name = model.AlarmGroupUnavailable
		}
		text := fmt.Sprintf("%s: %d of the %d voters of the group %.64q serve it (not %s)", name, len(serving), len(q.Voters), q.Group, strings.Join(missing, ", "))
		alarm := admin.Alarm{Name: name, Text: text}
		if len(q.Diverged) == len(missing) {
			alarm.Remedy = model.AlarmKindOf(model.AlarmGroupDiverged).Remedy
		}
		alarms = append(alarms, alarm.Declared())
	}
	return alarms
}
