//go:build process

package main

import (
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheDoctorAsksEveryMember through one of them, and says so when one is lost.
func TestTheDoctorAsksEveryMember(t *testing.T) {
	t.Parallel()
	s := newSite(t, "fast")
	s.startPair(t)
	s.await(t, "a1", "acting", pair("a1", "b1", "normal"))
	s.ready(t, "a1", "b1", "w1")
	for _, name := range []string{"a1", "w1"} {
		s.diagnosed(t, name, exitOK, "3 of 3 members have answered")
	}
	s.running["b1"].Signal(syscall.SIGKILL)
	s.running["b1"].Exit(2 * time.Minute)
	s.diagnosed(t, "a1", exitRun, "b1 does not answer: ", "2 of 3 members have answered", "2 of 3 voters are up")
}

// diagnosed waits until the doctor of a member exits with a status, and says all of this.
func (s *site) diagnosed(t *testing.T, name string, want int, words ...string) {
	t.Helper()
	rig.Patience{Within: 20 * time.Second, Every: 50 * time.Millisecond}.Await(t, fmt.Sprintf("the doctor of %s exits with %d and %q", name, want, words), func() (any, bool) {
		status, out, stderr := s.ask(t, name, "doctor")
		return []any{status, out, stderr}, status == want && hasAll(out, words)
	})
}
