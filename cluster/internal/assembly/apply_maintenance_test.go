package assembly

import (
	"errors"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestAnApplyTakesNothingFromAUnitInMaintenance(t *testing.T) {
	type version struct{ applications, group string }
	parse := func(v version) *store.Specification {
		t.Helper()
		s, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {}}\napplications: {" + v.applications + "}\ngroups: [{" + v.group + "}]"))
		if err != nil {
			t.Fatal(err)
		}
		stored, err := store.NewSpecification(s)
		if err != nil {
			t.Fatal(err)
		}
		return stored
	}
	const group = "name: g, run: [db]"
	command, renamed := version{"db: {command: [db]}", group}, version{"db2: {command: [db]}", "name: g, run: [db2]"}
	for name, c := range map[string]struct {
		was, next version
		refused   bool
	}{
		"a renamed application": {command, renamed, true},
		"a renamed group":       {command, version{command.applications, "name: h, run: [db]"}, true},
		"Go code in its place":  {command, version{"db: {}", group}, true},
		"a removed address":     {version{"db: {command: [db], vip: {address: 192.0.2.1/24, interface: eth0}}", group}, command, true},
		"another command":       {command, version{"db: {command: [db, -v]}", group}, false},
		"renamed Go code":       {version{"db: {}", group}, renamed, false},
		"back to what runs":     {renamed, command, false},
	} {
		for _, m := range []*record.Maintenance{nil, {Members: []string{"a1"}}, {Unguarded: "a1"}} {
			order := &record.Order{Maintenance: m, Active: &record.Activation{Apps: []string{"db"}}}
			records := store.View{Orders: map[model.Unit]store.Order{{Group: "g"}: {Order: order}}}
			err := checkChange(parse(c.was), parse(c.next), records, admin.ApplyOptions{DryRun: true})
			if errors.Is(err, admin.ErrFixed) != (c.refused && m != nil) {
				t.Errorf("%s, with the maintenance %v: %v", name, m, err)
			}
		}
	}
}
