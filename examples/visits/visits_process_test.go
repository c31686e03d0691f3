//go:build process

package main

import (
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheCountSurvivesTheMemberThatCounts kills the active as the program's comment says, and reads how the other one goes on.
func TestTheCountSurvivesTheMemberThatCounts(t *testing.T) {
	visits := rig.Talk(t, exec.Command(rig.Program(t, ".")))
	late := time.AfterFunc(30*time.Second, func() { _ = visits.Process.Signal(syscall.SIGINT) })
	defer late.Stop()

	counted, first, last := 0, "", ""
	for line := range visits.Lines(2 * time.Minute) {
		member, _, _ := strings.Cut(strings.Fields(line)[0], ":")
		n, pid := 0, 0
		if _, err := fmt.Sscanf(line, member+" counts, as process %d:", &pid); err == nil {
			if first == "" {
				first = member
				defer time.AfterFunc(1500*time.Millisecond, func() { _ = syscall.Kill(pid, syscall.SIGKILL) }).Stop()
			}
			continue
		}
		if _, err := fmt.Sscanf(line, member+": visit %d", &n); err != nil {
			t.Errorf("said %q", line)
			continue
		}
		if n != counted+1 && n != counted+2 { // the last visit may have been counted and not told
			t.Errorf("visit %d came after visit %d", n, counted)
		}
		counted, last = n, member
		if member != first && n > 2 {
			_ = visits.Process.Signal(syscall.SIGINT)
		}
	}
	if err := visits.Wait(); err != nil || counted < 3 || last == first {
		t.Errorf("%d visits, the first at %s and the last at %s, %v", counted, first, last, err)
	}
}
