//go:build process

package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// TestWhatAProcessWritesIsFollowedToItsNextMember, by way of a member that runs nothing.
func TestWhatAProcessWritesIsFollowedToItsNextMember(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.edit(t, "exec sleep", `echo "hello from $GENDAC_MEMBER"; exec sleep`)
	s.startPair(t)
	s.await(t, s.leader(t, "w1"), "a1 active", pair("a1", "b1", "normal"))
	follow := rig.Talk(t, exec.Command(binary, "logs", "pair", "--follow", "--admin", s.running["w1"].Admin))
	for _, name := range []string{"a1", "b1"} {
		for _, want := range []string{"on " + name + ":", "daemon: hello from " + name} {
			if line := follow.Line(usual.Within); !strings.HasSuffix(line, want) {
				t.Fatalf("it prints %q, want %q", line, want)
			}
		}
		if name == "a1" {
			s.must(t, "w1", "switchover", "pair")
		}
	}
}

// TestTheLastLinesOfACrashedUnitAreShown asks a member that runs nothing, when the unit has failed on both candidates.
func TestTheLastLinesOfACrashedUnitAreShown(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.edit(t, "exec sleep", `echo "no disk on $GENDAC_MEMBER"; exit 1; exec sleep`)
	s.startPair(t)
	at := s.running["w1"].Admin
	s.await(t, s.leader(t, "w1"), "the crash on b1", func(admin.Status) bool {
		_, out, _ := gendac(t, "logs", "pair", "--member", "b1", "--admin", at)
		return strings.Contains(out, "no disk on b1")
	})
	if status, _, stderr := gendac(t, "halt", "pair", "--admin", at); status != exitOK { // so that it is not tried again
		t.Fatal(stderr)
	}
	status, out, stderr := gendac(t, "logs", "pair", "--admin", at)
	if status != exitOK || !strings.Contains(out, "no disk on a1") || !strings.Contains(out, "no disk on b1") {
		t.Errorf("%d %s%s", status, out, stderr)
	}
	status, out, stderr = gendac(t, "logs", "pair", "--member", "a1", "--admin", at)
	if status != exitOK || !strings.Contains(out, "no disk on a1") || strings.Contains(out, "b1") {
		t.Errorf("of a1: %d %s%s", status, out, stderr)
	}
}
