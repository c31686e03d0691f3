//go:build process

package main

import (
	"os/exec"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// epochless is an epoch, which counts from the moment at which the cluster began.
var epochless = regexp.MustCompile(`epoch \d{13}$`)

// TestTheFirstProgramStartsActsAndStops runs the program as a new user would, and ends it with a signal.
func TestTheFirstProgramStartsActsAndStops(t *testing.T) {
	hello := rig.Talk(t, exec.Command(rig.Program(t, ".")))
	deadline := time.Now().Add(20 * time.Second)
	says := func(want string) {
		t.Helper()
		if line := hello.Line(time.Until(deadline)); epochless.ReplaceAllString(line, "epoch N") != want {
			t.Errorf("said %q, want %q", line, want)
		}
	}
	says("solo is active: normal, epoch N")
	hello.Signal(syscall.SIGINT)
	says("solo stops, epoch N")
	for line := range hello.Lines(time.Until(deadline)) {
		t.Errorf("said %q beyond that", line)
	}
	if err := hello.Wait(); err != nil {
		t.Error(err)
	}
}
