//go:build process

package main

import (
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// TestAProcessThatHangsLosesItsUnit: the active process is paused (SIGSTOP). It lives and does nothing, which only its check finds.
func TestAProcessThatHangsLosesItsUnit(t *testing.T) {
	s := newSite(t, "safe")
	// The process writes a file again and again. The check takes it away, and waits for the next one.
	file := `"$DIARY.$GENDAC_MEMBER"`
	s.edit(t, "exec sleep 1000'", "while :; do : > "+file+"; sleep 0.05; done'")
	s.edit(t, "    failover: safe\n", `    failover: safe
    restarts: 0
    stop_timeout: 2s
    check:
      command: [/bin/sh, -c, 'rm -f `+file+`; until [ -e `+file+` ]; do sleep 0.05; done']
      interval: 2s
      failures: 2
`)
	s.startPair(t)
	s.await(t, s.leader(t, "w1"), "a1 active", pair("a1", "b1", "normal"))
	hung, _ := s.acts(t, "the first process", "normal ")
	rig.Check(t, syscall.Kill(hung, syscall.SIGSTOP))
	s.await(t, "w1", "b1 active, takeover(a1)", func(st admin.Status) bool {
		b, _ := st.Instance("pair/daemon", "b1")
		return b.Role == "active" && b.Phase == "running" && b.Start == "takeover(a1)"
	})
	s.acts(t, "the successor", "takeover a1 ")
	gone(t, hung, "the process that hangs")
	s.await(t, "w1", "a1 said to be not well", func(st admin.Status) bool {
		a, _ := st.Instance("pair/daemon", "a1")
		return strings.Contains(a.Err, "not well in 2 checks in a row")
	})
}
