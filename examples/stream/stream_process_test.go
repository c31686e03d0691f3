//go:build process

package main

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

const site = `
cluster: stream
members: {a1: {addr: %q}, b1: {addr: %q}, w1: {addr: %q, witness: true}}
applications: {diary: {failover: fast}}
groups: [{name: diary, members: [a1, b1], pair: {active: [diary], standby: [diary]}}]
`

// TestTheStandbyGoesOnWithWhatItHasGot kills the member that writes, as the program's comment says.
func TestTheStandbyGoesOnWithWhatItHasGot(t *testing.T) {
	binary := rig.Program(t, ".")
	file := rig.Write(t, t.TempDir(), "cluster.yaml", fmt.Sprintf(site, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600)
	type start struct{ pid, lines int }
	starts := make(chan start, 10)
	for _, name := range []string{"a1", "b1", "w1"} {
		member := exec.Command(binary, "-f", file, "--name", name, "--memory", "--admin", "")
		member.Stdout = rig.EachLine(func(line string) {
			s, who := start{}, ""
			if _, err := fmt.Sscanf(line, "%s in process %d writes after line %d", &who, &s.pid, &s.lines); err != nil {
				t.Errorf("said %q", line)
			}
			starts <- s
		})
		rig.Start(t, member)
	}
	first := rig.Receive(t, starts, time.Minute, "somebody writes")
	time.Sleep(3 * time.Second) // it writes some 30 lines
	if err := syscall.Kill(first.pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if second := rig.Receive(t, starts, time.Minute, "somebody writes"); first.lines != 0 || second.lines == 0 {
		t.Errorf("the first began after line %d, and its successor after line %d", first.lines, second.lines)
	}
}
