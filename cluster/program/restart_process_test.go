//go:build process && linux

package program

import (
	"strconv"
	"strings"
	"syscall"
	"testing"
)

func TestARestartOfAllWaitsForNoLease(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		processes int
		signal    syscall.Signal
	}{"three stop": {3, syscall.SIGINT}, "one is killed": {1, syscall.SIGKILL}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			home := t.TempDir()
			run := func(round int) (all []tally) {
				for range c.processes {
					all = append(all, start(t, home, "sums", "--log-level", "info"))
				}
				for _, p := range all {
					p.ready()
				}
				all[0].adds("sums", "a", strconv.Itoa(round), 1, round)
				return all
			}
			logs := ""
			for _, p := range run(1) {
				p.Signal(c.signal)
				p.Exit(patience.Within)
				logs += p.Log.String()
			}
			for _, p := range run(2) {
				logs += p.Log.String()
			}
			for _, wait := range []string{"lease ended", "its lease has run out"} {
				if strings.Contains(logs, wait) {
					t.Errorf("a process has logged %q", wait)
				}
			}
		})
	}
}

func TestARenamedGroupIsAppliedAfterAKill(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	var all []tally
	for range 3 {
		all = append(all, start(t, home, "sums"))
	}
	for _, p := range all {
		p.ready()
	}
	all[0].adds("sums", "a", "1", 1, 1)
	for _, p := range all {
		p.Kill()
	}
	for i := range all {
		all[i] = start(t, home, "totals", "--apply-file")
	}
	all[0].adds("totals", "a", "1", 2, 2)
}
