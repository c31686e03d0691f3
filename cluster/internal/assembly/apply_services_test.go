package assembly

import (
	"errors"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestDataKeepsTheNamesOfItsRecord(t *testing.T) {
	parse := func(applications, groups string) *store.Specification {
		t.Helper()
		s, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {}}\napplications: {ip: {probe: {}}, " + applications + "}\ngroups: [" + groups + "]"))
		if err != nil {
			t.Fatal(err)
		}
		stored, err := store.NewSpecification(s)
		if err != nil {
			t.Fatal(err)
		}
		return stored
	}
	redis := func(name, directory string) string {
		return name + ": {redis: {directory: " + directory + ", password_file: /p}}"
	}
	db, unit := redis("db", "/db"), model.Unit{Group: "shop"}
	was := parse(db, "{name: shop, run: [db]}")
	for _, c := range []struct {
		applications, groups string
		refused              bool
	}{
		{db, "{name: store, run: [db]}", true},
		{redis("db", "/other"), "{name: store, run: [db]}", true},
		{redis("orders", "/db/"), "{name: shop, run: [orders]}", true},
		{redis("orders", "/db"), "{name: store, run: [orders]}", true},
		{"orders: {probe: {}}", "{name: shop, run: [orders]}", true},
		{redis("orders", "/other"), "{name: shop, run: [orders]}", false},
		{"orders: {}", "{name: shop, run: [orders]}", false},
		{db, "{name: shop, run: [ip]}", false},
		{db + ", cache: {probe: {}}", "{name: shop, run: [db, cache]}", false},
	} {
		next := parse(c.applications, c.groups)
		for _, mark := range []record.Mark{{HasPosition: true}, {}} {
			orders := map[model.Unit]store.Order{unit: {Order: &record.Order{Service: &record.Service{Marks: map[string]record.Mark{"db": mark}}}}}
			if err := checkRecords(was, next, orders); errors.Is(err, admin.ErrFixed) != (c.refused && mark.HasData()) {
				t.Errorf("%+v, with data: %v: %v", c, mark.HasData(), err)
			}
		}
	}
}

func TestAnApplyWaitsForItsReloads(t *testing.T) {
	for _, c := range []struct {
		was, told      model.Definition
		reload         app.Reload
		waits, refusal string
	}{
		{"old", "new", "", "", ""},
		{"old", "old", "", "shop/db at a1 has yet to reload its settings", ""},
		{"old", "old", app.ReloadRefused, "shop/db at a1 has yet to reload its settings", ""},
		{"old", "new", app.ReloadPending, "shop/db at a1 has yet to reload its settings", ""},
		{"old", "new", app.ReloadRefused, "", "shop/db at a1: too much"},
		{"new", "new", app.ReloadRefused, "", ""},
	} {
		report := &record.Report{
			Instance: model.Instance{Unit: model.Unit{Group: "shop"}, App: "db"}, Member: model.Member{Name: "a1"},
			Probe: &record.Probe{Told: c.told, Reload: c.reload, Reason: "too much"},
		}
		waits, refusal := reloadsOf([]*record.Report{report}, map[string]model.Definition{"shop": c.was}, map[string]model.Definition{"shop": "new"})
		if waits != c.waits || refusal != c.refusal {
			t.Errorf("%+v: got %q, %q", c, waits, refusal)
		}
	}
}
