package planner_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// parseProbe reads a word of a report that concerns its service: found=standby, and after that at=7, survey=1, follows=1, floor=5, sync=1:b1,
// database=x, refuses=why, unclean=why, diverged=name, unwritable, has-lag, empty and stale; or restarts, after a crash; or maintenance=2, in milliseconds since the start.
func parseProbe(t *testing.T, r *record.Report, key, value string) {
	t.Helper()
	n, _ := strconv.ParseUint(value, 10, 64)
	switch p := r.Probe; key {
	case "maintenance":
		r.Maintenance = uint64(start.UnixMilli()) + n
	case "found":
		r.Probe = &record.Probe{Role: app.Found(value)}
	case "at":
		p.Position, p.HasPosition = n, true
	case "database":
		p.Database = value
	case "survey":
		p.Survey = n
	case "follows":
		p.Follows = n
	case "floor":
		p.Floor, p.FloorEpoch = n, r.Epoch
	case "sync":
		number, names, _ := strings.Cut(value, ":")
		p.SyncNumber, _ = strconv.ParseUint(number, 10, 64)
		p.Sync, p.HasSync = strings.Fields(names), true
	case "refuses":
		p.Unpromotable, p.Reason = true, value
	case "unclean":
		p.Unclean, p.Reason = true, value
	case "diverged":
		p.Diverged = value
	case "restarts":
		r.Crashed = true
	case "unwritable":
		p.Unwritable = true
	case "has-lag":
		p.HasLag = true
	case "empty":
		p.Empty = true
	case "stale":
		p.Stale = true
	default:
		t.Fatalf("report: %q", key)
	}
}
