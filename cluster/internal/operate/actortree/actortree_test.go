package actortree

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

func TestManyChildrenHideNoOtherActor(t *testing.T) {
	ids := map[string]bool{"top": true, "top/agent": true, "top/leader": true, "top-two": true}
	for i := range 1000 {
		ids[fmt.Sprintf("top/agent/unit/%d", i)] = true
	}
	tree := arrange(ids)
	if tree.Total != 1004 || len(tree.Actors) != 4+mostChildren {
		t.Fatalf("%d of %d actors", len(tree.Actors), tree.Total)
	}
	for i, want := range map[int]admin.Actor{2: {ID: "top/agent/unit/0", Parent: "top/agent"}, 22: {ID: "top/leader", Parent: "top"}, 23: {ID: "top-two"}} {
		if tree.Actors[i] != want {
			t.Errorf("actor %d is %+v, want %+v", i, tree.Actors[i], want)
		}
	}
}
