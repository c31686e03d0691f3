//go:build process && linux

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// awaitDiary waits until the diary has a text so many times, and returns it.
func (s *site) awaitDiary(t *testing.T, text string, times int) (diary string) {
	t.Helper()
	ample.Await(t, fmt.Sprint(times, " times ", text), func() (any, bool) {
		read, _ := os.ReadFile(s.diary)
		diary = string(read)
		return diary, strings.Count(diary, text) >= times
	})
	return diary
}

func TestARolloutStopsAtTheFirstCrashAndIsRolledBack(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.edit(t, plainPair, "{name: four, copies: 4, run: [daemon]}")
	s.startPair(t)
	s.awaitDiary(t, "active ", 4)
	s.ready(t, "w1") // it has the first version
	s.edit(t, `echo "$GENDAC_ROLE`, `sleep 1; exit 1; echo "$GENDAC_ROLE`)
	status, said := s.do(t, "apply --rollback -f "+s.file)
	if status == exitOK || !strings.Contains(said, "the rollout of version 2 has failed, and version 3 has rolled it back") {
		t.Fatalf("exit status %d: %s", status, said)
	}
	if diary := s.awaitDiary(t, "active ", 5); strings.Count(diary, "active ") != 5 {
		t.Errorf("more than one unit was disturbed:\n%s", diary)
	}
}

func TestARenamedApplicationStartsAfterItsStop(t *testing.T) {
	t.Parallel()
	const group, other = "{name: pair, members: [a1, b1], pair: {active: [daemon]}, min_healthy: 0s}", "{name: other, run: [idle]}"
	s := newSite(t, "safe")
	s.edit(t, plainPair, group+"\n  - "+other)
	s.edit(t, "groups:", "  idle: {command: [/bin/sleep, '1000']}\ngroups:")
	s.edit(t, "exec sleep 1000", `trap "sleep 0.5; echo ended as $GENDAC_ROLE >> $DIARY; exit" TERM; echo ready as $GENDAC_ROLE >> $DIARY; sleep 1000 & wait`)
	s.startPair(t)
	s.awaitDiary(t, "ready as active", 1)
	s.ready(t, "w1") // it has the first version
	for _, edits := range [][]string{
		{"groups:", "move_budget: 1\ngroups:"},
		{group + "\n  - " + other, other + "\n  - " + group},
		{"  daemon:", "  daemon2:", "[daemon]", "[daemon2]"},
	} {
		for i := 0; i < len(edits); i += 2 {
			s.edit(t, edits[i], edits[i+1])
		}
		if status, said := s.do(t, "apply -f "+s.file); status != exitOK || !strings.Contains(said, "is carried out") {
			t.Fatalf("%q: exit status %d: %s", edits, status, said)
		}
	}
	diary := s.awaitDiary(t, "ready as active", 2)
	if _, after, _ := strings.Cut(diary, "ended as active"); !strings.Contains(after, "active takeover a1") {
		t.Errorf("the successor did not wait for the stop:\n%s", diary)
	}
}
