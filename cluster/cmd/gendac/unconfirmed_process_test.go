//go:build process && linux

package main

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// The hooks fail, and the service ends by itself later.
func TestTheGuardOfAPausedMemberRepeatsTheProbe(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"probe", "demote"} {
		t.Run("until it confirms the stop, with "+kind, func(t *testing.T) {
			m := newOutsider(t, outsiders[kind])
			m.holds(t, syscall.SIGSTOP)
			rig.Check(t, os.Remove(m.dir+"/a1.mount"))
			m.awaitActive(t, "b1")
			m.awaitNoFailedStop(t)
		})
	}
	t.Run("which does not make up for on_stop", func(t *testing.T) {
		m := newOutsider(t, outsiders["probe"]+"\n    on_stop: [sh, release]")
		m.holds(t, syscall.SIGSTOP)
		rig.Check(t, os.Remove(m.dir+"/a1.mount"))
		time.Sleep(afterRelease)
		m.want(t, "")
	})
}

// The member gets a new lease while its hook hangs, and is paused once more. Its guard does not repeat a report that is stored.
func TestAMemberThatResumesDuringItsStopKeepsTheUnitHeld(t *testing.T) {
	m := newOutsider(t, outsiders["demote"]+"\n    stop_timeout: 1m")
	rig.Write(t, m.dir, "release", "until [ -e free ]; do sleep 0.1; done; rm -f $GENDAC_MEMBER.mount", 0o600)
	m.holds(t, syscall.SIGSTOP)
	m.running["a1"].Signal(syscall.SIGCONT)
	m.ready(t, "a1")
	m.holds(t, syscall.SIGSTOP)
	m.recovers(t)
}
