//go:build process

package main

import (
	"bufio"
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
		member := exec.CommandContext(t.Context(), binary, name)
		stdout, err := member.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := member.Start(); err != nil {
			t.Fatal(err)
		}
		read := make(chan struct{})
		go func() {
			defer close(read)
			for lines := bufio.NewScanner(stdout); lines.Scan(); {
				s, who := start{}, ""
				if _, err := fmt.Sscanf(lines.Text(), "%s in process %d writes after line %d", &who, &s.pid, &s.lines); err != nil {
					t.Errorf("said %q", lines.Text())
				}
				starts <- s
			}
		}()
		t.Cleanup(func() { <-read; _ = member.Wait() }) // the test's context has killed it
	}
	await := func() start {
		select {
		case s := <-starts:
			return s
		case <-time.After(time.Minute):
			t.Fatal("nobody writes")
			return start{}
		}
	}
	first := await()
	time.Sleep(3 * time.Second) // it writes some 30 lines
	if err := syscall.Kill(first.pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	if second := await(); first.lines != 0 || second.lines == 0 {
		t.Errorf("the first began after line %d, and its successor after line %d", first.lines, second.lines)
	}
}
