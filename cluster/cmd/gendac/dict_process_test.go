//go:build process

package main

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// TestTheDictionaryOutlivesAMember: what one member was told every member knows; a watch goes on at another member when its
// own has been killed; and a backup is restored.
func TestTheDictionaryOutlivesAMember(t *testing.T) {
	s := newSite(t, "fast")
	s.startPair(t)
	s.ready(t, "a1", "b1", "w1")
	leader := s.leader(t, "w1")
	rev := strings.TrimSpace(s.must(t, "a1", "dict", "put", "orders/1", "open"))
	for _, name := range []string{"a1", "b1", "w1"} {
		if got := s.must(t, name, "dict", "get", "orders/1", "--read", "linearizable"); got != "open" {
			t.Errorf("%s reads %q", name, got)
		}
		if got := s.must(t, name, "dict", "get", "orders/1", "--read", "rev="+rev); got != "open" {
			t.Errorf("%s reads %q at revision %s", name, got, rev)
		}
	}
	through := s.follow(t, leader, 2) // the entry, and the end of what there is
	if status, _, stderr := s.ask(t, "b1", "dict", "cas", "orders/1", "lost", "--rev", "1"); status != exitConflict {
		t.Errorf("cas at a wrong revision: %d %q", status, stderr)
	}

	s.running[leader].Kill()
	delete(s.running, leader)
	left := "b1"
	if leader == left {
		left = "a1"
	}
	s.putUntilDone(t, left, "orders/2", "open")
	file := filepath.Join(t.TempDir(), "backup")
	s.must(t, left, "dict", "export", file)
	cmd := exec.Command(binary, "dict", "watch", "orders/", "--rev", through, "--json", "--admin", s.running[left].Admin)
	if next := firstEvents(t, cmd, 1); next[0].Key != "orders/2" {
		t.Errorf("after %s the watch goes on with %+v", through, next)
	}
	if got := s.must(t, left, "dict", "del", "--prefix", "orders/"); got != "2\n" {
		t.Errorf("erased %q", got)
	}
	if got := s.must(t, left, "dict", "import", file); got != "2 entries stored, 0 left out\n" {
		t.Errorf("import: %q", got)
	}
	if got := s.must(t, "w1", "dict", "list", "orders/", "--keys", "--read", "linearizable"); got != "orders/1\norders/2\n" {
		t.Errorf("w1 lists %q", got)
	}
}

// putUntilDone stores while a new leader is elected. The status says whether to try again.
func (s *site) putUntilDone(t *testing.T, member, key, value string) {
	t.Helper()
	usual.Await(t, "put succeeds", func() (any, bool) {
		status, _, stderr := s.ask(t, member, "dict", "put", key, value)
		if status != exitOK && status != exitNoLeader && status != exitUncertain {
			t.Fatalf("put: %d %q", status, stderr)
		}
		return stderr, status == exitOK
	})
}

// follow watches at a member for some events and returns the revision to go on after.
func (s *site) follow(t *testing.T, member string, n int) (through string) {
	t.Helper()
	events := firstEvents(t, exec.Command(binary, "dict", "watch", "orders/", "--json", "--admin", s.running[member].Admin), n)
	last := events[n-1]
	if last.Event != "synced" || last.Through == 0 {
		t.Fatalf("the watch shows %+v", events)
	}
	return fmt.Sprint(last.Through)
}

type watchEvent struct {
	Event, Key string
	Through    uint64
}

// firstEvents runs a watch, reads n events and ends it.
func firstEvents(t *testing.T, cmd *exec.Cmd, n int) []watchEvent {
	t.Helper()
	watch, events := rig.Talk(t, cmd), make([]watchEvent, n)
	defer watch.Kill()
	deadline := time.Now().Add(usual.Within)
	for i := range events {
		rig.Check(t, json.Unmarshal([]byte(watch.Line(time.Until(deadline))), &events[i]))
	}
	return events
}
