//go:build process

package main

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheAuditOutlivesTheMemberThatTookTheCall, whether that is killed or has been told to stop.
func TestTheAuditOutlivesTheMemberThatTookTheCall(t *testing.T) {
	t.Parallel()
	s := newSite(t, "fast")
	s.startPair(t)
	s.await(t, "a1", "acting", pair("a1", "b1", "normal"))
	s.ready(t, "a1", "b1", "w1")
	s.must(t, "b1", "dict", "put", "eur", "secret", "--reason", "a new price")
	s.must(t, "b1", "pause", "--reason", "upgrade", "--wait", "0s")
	// The wish has its caller at once. What was only a call is seen elsewhere a little later.
	s.told(t, "a1", "pause", "ok", "upgrade", whoAsks())
	s.told(t, "a1", "dict put eur", "ok", "a new price", whoAsks())
	s.running["b1"].Signal(syscall.SIGKILL)
	s.running["b1"].Exit(2 * time.Minute)
	s.told(t, "a1", "b1 ", "dict put eur", "ok", "a new price", whoAsks())
	s.start(t, "b1")
	s.ready(t, "b1")
	s.must(t, "w1", "stop", "--reason", "a new kernel")
	s.running["w1"].Exit(2 * time.Minute)
	s.told(t, "b1", "w1 ", "stop in order", "ok", "a new kernel", whoAsks())
	if all := s.must(t, "a1", "audit", "--json"); strings.Contains(all, "secret") {
		t.Errorf("the audit has values: %s", all)
	}
}

// told waits until the audit of a member has a line with all these words.
func (s *site) told(t *testing.T, name string, words ...string) {
	t.Helper()
	rig.Patience{Within: 30 * time.Second, Every: 50 * time.Millisecond}.Await(t, fmt.Sprintf("%s has a call with %q", name, words), func() (any, bool) {
		all := s.must(t, name, "audit")
		return all, slices.ContainsFunc(strings.Split(all, "\n"), func(line string) bool { return hasAll(line, words) })
	})
}

func hasAll(text string, words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}
