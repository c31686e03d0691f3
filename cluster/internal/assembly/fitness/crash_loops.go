package fitness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// ClusterQuorum returns the voters of the cluster's own group.
func ClusterQuorum(group string, members []admin.Member) Quorum {
	q := Quorum{Group: group}
	for _, m := range members {
		if !m.Voter {
			continue
		}
		q.Voters = append(q.Voters, m.Name)
		if m.State == model.Up.String() {
			q.Serving = append(q.Serving, m.Name)
		}
	}
	return q
}

// LossesToCrashLoops returns the groups whose majority, without a member, would depend on voters that keep crashing. Such a voter may itself
// stop, since its restart is the repair.
func (all Quorums) LossesToCrashLoops(member string, looping []string) (losses []admin.Loss) {
	for _, q := range all {
		steady := q
		steady.Serving = without(q.Serving, looping)
		if slices.Contains(steady.Serving, member) && steady.needs(member) && !q.needs(member) {
			crashing := strings.Join(without(q.Serving, steady.Serving), ", ")
			losses = append(losses, admin.Loss{Of: admin.LossOfMajority, Why: fmt.Sprintf(
				"the majority of the Raft group %.64q: it would depend on voters in a crash loop (%s); repair those, then restart them gracefully or wait five minutes", q.Group, crashing)})
		}
	}
	return losses
}
