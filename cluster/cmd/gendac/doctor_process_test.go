//go:build process

package main

import (
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestTheDoctorAsksEveryMember through one of them, and says so when one is lost.
func TestTheDoctorAsksEveryMember(t *testing.T) {
	t.Parallel()
	s := newSite(t, "fast")
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name)
	}
	s.await(t, "a1", "acting", pair("a1", "b1", "normal"))
	for _, name := range []string{"a1", "b1", "w1"} {
		s.ready(t, name)
	}
	for _, name := range []string{"a1", "w1"} {
		s.diagnosed(t, name, exitOK, "3 of 3 members have answered")
	}
	if err := s.running["b1"].Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	s.ends(t, "b1")
	s.diagnosed(t, "a1", exitRun, "b1 does not answer: ", "2 of 3 members have answered", "2 of 3 voters are up")
}

// diagnosed waits until the doctor of a member exits with a status, and says all of this.
func (s *site) diagnosed(t *testing.T, name string, want int, words ...string) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); ; time.Sleep(50 * time.Millisecond) {
		status, out, stderr := gendac(t, "doctor", "--admin", s.running[name].admin)
		missing := 0
		for _, word := range words {
			if !strings.Contains(out, word) {
				missing++
			}
		}
		if status == want && missing == 0 {
			t.Log(out)
			return
		}
		if time.Now().After(end) {
			t.Fatalf("the doctor of %s exits with %d, want %d and %q:\n%s%s", name, status, want, words, out, stderr)
		}
	}
}
