//go:build process && linux

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

const loadFile = `
cluster: load
members: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}
timing: {election: 5s, lease: 10s, start_after: 12s, settle: 1m}
applications: {echo: {}, account: {}}
groups:
  - {name: on-a, on: [a], run: [echo]}
  - {name: on-b, on: [b], run: [echo]}
  - {name: on-c, on: [c], run: [echo]}
  - {name: accounts-b, on: [b], copies: 4, run: [account]}
  - {name: accounts-c, on: [c], copies: 4, run: [account]}
`

// TestMembersOfTwoReleasesWorkTogetherUnderLoad has members of the latest release and of head call the units and entities of all, and write transactions.
// Every reply is the right one, and every write counts once on every member.
//
//check:release it keeps both cores busy
func TestMembersOfTwoReleasesWorkTogetherUnderLoad(t *testing.T) {
	t.Parallel()
	const each = 32 * 50 // rounds of all callers of a member
	dir := t.TempDir()
	file := filepath.Join(dir, "cluster.yaml")
	rig.Check(t, os.WriteFile(file, fmt.Appendf(nil, loadFile, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600))
	old, current := sharedProgram(t, "load")
	members := []struct {
		name, program string
		process       *rig.Process
	}{{name: "a", program: old}, {name: "b", program: old}, {name: "c", program: current}}
	for i, m := range members {
		members[i].process = rig.Talk(t, command(t, dir, m.program, file, m.name))
	}
	for _, m := range members {
		if said := m.process.Line(hang); said != "loaded" {
			t.Fatalf("%s says %q", m.name, said)
		}
	}
	for _, m := range members {
		_, err := fmt.Fprintln(m.process.In)
		rig.Check(t, err)
		want := fmt.Sprintf("total %d, keys %d, balance %d", 3*each, 3*each, 3*2*2*each) // three members deposit into two groups, with Call and CallOnce
		if said := m.process.Line(hang); said != want {
			t.Errorf("%s has %q, want %q", m.name, said, want)
		}
	}
}
