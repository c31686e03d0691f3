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

// TestWorkersOfTwoReleasesShareEntities runs a thin worker of 0.7 and one of head, under a server of each release.
func TestWorkersOfTwoReleasesShareEntities(t *testing.T) { shareEntitiesWith(t, seventh) }

// TestWorkersShareEntitiesWithRelease06 does so across two releases.
//
//check:release it builds an earlier release
func TestWorkersShareEntitiesWithRelease06(t *testing.T) { shareEntitiesWith(t, sixth) }

// TestWorkersShareEntitiesWithoutFilters does so with 0.5, whose servers take no batches of reads.
//
//check:release it builds an earlier release
func TestWorkersShareEntitiesWithoutFilters(t *testing.T) { shareEntitiesWith(t, fifth) }

func shareEntitiesWith(t *testing.T, release string) {
	t.Parallel()
	main := abs(t, "testdata", "workers", "main.go")
	programs := map[string]string{"old": build(t, source(t, release), main), "new": build(t, root, main)}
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
