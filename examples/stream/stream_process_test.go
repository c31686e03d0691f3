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

// TestTheStandbyGoesOnWithWhatItHasGot kills the member that writes, as the program's comment says.
func TestTheStandbyGoesOnWithWhatItHasGot(t *testing.T) {
	binary := rig.Program(t, ".")
	type start struct{ pid, lines int }
	starts := make(chan start, 10)
	for _, name := range []string{"a1", "b1", "w1"} {
		member := exec.Command(binary, name)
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
