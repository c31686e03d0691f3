package usergroups

import (
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

func TestOnlyFreshRecordsEndAProcess(t *testing.T) {
	for name, c := range map[string]struct {
		fresh map[string]spec.Member
		read  error
		ends  int
	}{
		"just admitted": {fresh: map[string]spec.Member{"w1": {Admitted: true}}},
		"no leader":     {read: genleader.ErrNoLeader},
		"forgotten":     {ends: 1},
	} {
		var members map[string]spec.Member
		facts := func() fitness.Processes {
			p := fitness.Processes{Specification: &store.Specification{}, IsLinked: func(string) bool { return false }}
			p.Specification.Number, p.Specification.Spec = 1, &spec.Spec{Members: members}
			return p
		}
		catchUp := func() error {
			members = c.fresh
			return c.read
		}
		if got := confirmedEnds([]genleader.Member{{Name: "w1", Incarnation: 1}}, facts, catchUp); len(got) != c.ends {
			t.Errorf("%s: %v, want %d ends", name, got, c.ends)
		}
	}
}
