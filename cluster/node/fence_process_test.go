//go:build process && linux

package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// TestAFenceSavesTheRestOfTheLease pauses the active, which proves nothing. The fence kills it, and the successor does not wait for the lease.
func TestAFenceSavesTheRestOfTheLease(t *testing.T) {
	dir := t.TempDir()
	script := filepath.Join(dir, "fence")
	text := fmt.Sprintf("#!/bin/sh\nenv | grep GENDAC_ > %[1]s/env\nkill -9 $(cat %[1]s/$GENDAC_FENCE_MEMBER)\n", dir)
	if err := os.WriteFile(script, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
	c := newCluster(t, layout{group: "fence: [" + script + "]", timing: "timing: {lease: 6s, start_after: 8s}"})
	pid := c.running["a1"].Cmd.Process.Pid
	if err := os.WriteFile(filepath.Join(dir, "a1"), []byte(strconv.Itoa(pid)), 0o600); err != nil {
		t.Fatal(err)
	}
	incarnation := c.says("a1").Incarnation
	if err := syscall.Kill(pid, syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	before := c.judge.holds()
	c.awaitActs("b1")
	after := c.judge.holds()
	if t.Logf("b1 acted %v after a1, and %v before the lease of that had ended", ms(after.At-before.last), ms(before.until-after.At)); after.At >= before.until {
		t.Error("the lease was waited for")
	}
	told, err := os.ReadFile(filepath.Join(dir, "env"))
	for _, want := range []string{
		"GENDAC_FENCE_GROUP=pair", "GENDAC_FENCE_MEMBER=a1", fmt.Sprintf("GENDAC_FENCE_INCARNATION=%d", incarnation), "GENDAC_FENCE_ADDR=" + c.addrs["a1"],
	} {
		if err != nil || !strings.Contains(string(told), want+"\n") {
			t.Errorf("the fence was told %q (%v), want %s", told, err, want)
		}
	}
}
