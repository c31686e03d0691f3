//go:build process && linux

package node_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAFenceCommandEndsWithItsLeader(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	script := filepath.Join(dir, "fence")
	if err := os.WriteFile(script, []byte("#!/bin/sh\necho $$ > "+dir+"/pid\nexec sleep 120\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	c := newCluster(t, layout{group: "fence: [" + script + "], fence_required: true", timing: "timing: {lease: 3s, start_after: 4s}"})
	c.leads(false)
	leader, active := c.leader(), c.judge.holds().Member
	c.running[active].Pause()
	var pid []byte
	c.await("fenced", func() string {
		if pid, _ = os.ReadFile(filepath.Join(dir, "pid")); len(pid) == 0 {
			return "the fence command"
		}
		return ""
	})
	c.kill(leader)
	c.await("without a fence", func() string {
		if stat, err := os.ReadFile("/proc/" + strings.TrimSpace(string(pid)) + "/stat"); err == nil && !strings.Contains(string(stat), ") Z ") {
			return "the end of " + string(stat)
		}
		return ""
	})
}
