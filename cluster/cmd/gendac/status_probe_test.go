package main

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

func TestStatusShowsWhatProbesHaveFound(t *testing.T) {
	var out strings.Builder
	err := printMatrix(&out, admin.Status{
		Members: []admin.Member{{Name: "a1"}, {Name: "b1"}, {Name: "c1"}},
		Instances: []admin.Instance{
			{Name: "db/db", Member: "a1", Role: "active", Phase: "running", Found: "active", Position: "120"},
			{Name: "db/db", Member: "b1", Role: "standby", Phase: "running", Found: "unknown", Objection: "no answer within 5s"},
			{Name: "db/db", Member: "c1", Role: "standby", Phase: "idle", Found: "stopped", Position: "7"},
		},
	})
	if want := "db/db     active at 120  standby (unknown)  idle (stopped) at 7\ndb/db on b1: no answer within 5s\n"; err != nil || !strings.HasSuffix(out.String(), want) {
		t.Errorf("%v:\n%s", err, out.String())
	}
}
