package agent

import (
	"slices"
	"testing"

	"github.com/gendac/gendac/cluster/model"
)

func TestAnActiveIsBoundToAMemberUntilItsRemovalIsStored(t *testing.T) {
	var c claims
	lists := []*model.Probe{{HasSync: true}, {HasSync: true, Sync: []string{"b1"}}, {HasSync: true}}
	for _, p := range lists {
		c.claim(p)
	}
	for i, want := range [][]string{{"b1"}, {"b1"}, nil} { // the leader stores them one after the other
		stored := model.Mark{HasSync: true, Sync: lists[i].Sync, SyncNumber: lists[i].SyncNumber}
		if got := c.binding(stored); !slices.Equal(got, want) {
			t.Errorf("with list %d stored it is bound to %v, want %v", i, got, want)
		}
	}
}
