//go:build process && linux

package main

import (
	"os"
	"os/exec"
	"regexp"
	"testing"
)

func TestAClientIsServedAfterAKillAPauseASwitchoverAndADrain(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "run", ".").CombinedOutput()
	if err != nil && os.Getenv("CI") != "true" && regexp.MustCompile("install the package|needs network namespaces").Match(out) {
		t.Skipf("%s", out)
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
