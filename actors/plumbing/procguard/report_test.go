package procguard

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
)

var (
	reports = map[string]app.Probe{
		"role=stopped\n": {Role: app.FoundStopped},
		" role=active\tposition=18446744073709551615  later=1 sync=b1,c1\r\n": {
			Role: app.FoundActive, Position: 1<<64 - 1, HasPosition: true, Sync: []string{"b1", "c1"}, HasSync: true,
		},
		"role=active sync=- position=0": {Role: app.FoundActive, HasSync: true, HasPosition: true},
		"role=active database=7 history=3/b1 forks=2/a1@90,1@5 position=99 synced=95 writable=false demotable=false": {
			Role: app.FoundActive, Database: "7", History: "3/b1", Forks: []app.Point{{History: "2/a1", Position: 90}, {History: "1", Position: 5}},
			Position: 99, HasPosition: true, Synced: 95, Unwritable: true, Undemotable: true,
		},
		"role=stopped empty=true writable=true demotable=true": {Role: app.FoundStopped, Empty: true},
		"role=standby diverged=data.diverged-1":                {Role: app.FoundStandby, Diverged: "data.diverged-1"},
		"role=stopped clean=false":                             {Role: app.FoundStopped, Unclean: true},
		"role=standby restarted=true reload=refused":           {Role: app.FoundStandby, Restarted: true, Reload: app.ReloadRefused},
		"role=standby replayed=0 empty=false":                  {Role: app.FoundStandby, HasReplayed: true},
		"lag=1.5s role=standby promotable=false reason=it says role=active": {
			Role: app.FoundStandby, Lag: 1500 * time.Millisecond, HasLag: true, Unpromotable: true, Reason: "it says role=active",
		},
	}
	misreports = map[string]string{
		"":                          "no role",
		"reason=x role=active":      "no role",
		"active":                    `"active": not key=value`,
		"role=primary":              `"role=primary": none of`,
		"role=standby role=active":  "given twice",
		"role=standby\nrole=active": "more than one line",
		"role=standby position=-1":  `"position=-1": not a decimal`,
		"role=standby position=":    "not a decimal",
		"role=standby promotable=1": "neither true nor false",
		"role=standby lag=5":        "not a duration",
		"role=standby lag=-5s":      "not a duration",
		"role=active database=":     "not a name",
		"role=active history=a@1":   "not a name",
		"role=active forks=a@1,b":   "not HISTORY@POSITION",
		"role=active synced=x":      "not a decimal",
		"role=stopped empty=yes":    "neither true nor false",
		"role=active history=" + strings.Repeat("x", maxName+1): "not a name",
		"role=active sync=": "neither names",
		"role=active reason=" + strings.Repeat("x", maxReport): "more than 4096 bytes",
	}
)

func TestWhatAProbeMayPrint(t *testing.T) {
	for out, want := range reports {
		if got, err := ParseProbe(out); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v", out, got, err)
		}
	}
	for out, want := range misreports {
		if got, err := ParseProbe(out); err == nil || !strings.Contains(err.Error(), want) || got.Role != "" {
			t.Errorf("%.40q: %+v, %v; want %s", out, got, err, want)
		}
	}
}

func FuzzParseProbe(f *testing.F) {
	for out := range reports {
		f.Add(out)
	}
	f.Fuzz(func(t *testing.T, out string) {
		got, err := ParseProbe(out)
		if (err == nil) == (got.Role == "") || err == nil && !strings.Contains(out, "role="+string(got.Role)) || len(got.Reason) > maxReason {
			t.Errorf("%q: %+v, %v", out, got, err)
		}
	})
}
