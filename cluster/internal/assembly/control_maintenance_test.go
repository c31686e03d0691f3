package assembly

import (
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

func TestUnmaintainWaitsOnlyForWhatItEnds(t *testing.T) {
	db, onA1 := model.Unit{Group: "db"}, &record.Maintenance{Members: []string{"a1"}}
	for name, c := range map[string]struct {
		withdrawn, other model.Wish
		maintenance      *record.Maintenance
		waits            bool
	}{
		"the leader has yet to hear": {maintenance: onA1, waits: true},
		"the member has yet to hear": {maintenance: &record.Maintenance{Unguarded: "a1"}, waits: true},
		"both have heard":            {},
		"another member":             {maintenance: onA1, withdrawn: model.Wish{Member: "b1"}},
		"another unit":               {maintenance: onA1, withdrawn: model.Wish{Unit: model.Unit{Group: "web"}}},
		"another maintenance holds":  {maintenance: onA1, other: model.Wish{What: model.Maintain, Member: "a1"}},
		"a lock holds":               {maintenance: onA1, other: model.Wish{What: model.Lock}, waits: true},
	} {
		c.withdrawn.What, c.withdrawn.State = model.Maintain, model.Withdrawn
		orders := map[model.Unit]store.Order{db: {Order: &record.Order{Maintenance: c.maintenance}}, {Group: "erased"}: {}}
		if units := leavingMaintenance(c.withdrawn, []model.Wish{c.withdrawn, c.other}, orders); (len(units) > 0) != c.waits {
			t.Errorf("%s: it waits for %v", name, units)
		}
	}
}
