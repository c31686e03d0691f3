//go:build process

package main

import (
	"strings"
	"syscall"
	"testing"
	"time"
)

// TestTheAuditOutlivesTheMemberThatTookTheCall, whether that is killed or has been told to stop.
func TestTheAuditOutlivesTheMemberThatTookTheCall(t *testing.T) {
	t.Parallel()
	s := newSite(t, "fast")
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name)
	}
	s.await(t, "a1", "acting", pair("a1", "b1", "normal"))
	for _, name := range []string{"a1", "b1", "w1"} {
		s.ready(t, name)
	}
	s.must(t, "b1", "dict", "put", "eur", "secret", "--reason", "a new price")
	s.must(t, "b1", "pause", "--reason", "upgrade", "--wait", "0s")
	// The wish has its caller at once. What was only a call is seen elsewhere a little later.
	s.told(t, "a1", "Control/Ask pause", "ok", "upgrade", whoAsks())
	s.told(t, "a1", "Dictionary/Store eur", "ok", "a new price", whoAsks())
	if err := s.running["b1"].Process.Signal(syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	s.ends(t, "b1")
	s.told(t, "a1", "b1 ", "Dictionary/Store eur", "ok", "a new price", whoAsks())
	s.start(t, "b1")
	s.ready(t, "b1")
	s.must(t, "w1", "stop", "--reason", "a new kernel")
	s.ends(t, "w1")
	s.told(t, "b1", "w1 ", "Member/Stop in order", "ok", "a new kernel", whoAsks())
	if all := s.must(t, "a1", "audit", "--json"); strings.Contains(all, "secret") {
		t.Errorf("the audit has values: %s", all)
	}
}

// told waits until the audit of a member has a line with all these words.
func (s *site) told(t *testing.T, name string, words ...string) {
	t.Helper()
	all := ""
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		all = s.must(t, name, "audit")
		for line := range strings.Lines(all) {
			found := 0
			for _, word := range words {
				if strings.Contains(line, word) {
					found++
				}
			}
			if found == len(words) {
				return
			}
		}
	}
	t.Fatalf("%s has no call with %q:\n%s", name, words, all)
}
