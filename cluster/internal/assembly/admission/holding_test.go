package admission

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestWhoStandsInTheWayOfBootstrappingAGroupAnew(t *testing.T) {
	for _, c := range []struct {
		name     string
		kept     bool
		holding  Holding
		obstacle bool
	}{
		{"other", false, Holding{}, true},
		{"other", false, Holding{Member: "at its address"}, true},
		{"other", false, Holding{Member: "other", Open: true, State: true}, true},
		{"other", true, Holding{Member: "other", Disk: true}, false},
		{"voter", false, Holding{Member: "voter"}, false},
		{"voter", true, Holding{Member: "voter"}, true},
		{"voter", false, Holding{Member: "voter", Disk: true}, true},
		{"voter", true, Holding{Member: "voter", Disk: true, Open: true}, false},
	} {
		claim := store.GroupClaim{Voters: []string{"voter"}, Kept: c.kept}
		if got := Obstacle(claim, c.name, c.holding); (got != "") != c.obstacle {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
