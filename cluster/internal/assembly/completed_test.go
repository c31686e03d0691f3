package assembly

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/record"
)

// TestStatusSaysThatAUnitHasCompleted, also when the member that did its work is gone; and one that works on shows how far it is.
func TestStatusSaysThatAUnitHasCompleted(t *testing.T) {
	k := aPair(t)
	k.records.Orders = pairOrder(record.Order{Unit: pair, Epoch: 2, Completed: []string{pairSwitch.App}})
	k.here, k.records.Reports = nil, nil
	if g, _ := statusOf(k).Group("pair"); g.Phase != "completed" || g.Active != "" {
		t.Errorf("it is %+v", g)
	}
	k = aPair(t)
	k.records.Orders[pair].Completed = []string{"another"}
	if g, _ := statusOf(k).Group("pair"); g.Phase != "running" || g.Active != "a1" {
		t.Errorf("one that runs on is %+v", g)
	}
}
