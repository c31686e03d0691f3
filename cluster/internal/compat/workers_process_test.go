//go:build process && linux

package compat

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

const workersFile = `
cluster: workers
members: {server: {addr: %q}}
member_types: {old: {open: true, thin: true}, new: {open: true, thin: true}}
timing: {election: 5s, lease: 10s, start_after: 12s}
applications: {old: {}, new: {}}
groups:
  - {name: old, types: [old], copies: 2, run: [old]}
  - {name: new, types: [new], copies: 2, run: [new]}
`

// TestWorkersOfTwoReleasesShareEntities runs a thin worker of the latest release and one of head, under a server of each.
func TestWorkersOfTwoReleasesShareEntities(t *testing.T) {
	t.Parallel()
	programs := map[string]string{"old": program(t, latest, "workers"), "new": program(t, head, "workers")}
	var all []*rig.Process
	for _, server := range programs {
		dir, addr := t.TempDir(), rig.Addr(t)
		file := rig.Write(t, dir, "cluster.yaml", fmt.Sprintf(workersFile, addr), 0o600)
		all = append(all, rig.Talk(t, command(t, dir, server, file)))
		for openType, worker := range programs {
			all = append(all, rig.Talk(t, command(t, dir, worker, file, openType, addr)))
		}
	}
	for _, member := range all {
		contains(t, member.Line(hang), "done")
	}
}
