package assembly

import (
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestARemovedMemberIsAwaitedWhileItsVoteMayBeNeeded(t *testing.T) {
	const forLocks = `m3 is needed until the Raft group "locks" votes without it`
	changing, voting := genleader.View{Changing: true}, genleader.View{Voters: []genleader.Member{{Name: "m3"}}}
	for name, c := range map[string]struct {
		cluster, locks genleader.View
		listed         map[string]spec.Member
		isLost         bool
		want           string
	}{
		"it is dismissed":             {},
		"the cluster's voters change": {cluster: changing, want: "m3 is needed until the voters have changed"},
		"a group's voters change":     {locks: changing, want: forLocks},
		"it votes in a group":         {locks: voting, want: forLocks},
		"it is lost":                  {locks: voting, isLost: true},
		"it is not removed":           {locks: voting, listed: map[string]spec.Member{"m3": {}}},
	} {
		m3 := record.MemberStatus{Member: model.Member{Name: "m3"}, State: model.Up}
		if c.isLost {
			m3.State = model.Suspect
		}
		records := store.View{Membership: store.Membership{Members: []record.MemberStatus{m3}}}
		if got := pendingDismissal(&spec.Spec{Members: c.listed}, records, c.cluster, map[string]genleader.View{"locks": c.locks}); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
