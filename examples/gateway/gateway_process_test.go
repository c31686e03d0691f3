//go:build process && linux

package main

import (
	"os/exec"
	"regexp"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func TestAClientIsServedAfterAKillAPauseASwitchoverAndADrain(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), rig.Program(t, ".")).CombinedOutput()
	if regexp.MustCompile("install the package|needs network namespaces").Match(out) {
		rig.Need(t, "what it names: "+string(out), err)
	}
	t.Logf("\n%s", out)
	want := regexp.MustCompile(`
kill -9 a1 +b1 +b1 +[\d.]+m?s  .+
kill -STOP b1 +a1 +a1 +[\d.]+m?s  \d+ .+
gendac switchover shop +a1 +b1 +[\d.]+m?s  .+
gendac drain a1 +b1 +b1 +[\d.]+m?s  .+
`)
	if err != nil || !want.Match(out) {
		t.Errorf("%v; want %v", err, want)
	}
}
