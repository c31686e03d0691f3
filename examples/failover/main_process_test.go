//go:build process

package main

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func TestTheActorFailsOverAndNothingStays(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cmd := exec.Command(rig.Program(t, "."))
	cmd.Env = append(os.Environ(), "TMPDIR="+dir, "HOME="+dir)
	out := rig.Output(t, cmd)
	story := regexp.MustCompile(`(?s).*runs on (\S+) .*kill -9 .*runs on (\S+) in epoch \d+: failover\((\S+)\)\nbilling was back`).FindStringSubmatch(out)
	if story == nil || story[1] == story[2] || story[1] != story[3] {
		t.Errorf("no failover in:\n%s", out)
	}
	if left := rig.Must(os.ReadDir(dir)); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
