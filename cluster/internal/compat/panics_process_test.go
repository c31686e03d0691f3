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

// TestUndonePanicsOfARelease replays a log with a panic between two transfers. The archive is made with -record RELEASE.
func TestUndonePanicsOfARelease(t *testing.T) {
	t.Parallel()
	archive := abs(t, "testdata", ninth+"-panics.tar.gz")
	if *recorded == ninth {
		dir := t.TempDir()
		rig.Write(t, dir, "cluster.yaml", "{cluster: books, members: {a: {addr: '127.0.23.16:7231'}}}", 0o600)
		m := startQueue(t, dir, program(t, ninth, "books"), "a")
		contains(t, m.ask("transfer"), "0 <nil>")
		contains(t, m.ask("panic"), "between debit and credit")
		contains(t, m.ask("transfer"), "0 <nil>")
		m.Kill() // a stop would store a snapshot
		run(t, dir, "tar", "--owner=0", "--group=0", "-czf", archive, "cluster.yaml", "a")
	}
	dir := t.TempDir()
	run(t, dir, "tar", "-xzf", archive)
	m := startQueue(t, dir, program(t, head, "books"), "a")
	if off, credited := m.ask("transfer"), m.ask("credited"); off != "0 <nil>" || credited != "3 <nil>" {
		t.Errorf("the books are off by %q, and have %q credits", off, credited)
	}
}
