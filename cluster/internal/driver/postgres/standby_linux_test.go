package postgres

import (
	"os"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/spec"
)

// idleKeeper has a directory and no server.
func idleKeeper(t *testing.T) *keeper {
	t.Helper()
	k := &keeper{site: site{Postgres: spec.Postgres{Directory: t.TempDir()}}}
	for _, dir := range []string{"run", "data"} {
		if err := os.Mkdir(k.path(dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return k
}

func TestACopyIsPromotableOnlyWhenItHasCaughtUp(t *testing.T) {
	active := recipe.Activation{Member: "a", Host: "10.0.0.1", Epoch: "1"}
	for _, m := range []memory{{Copied: true}, {Restored: true, Joined: active}} {
		k := idleKeeper(t)
		m.Heard, m.Upstream = active, active.Host
		k.facts = facts{memory: m, active: active}
		for _, step := range []struct {
			flushed, primary lsn
			promotable       bool
		}{{0x100, 0x200, false}, {0x1f8, 0x300, false}, {0x200, 0x400, true}} {
			mine := state{timeline: 1, streams: 1, flushed: step.flushed, replayed: step.flushed}
			if err := k.stream(k.view(), mine, peer{lineage: lineage{end: step.primary}, timeline: 1}); err != nil {
				t.Fatal(err)
			}
			if why := k.view().unfit(true); (why == "") != step.promotable {
				t.Errorf("%+v at %x: the objection is %q", m, step.flushed, why)
			}
		}
	}
}

func TestAStandbyTellsItsPositionOnceItHasReadItsLog(t *testing.T) {
	k := idleKeeper(t)
	for i, step := range []struct{ idle, told bool }{{false, false}, {true, true}, {false, true}} {
		report, err := k.probeStandby(state{timeline: 1, flushed: 0x100, idle: step.idle}, k.view(), true)
		if err != nil || (report.Position != nil) != step.told || (report.Unfit == "") != step.told {
			t.Errorf("probe %d: %v, %v", i, report, err)
		}
	}
}
