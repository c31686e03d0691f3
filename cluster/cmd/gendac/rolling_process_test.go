//go:build process

package main

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// runningInMemory starts a site in memory and writes a key to its dictionary. It returns the site and the epoch of its group.
func runningInMemory(t *testing.T) (*site, uint64) {
	t.Helper()
	s := newSite(t, "safe")
	s.startPair(t)
	s.await(t, "a1", "acting", pair("a1", "b1", "normal"))
	s.ready(t, "a1", "b1", "w1")
	s.must(t, "a1", "dict", "put", "eur", "kept")
	return s, s.epoch(t, "a1")
}

func (s *site) epoch(t *testing.T, name string) uint64 {
	t.Helper()
	st, err := s.running[name].Status(t)
	rig.Check(t, err)
	g, _ := st.Group("pair")
	return g.Epoch
}

// logged waits until the log of a member has a text.
func (s *site) logged(t *testing.T, name, text string) {
	t.Helper()
	ample.Until(t, name+" logs "+text, func() bool { return strings.Contains(s.running[name].Log.String(), text) })
}

// kept wants the dictionary and the epochs of before.
func (s *site) kept(t *testing.T, before uint64) {
	t.Helper()
	for _, name := range []string{"a1", "b1", "w1"} {
		s.ready(t, name)
		if value := s.must(t, name, "dict", "get", "eur"); strings.TrimSpace(value) != "kept" {
			t.Errorf("%s: %q", name, value)
		}
		if now := s.epoch(t, name); now < before {
			t.Errorf("%s: epoch %d, and %d had acted", name, now, before)
		}
	}
}

// TestARollingRestartInMemoryThatDoesNotWaitIsHeldUpAndLosesNothing: SIGTERM, wait for the end, start, 0.2 s, the next one.
func TestARollingRestartInMemoryThatDoesNotWaitIsHeldUpAndLosesNothing(t *testing.T) {
	s, before := runningInMemory(t)
	for range 2 {
		for _, name := range []string{"a1", "b1", "w1"} {
			s.logged(t, name, "msg=running") // it handles signals
			s.running[name].Signal(syscall.SIGTERM)
			if status := s.running[name].Exit(2 * time.Minute); status != 0 {
				t.Fatalf("%s ended with %d:\n%s", name, status, s.running[name].Log.String())
			}
			s.start(t, name)
			time.Sleep(200 * time.Millisecond) // the script's; it waits for nothing
		}
	}
	s.kept(t, before)
}

// TestTheLastMemberInMemoryIsToldAndEndsWhenForced: nothing of it has stopped before. A second signal ends it at once and says so.
func TestTheLastMemberInMemoryIsToldAndEndsWhenForced(t *testing.T) {
	s, _ := runningInMemory(t)
	for _, name := range []string{"w1", "b1"} {
		s.must(t, name, "stop")
		s.running[name].Exit(2 * time.Minute)
	}
	status, _, stderr := s.ask(t, "a1", "stop", "--wait", "1s")
	if status != exitConflict || !strings.Contains(stderr, "goes on running") || !strings.Contains(stderr, "b1 is away") {
		t.Errorf("stop of the last one: %d %s", status, stderr)
	}
	if status, _, stderr := s.ask(t, "a1", "ok-to-stop", "a1"); status != exitRun || !strings.Contains(stderr, "the majority") {
		t.Errorf("ok-to-stop: %d %s", status, stderr)
	}
	if value := s.must(t, "a1", "dict", "get", "eur"); strings.TrimSpace(value) != "kept" {
		t.Errorf("after a stop that was held: %q", value)
	}
	s.await(t, "a1", "still acting", func(st admin.Status) bool {
		i, _ := st.Instance("pair/daemon", "a1")
		return i.Role == "active" && i.Phase == "running"
	})
	p := s.running["a1"]
	for range 2 {
		p.Signal(syscall.SIGTERM)
		s.logged(t, "a1", "msg=stopping") // two signals at one moment are one
	}
	if status := s.running["a1"].Exit(2 * time.Minute); status != exitRun || !strings.Contains(p.Log.String(), "a second signal (terminated): ended at once") {
		t.Errorf("a second signal: %d\n%s", status, p.Log.String())
	}
}
