//go:build process

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// TestAJournalIsReadAndTakenAgain: what a member's instance was told comes as lines for people, and as a file whose steps have the same outcome
// again. One that was changed has not.
func TestAJournalIsReadAndTakenAgain(t *testing.T) {
	t.Parallel()
	s, _ := runningInMemory(t)
	s.await(t, "w1", "the reports of the pair", pair("a1", "b1", "normal"))
	if said := s.must(t, "a1", "journal", "pair"); !strings.Contains(said, "starting -> running") {
		t.Errorf("a1 says %q", said)
	}
	if said := s.must(t, "w1", "journal", "pair"); !strings.Contains(said, "starting -> running") || !strings.Contains(said, "(on a1)\n") {
		t.Errorf("the witness says %q", said)
	}
	if said := s.must(t, "a1", "journal", "pair"); strings.Contains(said, "(on a1)") {
		t.Errorf("a1 has asked itself twice: %q", said)
	}
	gathered := s.must(t, "w1", "journal", "pair", "--json")
	if status, out, stderr := gendac(t, "replay", write(t, gathered)); status != exitOK || !strings.Contains(gathered, `"member":"a1"`) {
		t.Errorf("replay of several members: %d %s%s\n%s", status, out, stderr, gathered)
	}
	text := s.must(t, "a1", "journal", "--json")
	file := filepath.Join(t.TempDir(), "journal.json")
	rig.Check(t, os.WriteFile(file, []byte(text), 0o600))
	if status, out, stderr := gendac(t, "replay", file); status != exitOK || !strings.HasSuffix(out, " steps: the same outcome\n") {
		t.Errorf("replay: %d %s%s", status, out, stderr)
	}
	forged := strings.Replace(text, `"to":"running"`, `"to":"idle"`, 1)
	if err := os.WriteFile(file, []byte(forged), 0o600); err != nil || forged == text {
		t.Fatal(err, text)
	}
	if status, _, stderr := gendac(t, "replay", file); status != exitRun || !strings.Contains(stderr, "now it leads from") {
		t.Errorf("replay of another outcome: %d %s", status, stderr)
	}
	if status, _, stderr := s.ask(t, "a1", "journal", "pear"); status != exitNotFound {
		t.Errorf("the journal of an unknown group: %d %s", status, stderr)
	}
	if status, _, stderr := gendac(t, "replay", write(t, "")); status != exitUsage || !strings.Contains(stderr, "has no step") {
		t.Errorf("replay of an empty file: %d %s", status, stderr)
	}
	if status, _, stderr := gendac(t, "replay", filepath.Join(t.TempDir(), "none")); status != exitUsage {
		t.Errorf("replay of no file: %d %s", status, stderr)
	}
}
