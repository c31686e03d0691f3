//go:build process && linux

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

func TestAnInterruptedCheckLeavesNothing(t *testing.T) {
	root := repository(t, map[string]string{"docs/a_process_test.go": `package a; import ("os/exec"; "testing")
		func TestLong(t *testing.T) { exec.Command("sh", "-c", "echo $$ >../pid; exec sleep 600").Run() }`})
	scratch, patience := t.TempDir(), rig.Patience{Within: 3 * time.Minute, Every: 50 * time.Millisecond}
	cmd := exec.Command(rig.Program(t, "."), "-only", "process")
	cmd.Dir = root
	cmd.Env = append(cmd.Environ(), "TMPDIR="+scratch)
	check := rig.Start(t, cmd)
	child := rig.Must(strconv.Atoi(patience.Matches(t, `(\d+)\n`, func() (string, error) {
		text, err := os.ReadFile(filepath.Join(root, "pid"))
		return string(text), err
	})))
	check.Signal(syscall.SIGTERM)
	if status := check.Exit(time.Minute); status != 1 || !strings.Contains(check.Log.String(), "terminated") {
		t.Errorf("status %d", status)
	}
	patience.Until(t, "the child of the test ends", func() bool { return !rig.Alive(child) })
	if left, _ := filepath.Glob(filepath.Join(scratch, "check*")); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}
