//go:build process && linux

package compat

import (
	"fmt"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// TestReplicasAgreeOnPanicsInAnUpgradeAndItsRollback kills each member, so that the other release replays its log. A panic keeps its half
// while any replica is of 0.8.
//
//check:release it builds two programs, and TestPanicsAreUndoneOnlyWhileEveryReplicaCan has the rule
func TestReplicasAgreeOnPanicsInAnUpgradeAndItsRollback(t *testing.T) {
	t.Parallel()
	old, current := sharedProgram(t, "books")
	dir, members := t.TempDir(), map[string]queueMember{}
	const file = "{cluster: books, members: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}}"
	rig.Write(t, dir, "cluster.yaml", fmt.Sprintf(file, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600)
	for _, name := range names {
		members[name] = startQueue(t, dir, old, name)
	}
	for _, name := range names {
		members[name].await("lead", "<nil>") // so it votes
	}
	off := 0
	for i, program := range []string{old, current, current, current, old, old, old} {
		name := names[i%len(names)]
		members[name].Kill()
		members[name] = startQueue(t, dir, program, name)
		members[name].await("read", fmt.Sprint(off, " <nil>"))
		members[name].await("lead", "<nil>")
		contains(t, members[name].ask("panic"), "between debit and credit")
		if allAreCurrent := i == 3; !allAreCurrent {
			off++
		}
		for _, m := range members {
			contains(t, m.ask("transfer"), fmt.Sprint(off, " <nil>"))
			if got := m.ask("cast"); got != "1 <nil>" { // the releases send casts in different packets
				t.Errorf("a cast in step %d: %s", i, got)
			}
		}
	}
}
