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

func TestStatusShowsLagReplayAndWhoIsSynchronous(t *testing.T) {
	var out strings.Builder
	err := printMatrix(&out, admin.Status{
		Members: []admin.Member{{Name: "a1"}, {Name: "b1"}},
		Instances: []admin.Instance{
			{Name: "db/db", Member: "a1", Role: "active", Phase: "running", Found: "active", Position: "120", Sync: "b1", Note: "restart pending"},
			{Name: "db/db", Member: "b1", Role: "standby", Phase: "running", Found: "standby", Position: "120", Replayed: "90", Lag: 2500},
		},
	})
	want := "db/db     active at 120, in sync with b1  standby at 120, replayed to 90, 2.5s behind\ndb/db on a1: restart pending\n"
	if err != nil || !strings.HasSuffix(out.String(), want) {
		t.Errorf("%v:\n%s", err, out.String())
	}
}
