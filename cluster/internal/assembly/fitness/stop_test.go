package fitness

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// TestAUnitThatWouldBeActiveNowhereIsALoss, unless it is active nowhere already. One that has no standby any more is none.
func TestAUnitThatWouldBeActiveNowhereIsALoss(t *testing.T) {
	pair, solo := model.Unit{Group: "pair"}, model.Unit{Group: "solo"}
	now := []model.Alarm{{Unit: solo, Name: planner.NoCandidate, Why: "no disk anywhere"}}
	then := append(now[:1:1], model.Alarm{Unit: pair, Name: planner.RedundancyLost, Why: "no standby for b1"})
	if losses := unitsLost(now, then); len(losses) > 0 {
		t.Errorf("%+v", losses)
	}
	then = append(then, model.Alarm{Unit: pair, Name: planner.NoCandidate, Why: "b1 is silent"})
	if losses := unitsLost(now, then); len(losses) != 1 || losses[0] != (admin.Loss{Of: admin.LossOfUnit, Unit: "pair", Why: "the last member that can run pair: b1 is silent"}) {
		t.Errorf("the pair has no place: %+v", losses)
	}
}

// TestAPlaceThatIsBelowTheFloorIsALoss: what runs elsewhere counts, and not what is meant to.
func TestAPlaceThatIsBelowTheFloorIsALoss(t *testing.T) {
	const text = `cluster: shop
members: {m1: {}, m2: {}, m3: {}, m4: {}}
applications: {till: {}, stock: {}}
groups:
  - {name: pair, run: [till, stock], standby: 1}
  - {name: desk, run: [till], standby: 2, floor: 2}
  - {name: solo, run: [till]}
`
	what, err := spec.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	group := func(name, active string, standby ...string) admin.Group {
		return admin.Group{Name: name, Active: active, Phase: "running", Standby: standby}
	}
	standing := func(member string, names ...string) (all []admin.Instance) {
		for _, name := range names {
			all = append(all, admin.Instance{Name: name, Member: member, Role: "standby", Phase: "running"})
		}
		return all
	}
	desk := append(standing("m2", "desk/till"), standing("m3", "desk/till")...)
	starting := group("pair", "m2", "m1")
	starting.Phase = "starting"
	for name, c := range map[string]struct {
		status admin.Status
		lost   string // empty: nothing
	}{
		"the standby runs":         {admin.Status{Groups: []admin.Group{group("pair", "m1", "m2")}, Instances: standing("m2", "pair/till", "pair/stock")}, ""},
		"a part of it runs":        {admin.Status{Groups: []admin.Group{group("pair", "m1", "m2")}, Instances: standing("m2", "pair/till")}, "a place that pair needs: 0 would be left (none runs), and its floor is 1"},
		"the active has to start":  {admin.Status{Groups: []admin.Group{starting}}, "a place that pair needs"},
		"two are left":             {admin.Status{Groups: []admin.Group{group("desk", "m1", "m2", "m3")}, Instances: desk}, ""},
		"one is left":              {admin.Status{Groups: []admin.Group{group("desk", "m3", "m1", "m2")}}, "a place that desk needs: 1 would be left (m3), and its floor is 2"},
		"it has none of them":      {admin.Status{Groups: []admin.Group{group("desk", "m3", "m2")}}, ""},
		"one that has no standbys": {admin.Status{Groups: []admin.Group{group("solo", "m1")}}, ""},
	} {
		if losses := placesLost(c.status, what.Units(), "m1"); (len(losses) == 0) != (c.lost == "") || len(losses) > 0 && !strings.Contains(losses[0].Why, c.lost) {
			t.Errorf("%s: %v, want %q", name, losses, c.lost)
		}
	}
}
