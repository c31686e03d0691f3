package assembly

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// TestAPageHasWhatIsKnownOfItsUnits: where they are, each instance, and for how long a unit stood still.
func TestAPageHasWhatIsKnownOfItsUnits(t *testing.T) {
	k, at := aPair(t), time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	k.records.Reports[1].Lag = 2 * time.Second
	history := []model.Event{
		{At: at, Kind: app.Failover, Cause: "b1 is dead", Units: []model.Unit{pair}, Longest: time.Second},
		{At: at, Kind: app.Takeover, Cause: "ann wants b1 empty", Units: []model.Unit{{Group: "till"}, pair}, Longest: 3 * time.Millisecond},
	}
	p, err := k.look().page(admin.Selection{Member: "b1", Role: "standby"}, "", "x", history)
	if err != nil || len(p.Units) != 1 || p.Next != "x" {
		t.Fatalf("%+v, %v", p, err)
	}
	u := p.Units[0]
	if u.Name != "pair" || u.Active != "a1" || len(u.Instances) != 2 || u.Instances[1].Member != "b1" || u.Instances[1].Lag != 2000 {
		t.Errorf("%+v", u)
	}
	if want := (admin.UnitMove{At: at, Kind: "takeover", Cause: "ann wants b1 empty", Outage: 3}); u.Moved == nil || *u.Moved != want {
		t.Errorf("moved %+v, want %+v", u.Moved, want)
	}
	if p, err := k.look().page(admin.Selection{Member: "b1", Role: "active"}, "", "", nil); err != nil || len(p.Units) > 0 {
		t.Errorf("b1 is active for %+v, %v", p.Units, err)
	}
}

// TestUnitsAreChosenByTheirNames, so that a question about one of many looks at one.
func TestUnitsAreChosenByTheirNames(t *testing.T) {
	all := aPair(t).specification.Units.All
	other := all[0]
	other.Name = model.Unit{Group: "pairs", Copy: "1"}
	all = append(slices.Clone(all), other)
	for _, c := range []struct {
		what admin.Selection
		most int
		want []string
		more bool
	}{
		{admin.Selection{}, 2, []string{"pair", "pairs/1"}, false},
		{admin.Selection{}, 1, []string{"pair"}, true},
		{admin.Selection{Group: "pair"}, 1, []string{"pair"}, false},
		{admin.Selection{Group: "pairs"}, 2, []string{"pairs/1"}, false},
		{admin.Selection{Prefix: "pairs/"}, 2, []string{"pairs/1"}, false},
		{admin.Selection{Group: "pear"}, 2, nil, false},
	} {
		units, more := selected(all, c.what, c.most)
		var names []string
		for _, u := range units {
			names = append(names, u.Name.String())
		}
		if !reflect.DeepEqual(names, c.want) || more != c.more {
			t.Errorf("%+v: %q, more %t; want %q, %t", c.what, names, more, c.want, c.more)
		}
	}
}

// TestAMemberSaysSinceWhenItIsAsItIs: since its process started, if nobody has seen a change.
func TestAMemberSaysSinceWhenItIsAsItIs(t *testing.T) {
	k, at := aPair(t), time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	k.records.Membership.Members[0].Member.Incarnation = genleader.NewIncarnation(at)
	k.changed = map[string]time.Time{"b1": at.Add(time.Hour)}
	k.records.Members = map[model.Member]store.MemberRecord{memberB1: {Member: memberB1, Program: &record.Program{Version: "v1.2.0"}}}
	m := statusOf(k).Members
	if !m[0].Since.Equal(at) || !m[1].Since.Equal(at.Add(time.Hour)) || !m[2].Since.IsZero() || m[1].Program != "v1.2.0" {
		t.Errorf("%+v", m)
	}
}
